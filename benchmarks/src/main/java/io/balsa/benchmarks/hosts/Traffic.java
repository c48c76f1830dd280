package io.balsa.benchmarks.hosts;

/**
 * Counts the bytes of one host on the emulated link, IP headers included.
 *
 * @param sent      what the host sent, dropped packets included
 * @param addressed what the others sent to it, dropped packets included
 * @param delivered what reached it
 */
public record Traffic(long sent, long addressed, long delivered) {
    /** Returns the growth since an earlier count. */
    public Traffic since(Traffic earlier) {
        return new Traffic(sent - earlier.sent, addressed - earlier.addressed, delivered - earlier.delivered);
    }
}
