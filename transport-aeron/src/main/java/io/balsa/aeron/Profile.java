package io.balsa.aeron;

import org.jspecify.annotations.NullMarked;

/**
 * How much shared memory the buffers of one node may take, and what that buys. A node without a configured profile
 * chooses one, and may exceed it while a long path to another host is under load.
 */
@NullMarked
public enum Profile {
    /**
     * At most 20 MiB in a group of three, which so fits the 64 MiB a container gets by default; 22 in one of five. 28
     * in a group of three that has grown to five.
     */
    SMALL,
    /** At most 128 MiB: windows that keep a link busy while one end is descheduled. */
    BULK
}
