package io.balsa.mapreduce.data.scope;

import io.balsa.mapreduce.Partitioner;

/** The job's partitioner, not trusted. */
public final class Partitions {
    private static final int UNPINNED = -1;

    private final Partitioner partitioner;
    private final int count;
    private int pinned = UNPINNED;

    public Partitions(Partitioner partitioner, int count) {
        this.partitioner = partitioner;
        this.count = count;
    }

    public int count() {
        return count;
    }

    /**
     * Sends all keys to one partition until {@link #unpin}. This places the pairs that are emitted meanwhile, unless
     * the job combines with a class: a table asks for partitions only when it is drained.
     */
    public void pin(int partition) {
        pinned = partition;
    }

    public void unpin() {
        pinned = UNPINNED;
    }

    public int of(byte[] key, int offset, int length) {
        if (pinned != UNPINNED) {
            return pinned;
        }
        final int partition = partitioner.partition(key, offset, length, count);
        if (partition < 0 || partition >= count) {
            throw new IllegalStateException("partitioner " + partitioner.getClass().getName() + " gave " + partition
                + "; it must give 0 to " + (count - 1));
        }
        return partition;
    }
}
