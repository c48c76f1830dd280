package io.balsa.typed.internal.tree;

import java.util.Arrays;
import java.util.Deque;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * Merges the sorted runs of an {@link IndexLoader}, and drops each of their leaves once it is used up. Of entries with
 * equal keys, those of the earlier run come first.
 *
 * <p>The runs play a knockout tournament, whose matches are numbered as in a binary heap. Each match remembers its
 * loser, so the winner's next key has to replay only the matches on its own way up.
 */
final class RunMerge {
    private static final int CACHE_LINE_BYTES = 64;

    private final EntryType type;
    private final int prefixLength;
    private final Run[] runs;
    /** The head of each run's key. A run that is used up has the greatest. */
    private final long[] heads;
    private final int[] losers;

    /** Stands at the next entry of one run. */
    private static final class Run {
        private final Deque<byte[]> leaves;
        private byte[] leaf = Leaf.EMPTY;
        private int slot = -1;
        /** Is null once the run is used up. */
        private @Nullable Object key;
        /**
         * Keeps the reads that bring a new leaf into the cache from being optimised away. They overlap, whereas the
         * processor foresees no read among hundreds of runs.
         */
        @SuppressWarnings("UnusedVariable")
        private int prefetched;

        Run(Deque<byte[]> leaves) {
            this.leaves = leaves;
        }

        /** Moves to the next entry, and returns false if there is none. */
        boolean advance() {
            if (++slot == Leaf.count(leaf)) {
                leaf = leaves.isEmpty() ? Leaf.EMPTY : leaves.removeFirst();
                slot = 0;
                for (int at = 0; at < leaf.length; at += CACHE_LINE_BYTES) {
                    prefetched += leaf[at];
                }
            }
            return slot < Leaf.count(leaf);
        }
    }

    /** Uses up the leaves of {@code sorted}. Keys that are texts must share their first {@code prefixLength}. */
    RunMerge(EntryType type, int prefixLength, List<Deque<byte[]>> sorted) {
        this.type = type;
        this.prefixLength = prefixLength;
        runs = new Run[sorted.size()];
        heads = new long[runs.length];
        losers = new int[runs.length];
        for (int number = 0; number < runs.length; number++) {
            runs[number] = new Run(sorted.get(number));
            readKey(number, runs[number].advance());
        }
    }

    /** Passes all entries to {@code packer}. */
    void passTo(LeafPacker packer) {
        int winner = play(1);
        while (runs[winner].key != null) {
            readKey(winner, passEqualKeys(runs[winner], packer));
            for (int match = (runs.length + winner) / 2; match > 0; match /= 2) {
                final int rival = losers[match];
                if (precedes(rival, winner)) {
                    losers[match] = winner;
                    winner = rival;
                }
            }
        }
    }

    /** Passes the run's entry on, with those behind it whose keys have the same bytes. Returns whether more follow. */
    private static boolean passEqualKeys(Run run, LeafPacker packer) {
        final byte[] first = run.leaf;
        final int from = Leaf.start(first, run.slot);
        final int to = Leaf.valueStart(first, run.slot);
        do {
            packer.add(Leaf.entry(run.leaf, run.slot));
            if (!run.advance()) {
                return false;
            }
        } while (Arrays.equals(first, from, to, run.leaf, Leaf.start(run.leaf, run.slot),
            Leaf.valueStart(run.leaf, run.slot)));
        return true;
    }

    private void readKey(int number, boolean hasEntry) {
        final Run run = runs[number];
        run.key = hasEntry ? type.read(run.leaf, Leaf.start(run.leaf, run.slot)) : null;
        heads[number] = hasEntry ? Heads.of(run.key, prefixLength) : Long.MAX_VALUE;
    }

    /** Plays a match and all below it, and returns the winner. The numbers behind the last match stand for the runs. */
    private int play(int match) {
        if (match >= runs.length) {
            return match - runs.length;
        }
        final int one = play(2 * match);
        final int other = play(2 * match + 1);
        final boolean wins = precedes(one, other);
        losers[match] = wins ? other : one;
        return wins ? one : other;
    }

    private boolean precedes(int one, int other) {
        if (heads[one] != heads[other]) {
            return heads[one] < heads[other];
        }
        final Object key = runs[one].key;
        final Object otherKey = runs[other].key;
        if (key == null || otherKey == null) {
            return key != null;
        }
        final int sign = KeyOrder.compare(key, otherKey);
        return sign != 0 ? sign < 0 : one < other;
    }
}
