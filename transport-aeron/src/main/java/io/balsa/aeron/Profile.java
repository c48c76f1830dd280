package io.balsa.aeron;

import org.jspecify.annotations.NullMarked;

/**
 * Limits the shared memory that one node's buffers take. A node without a configured profile chooses one, and may
 * exceed it while a high-latency path to another host is under load.
 */
@NullMarked
public enum Profile {
    /**
     * Takes at most 20 MiB in a group of three, so that the group fits a container's default of 64 MiB. It takes 22 MiB
     * in a group of five, and 28 MiB in a group that has grown from three to five.
     */
    SMALL,
    /** Takes at most 128 MiB, for windows that keep a connection busy while one end is descheduled. */
    BULK
}
