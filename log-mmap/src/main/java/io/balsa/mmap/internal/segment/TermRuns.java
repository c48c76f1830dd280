package io.balsa.mmap.internal.segment;

import java.util.Arrays;

import io.balsa.raft.spi.RaftLog;

/** Maps a log's indexes to their Raft terms, stored as runs of equal terms. */
public final class TermRuns {
    private long[] terms = new long[16];
    private long[] firstIndexes = new long[16];
    private int size;
    private long lastIndex;

    public TermRuns copy() {
        final TermRuns copy = new TermRuns();
        copy.terms = terms.clone();
        copy.firstIndexes = firstIndexes.clone();
        copy.size = size;
        copy.lastIndex = lastIndex;
        return copy;
    }

    /**
     * Makes {@code index}, which must not be below any index held, the last one. Skipped indexes belong to the earlier
     * run.
     */
    public void add(long index, long term) {
        if (size == 0 || terms[size - 1] != term) {
            if (size == terms.length) {
                terms = Arrays.copyOf(terms, size * 2);
                firstIndexes = Arrays.copyOf(firstIndexes, size * 2);
            }
            terms[size] = term;
            firstIndexes[size] = index;
            size++;
        }
        lastIndex = index;
    }

    /** Forgets {@code index} and everything after it. */
    public void truncateFrom(long index) {
        while (size > 0 && firstIndexes[size - 1] >= index) {
            size--;
        }
        lastIndex = Math.min(lastIndex, index - 1);
    }

    /** Forgets everything before {@code index}. */
    public void dropBefore(long index) {
        int gone = 0;
        while (gone < size && lastIndexOf(gone) < index) {
            gone++;
        }
        size -= gone;
        System.arraycopy(terms, gone, terms, 0, size);
        System.arraycopy(firstIndexes, gone, firstIndexes, 0, size);
        if (size > 0) {
            firstIndexes[0] = Math.max(firstIndexes[0], index);
        }
    }

    /** Returns the term of the entry at {@code index}, which must have been added and not removed since. */
    public long termOf(long index) {
        int low = 0;
        int high = size - 1;
        while (low < high) {
            final int middle = (low + high + 1) >>> 1;
            if (firstIndexes[middle] <= index) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return terms[low];
    }

    /** Passes each run's term, first index and last index to {@code consumer}, oldest run first. */
    public void forEach(RaftLog.TermRunConsumer consumer) {
        for (int i = 0; i < size; i++) {
            consumer.onRun(terms[i], firstIndexes[i], lastIndexOf(i));
        }
    }

    private long lastIndexOf(int run) {
        return run + 1 < size ? firstIndexes[run + 1] - 1 : lastIndex;
    }
}
