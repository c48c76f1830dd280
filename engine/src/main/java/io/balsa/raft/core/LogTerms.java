package io.balsa.raft.core;

import java.util.Arrays;

/**
 * The log as the core sees it: the term of every entry, as <em>runs</em> of equal terms, and how much of it is durable.
 * A log changes term only at elections, so a few dozen runs describe millions of entries.
 *
 * <pre>
 *   index   1 2 3 4 5 6 7        firstIndex  1 4 5
 *   term    1 1 1 2 5 5 5   =    term        1 2 5     lastIndex 7
 * </pre>
 *
 * The <em>base</em> is the last entry that was compacted away; its index and term are still known. If nothing was
 * compacted, the base is index 0 with term 0. The base is kept as the first run, so that it is found like any entry:
 *
 * <pre>
 *   index   . . . . 5 6 7        firstIndex  4 5
 *   term    . . . 2 5 5 5   =    term        2 5           base (4, term 2), lastIndex 7
 * </pre>
 */
public final class LogTerms {
    /** The first index of each run. Only the first {@code runs} slots are in use, as in {@code runTerm}. */
    private long[] runFirst = new long[16];
    private long[] runTerm = new long[16];
    private int runs = 1;
    private long lastIndex;
    private long persistedIndex;
    private final Newest newest = new Newest();

    /** Sets the base of the recovered log, which is the entry before its first. Call it before {@link #recovered}. */
    public void recoveredBase(long index, long term) {
        resetTo(index, term);
    }

    /**
     * Adds a run of durable entries of one term. Call it in index order, before the core starts. Throws
     * {@code SafetyViolation} if the run is empty, does not directly follow the last entry, or has a lower term.
     */
    public void recovered(long term, long firstIndex, long lastIndexOfRun) {
        if (firstIndex != lastIndex + 1 || lastIndexOfRun < firstIndex || term < lastTerm()) {
            throw new SafetyViolation("recovered log has run " + firstIndex + ".." + lastIndexOfRun + " of term " + term
                + " after (" + lastIndex + ", term " + lastTerm() + ')');
        }
        append(term, lastIndexOfRun - lastIndex);
        persistedIndex = lastIndex;
    }

    /**
     * Reconciles the log with the durable snapshot that ends at {@code (index, term)}. Call it after
     * {@link #recovered}. A log without that entry is left from an interrupted installation, and is discarded. Throws
     * {@code SafetyViolation} if the snapshot ends before the base.
     *
     * @return true if the entries were discarded; the caller must then reset the stored log too
     */
    public boolean recoveredSnapshot(long index, long term) {
        if (index < baseIndex()) {
            throw new SafetyViolation("the log begins after entry " + baseIndex() + ", its snapshot ends at entry "
                + index + ": entries between them are missing");
        }
        final boolean leadsThere = holds(index, term);
        if (!leadsThere) {
            resetTo(index, term);
        }
        return !leadsThere;
    }

    /** Returns the index of the last entry, or of the base if no entry is held. */
    long lastIndex() {
        return lastIndex;
    }

    /** Returns the term of the last entry, or of the base if no entry is held. */
    long lastTerm() {
        return runTerm[runs - 1];
    }

    /** Returns the index before the first entry that is held; 0 if nothing was compacted away. */
    long baseIndex() {
        return runFirst[0];
    }

    /**
     * Returns the last index that this server may acknowledge. It is on disk, unless entries count before they are
     * forced.
     */
    long persistedIndex() {
        return persistedIndex;
    }

    /** Returns whether the entry at {@code index}, which may be the base, has {@code term}; false outside the log. */
    public boolean holds(long index, long term) {
        return index >= baseIndex() && index <= lastIndex && termAt(index) == term;
    }

    /** Returns the term at {@code index}, which must lie between the base and the last entry, inclusive. */
    long termAt(long index) {
        assert baseIndex() <= index && index <= lastIndex
            : index + " is not in the log " + baseIndex() + ".." + lastIndex;
        return runTerm[runOf(index)];
    }

    /**
     * Adds {@code count} entries of {@code term}, which are not persisted yet. The term must be at least
     * {@code lastTerm()}.
     */
    void append(long term, long count) {
        assert term >= lastTerm() : "terms never fall along the log: " + lastTerm() + " then " + term;
        if (term != lastTerm() || runs == 1) { // the base's own run ends with it
            if (runs == runFirst.length) {
                runFirst = Arrays.copyOf(runFirst, runs * 2);
                runTerm = Arrays.copyOf(runTerm, runs * 2);
            }
            runFirst[runs] = lastIndex + 1;
            runTerm[runs++] = term;
        }
        lastIndex += count;
    }

    /** Removes the entries from {@code index} on. The index must be above the base and at most {@code lastIndex}. */
    void truncateFrom(long index) {
        assert baseIndex() < index && index <= lastIndex;
        lastIndex = index - 1;
        while (runFirst[runs - 1] > lastIndex) {
            runs--;
        }
        persistedIndex = Math.min(persistedIndex, lastIndex);
    }

    /**
     * Forgets what is before {@code index}, which becomes the base. An index at or below the present base changes
     * nothing. The index must not exceed {@code lastIndex}.
     */
    void compactTo(long index) {
        if (index <= baseIndex()) {
            return;
        }
        final long term = termAt(index);
        final int first = index == lastIndex ? runs : runOf(index + 1);
        final int left = runs - first;
        System.arraycopy(runFirst, first, runFirst, 1, left);
        System.arraycopy(runTerm, first, runTerm, 1, left);
        runs = left + 1;
        runFirst[0] = index;
        runTerm[0] = term;
        if (left > 0) {
            runFirst[1] = index + 1;
        }
    }

    /** Discards all entries, and makes {@code (index, term)}, the last entry of a durable snapshot, the base. */
    void resetTo(long index, long term) {
        runs = 1;
        runFirst[0] = index;
        runTerm[0] = term;
        lastIndex = index;
        persistedIndex = index;
    }

    /**
     * Raises {@code persistedIndex} to {@code index} if that entry still has {@code term}. While (5, term 1) was on its
     * way to disk, a new leader may have replaced it by (5, term 2), about which the old write says nothing.
     */
    void onPersisted(long index, long term) {
        if (holds(index, term)) {
            persistedIndex = Math.max(persistedIndex, index);
        }
    }

    /** Returns whether a log that ends at {@code (index, term)} is at least as up-to-date as this one (§5.4.1). */
    boolean isCoveredBy(long index, long term) {
        return term > lastTerm() || (term == lastTerm() && index >= lastIndex);
    }

    /**
     * Returns a reused view of the newest runs up to {@code index}, at most {@code limit} of them. A base above 0
     * counts as a run. The view lists them oldest first, and is empty if {@code index} is 0 or below the base.
     */
    TermRuns newestRuns(long index, int limit) {
        final int oldest = baseIndex() == 0 ? 1 : 0;
        newest.end = Math.min(index, lastIndex) < Math.max(1, baseIndex()) ? oldest
            : runOf(Math.min(index, lastIndex)) + 1;
        newest.begin = Math.max(oldest, newest.end - limit);
        return newest;
    }

    /**
     * Returns the last index at which this log and another have the same term. By Log Matching (§5.3), that is their
     * last common entry.
     *
     * @param theirs the newest runs of the other log, up to {@code theirLast}
     * @return that index; if no run matches, an upper bound below the oldest of {@code theirs}, which may lie below the
     *     base
     */
    long lastCommonIndex(TermRuns theirs, long theirLast) {
        long end = theirLast;
        for (int i = theirs.count() - 1; i >= 0; i--) {
            final long first = theirs.firstIndexOf(i);
            final long upTo = Math.min(end, lastIndex);
            // Walk our runs only where they overlap theirs; both lists are short.
            for (int run = upTo >= first ? runOf(upTo) : -1; run >= 0 && runTerm[run] >= theirs.termOf(i); run--) {
                if (runTerm[run] == theirs.termOf(i)) {
                    final long common = Math.min(upTo, lastOf(run));
                    if (common >= Math.max(first, runFirst[run])) {
                        return common;
                    }
                }
            }
            end = first - 1;
        }
        return Math.max(0, Math.min(end, lastIndex));
    }

    private long lastOf(int run) {
        return run == runs - 1 ? lastIndex : runFirst[run + 1] - 1;
    }

    /** Returns the number of the run that holds {@code index}, or 0 for an index below the base. */
    private int runOf(long index) {
        int low = 0;
        int high = runs - 1;
        if (runFirst[high] <= index) {
            return high; // nearly every question is about the newest entries
        }
        while (low < high) {
            final int middle = (low + high + 1) >>> 1;
            if (runFirst[middle] <= index) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** A reused view of the runs {@code begin..end - 1}. */
    private final class Newest implements TermRuns {
        private int begin;
        private int end;

        @Override
        public int count() {
            return end - begin;
        }

        @Override
        public long termOf(int run) {
            return runTerm[begin + run];
        }

        @Override
        public long firstIndexOf(int run) {
            return runFirst[begin + run];
        }
    }
}
