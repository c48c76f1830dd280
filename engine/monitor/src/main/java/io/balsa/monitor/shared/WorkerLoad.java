package io.balsa.monitor.shared;

import org.jspecify.annotations.NullMarked;

/**
 * Describes a worker of the service on top of a node, for the page.
 *
 * @param running  how many tasks it has now
 * @param failed   how many tasks have failed on it
 * @param silentMs since its last request
 */
@NullMarked
public record WorkerLoad(String name, int running, int failed, long silentMs) {
}
