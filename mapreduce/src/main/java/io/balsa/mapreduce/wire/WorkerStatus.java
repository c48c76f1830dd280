package io.balsa.mapreduce.wire;

/**
 * Describes a live worker, as the leading coordinator sees it.
 *
 * @param name     {@code pid@host}; the id in hexadecimal for a worker that has told none
 * @param running  how many tasks it has now
 * @param failed   how many failures and unreadable map outputs it has reported to this leader
 * @param silentMs since its last request
 */
public record WorkerStatus(String name, int running, int failed, long silentMs) {
}
