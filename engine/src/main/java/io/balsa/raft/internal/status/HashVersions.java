package io.balsa.raft.internal.status;

import io.balsa.raft.spi.StateHash;
import io.balsa.raft.spi.StateMachine;

/**
 * Puts the version of a state hash into its 64 bits, so that it travels in every message and snapshot that has the
 * hash. A hash of version 0 stays as it is. The others are {@code | magic 16 | version 16 | digest 32 |}.
 *
 * <p>One hash of version 0 in 65,536 begins with {@code MAGIC} by chance. Equal states still agree then, and unequal
 * ones are found at the next check.
 */
public final class HashVersions {
    private static final int MAGIC = 0xBA15;
    private static final int HIGHEST = 0xFFFF;

    private HashVersions() {
    }

    /**
     * Returns the version that the machine declares.
     *
     * @throws IllegalArgumentException when it is out of range
     */
    public static int of(StateMachine<?> machine) {
        final int version = machine.stateHashVersion();
        if (version < 0 || version > HIGHEST) {
            throw new IllegalArgumentException("stateHashVersion: 0 to " + HIGHEST + ", not " + version);
        }
        return version;
    }

    /** Returns the hash as members exchange and store it. */
    public static long mark(long hash, int version) {
        return version == 0 ? hash : (long) (MAGIC << 16 | version) << 32 | StateHash.of(hash, version) >>> 32;
    }

    /** Returns whether both hashes are present and have the same version. */
    public static boolean areComparable(long one, long other) {
        return one != StateMachine.NO_HASH && other != StateMachine.NO_HASH && versionIn(one) == versionIn(other);
    }

    /** Returns the version with which a hash is marked. */
    public static int versionIn(long hash) {
        return hash >>> 48 == MAGIC ? (int) (hash >>> 32) & HIGHEST : 0;
    }
}
