package io.balsa.raft.spi;

/**
 * Computes the numbers that tell one founding of a group from another. They are stored, so the rules must stay as they
 * are.
 *
 * @hidden
 */
public final class Foundings {
    /** These bits of an id follow from the cluster id, and the other 48 are random. */
    private static final long CLUSTER_BITS = 0xFFFFL << 48;
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;
    private static final long INDEXES_APART = 1_000_000_000_000L;
    private static final int PLACES = 1_000;

    private Foundings() {
    }

    /** Returns an id for {@link Membership#founding()}, made of a random number. */
    public static long idOf(long clusterId, long chance) {
        return ((clusterId * GOLDEN_RATIO) & CLUSTER_BITS) | Math.max(1, chance & ~CLUSTER_BITS);
    }

    /** Returns whether {@link #idOf} can give this id for the cluster. */
    public static boolean mayBeOf(long clusterId, long id) {
        return idOf(clusterId, id) == id;
    }

    /**
     * Returns what a restore adds to the index of its backup.
     *
     * <p>A session's id is the index of the entry that opened it. The group that was backed up may have gone on and
     * opened sessions since, and so may others restored from the same file: their clients must not meet a session of
     * other clients under their own number. So each restored group continues at an index far above those that the
     * others will reach.
     *
     * @param clusterId of the restored group
     */
    public static long indexShift(long clusterId) {
        return INDEXES_APART * (1 + Math.floorMod(clusterId, PLACES));
    }
}
