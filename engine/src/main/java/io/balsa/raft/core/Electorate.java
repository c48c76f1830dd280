package io.balsa.raft.core;

import java.util.Arrays;

/**
 * Decides what a majority is, for votes, copies of entries, rounds and all else that is counted. It takes more than
 * half of the voters and, in the joint phase of a change, also more than half of the old voters (thesis §4.3). Without
 * voters there is no majority.
 *
 * <p>A set of servers is a mask over {@linkplain Rows rows}; {@link #SELF} is this server. This server counts only
 * toward a set of voters that includes it.
 */
final class Electorate {
    /** The bit that stands for this server in a mask of rows. */
    static final long SELF = 1L << 63;

    private VoterSet voters = new VoterSet(0);
    private VoterSet outgoing = voters;
    private boolean joint;

    /**
     * Replaces the voters. Both arguments are masks of rows.
     *
     * @param outgoingRows the old voters during a joint phase; otherwise 0
     */
    void become(long voterRows, long outgoingRows) {
        voters = new VoterSet(voterRows);
        outgoing = new VoterSet(outgoingRows);
        joint = outgoingRows != 0;
    }

    /** Returns whether this server is a voter, or an old voter in a joint phase. */
    boolean namesSelf() {
        return ((voters.mask | outgoing.mask) & SELF) != 0;
    }

    /** Returns the mask of all voters, old and new, except this server. */
    long others() {
        return (voters.mask | outgoing.mask) & ~SELF;
    }

    /**
     * Returns whether the servers in the mask {@code rows} form a majority; in a joint phase, of both sets of voters.
     */
    boolean isMajority(long rows) {
        return voters.isMajority(rows) && (!joint || outgoing.isMajority(rows));
    }

    /**
     * Returns the greatest value that a majority has reached, or {@code Long.MIN_VALUE} if too few servers count. In a
     * joint phase it is the lower of the two sets' values.
     *
     * @param values each peer's value, by row
     * @param counts whether each peer counts toward a majority, by row
     * @param own this server's value
     */
    long reached(long[] values, boolean[] counts, long own) {
        final long byVoters = voters.reached(values, counts, own);
        return joint ? Math.min(byVoters, outgoing.reached(values, counts, own)) : byVoters;
    }

    /** One set of voters, old or new. {@code rows} lists its peers, and {@code mask} may also hold {@code SELF}. */
    private static final class VoterSet {
        private final long mask;
        private final int[] rows;
        /** Scratch space for {@code reached}, with one slot for each voter. */
        private final long[] sorted;

        private VoterSet(long mask) {
            this.mask = mask;
            rows = new int[Long.bitCount(mask & ~SELF)];
            sorted = new long[Long.bitCount(mask)];
            long rest = mask;
            for (int i = 0; i < rows.length; i++) {
                rows[i] = Long.numberOfTrailingZeros(rest);
                rest &= rest - 1;
            }
        }

        private boolean isMajority(long those) {
            return Long.bitCount(mask & those) > sorted.length / 2;
        }

        /**
         * Returns the greatest value that a majority of this set has reached. A peer that does not count has
         * {@code Long.MIN_VALUE}, and still adds to the size of the set.
         */
        private long reached(long[] values, boolean[] counts, long own) {
            for (int i = 0; i < rows.length; i++) {
                sorted[i] = counts[rows[i]] ? values[rows[i]] : Long.MIN_VALUE;
            }
            if (rows.length < sorted.length) {
                sorted[rows.length] = own;
            }
            Arrays.sort(sorted);
            return sorted.length == 0 ? Long.MIN_VALUE : sorted[sorted.length - (sorted.length / 2 + 1)];
        }
    }
}
