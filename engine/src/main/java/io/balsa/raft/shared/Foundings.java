package io.balsa.raft.shared;

/**
 * Computes the numbers that tell one founding of a group from another. They are stored, so the rules must stay as they
 * are. A <i>founding</i> is the start of a new group, which may reuse the cluster id of an earlier one.
 */
public final class Foundings {
    /** These bits of an id follow from the cluster id, and the other 48 are random. */
    private static final long CLUSTER_BITS = 0xFFFFL << 48;
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;
    private static final long SHIFT_STEP = 1_000_000_000_000L;
    private static final int MAX_SHIFT_STEPS = 1_000;

    private Foundings() {
    }

    /**
     * Returns an id for {@code Membership.founding()}, which is never 0. Its top 16 bits are a hash of
     * {@code clusterId}, and the others come from the random number {@code chance}.
     */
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
     * <p>A session's id derives from the index of the entry that opened it. The backed-up group may have opened more
     * sessions since the backup, and so may other groups that were restored from it. The restored group must not give
     * the same ids to other clients. So it continues at an index far from those that the other groups are likely to
     * use.
     *
     * <p>The shift is 1 to 1,000 times 10^12, chosen by {@code clusterId}, so two clusters may get the same one.
     *
     * @param clusterId of the restored group
     */
    public static long indexShift(long clusterId) {
        return SHIFT_STEP * (1 + Math.floorMod(clusterId, MAX_SHIFT_STEPS));
    }
}
