package io.balsa.raft;

import java.util.concurrent.atomic.AtomicInteger;

import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.StorageException;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A log in preallocated memory that remembers its newest entries. Its disk is as fast as asked, unless it is stalled,
 * full or broken by a test.
 */
final class RingLog implements RaftLog {
    private final int mask;
    private final int entryBytes;
    private final UnsafeBuffer bytes;
    private final long[] term;
    private final byte[] kind;
    private final int[] length;
    private long firstIndex = 1;
    private long baseTerm;
    private long lastIndex;
    private long reportedIndex;

    volatile Room room = Room.YES;
    /** A longer command finds the disk full. */
    int roomBytes = Integer.MAX_VALUE;
    volatile boolean stalled;
    /** No force ends, but unlike with {@code stalled} the log cannot tell before it begins one. */
    volatile boolean hangs;
    /** Compactions drop nothing, as while the log is shorter than {@code keepLogBytes}. */
    boolean keepsAll;
    /** A read that begins at or before this index finds no free descriptor. */
    long unopenedUpTo;
    int refusedReads;
    volatile boolean broken;
    volatile boolean misplaces;
    volatile boolean cannotSay;
    /** Memory is refused for longer commands. */
    volatile int memoryBytes = Integer.MAX_VALUE;
    volatile boolean failsToClose;
    volatile boolean closed;
    /** Whether the loop may force batches itself, and what such a force does. */
    volatile boolean isQuick;
    volatile Runnable force = () -> {};
    final AtomicInteger forcedByLoop = new AtomicInteger();
    final AtomicInteger closes = new AtomicInteger();
    volatile Thread closedBy;
    boolean inBatch;
    int appendedInBatches;
    /** How many batches have ended with new entries; a real log forces once for each. */
    int batches;
    private long batchedIndex;
    /** The log is busy while it holds this many unforced entries. */
    int tailEntries = Integer.MAX_VALUE;
    /** Whether entries are reported before a slow force has covered them. */
    boolean countsInMemory;
    /** The ends of the last slow force and of the one under way. */
    private long slowlyForcedIndex = Long.MAX_VALUE;
    private long slowlyForcingIndex;
    private long slowForce;

    RingLog(int entries, int maxCommandLength) {
        final int capacity = BitUtil.findNextPositivePowerOfTwo(entries);
        mask = capacity - 1;
        entryBytes = maxCommandLength;
        bytes = new UnsafeBuffer(new byte[capacity * maxCommandLength]);
        term = new long[capacity];
        kind = new byte[capacity];
        length = new int[capacity];
    }

    /** An empty one of the same size. */
    RingLog(RingLog size) {
        this(size.term.length, size.entryBytes);
    }

    /** Lets forces of {@code forceMs} follow each other, or take no time for 0. Call it as {@code nowMs} advances. */
    void forcesEvery(long forceMs, long nowMs) {
        if (forceMs == 0) {
            slowlyForcedIndex = Long.MAX_VALUE;
        } else if (slowlyForcedIndex == Long.MAX_VALUE || nowMs / forceMs != slowForce) {
            slowForce = nowMs / forceMs;
            slowlyForcedIndex = slowlyForcedIndex == Long.MAX_VALUE ? reportedIndex : slowlyForcingIndex;
            slowlyForcingIndex = lastIndex;
        }
    }

    @Override
    public long firstIndex() {
        return firstIndex;
    }

    @Override
    public long baseTerm() {
        return baseTerm;
    }

    @Override
    public long lastIndex() {
        return lastIndex;
    }

    @Override
    public void recoveredTerms(TermRunConsumer consumer) {
        for (long index = firstIndex; index <= lastIndex; index++) {
            consumer.onRun(term[(int) index & mask], index, index);
        }
        reportedIndex = lastIndex;
    }

    @Override
    public int maxCommandLength() {
        return entryBytes;
    }

    @Override
    public Room roomFor(int commandBytes) {
        if (cannotSay) {
            throw new StorageException("the disk does not answer");
        }
        if (commandBytes > memoryBytes) {
            throw new OutOfMemoryError("Cannot reserve direct buffer memory");
        }
        if (lastIndex - forcedIndex() >= tailEntries) {
            return Room.BUSY;
        }
        return commandBytes > roomBytes ? Room.DISK_FULL : room;
    }

    @Override
    public long append(long entryTerm, byte entryKind, DirectBuffer command, int offset, int commandLength) {
        if (broken) {
            throw new StorageException("the disk is gone");
        }
        appendedInBatches += inBatch ? 1 : 0;
        final int at = (int) ++lastIndex & mask;
        term[at] = entryTerm;
        kind[at] = entryKind;
        length[at] = commandLength;
        bytes.putBytes(at * entryBytes, command, offset, commandLength);
        return misplaces ? lastIndex + 1 : lastIndex;
    }

    @Override
    public void beginBatch() {
        inBatch = true;
    }

    @Override
    public void endBatch() {
        batches += batchedIndex == lastIndex ? 0 : 1;
        batchedIndex = lastIndex;
        inBatch = false;
    }

    @Override
    public boolean isBatchQuick() {
        return isQuick && reportedIndex != lastIndex && !stalled;
    }

    @Override
    public void forceBatch(Runnable beforeWait) {
        inBatch = false;
        stalled = true;
        forcedByLoop.incrementAndGet();
        beforeWait.run();
        force.run();
        stalled = false;
    }

    @Override
    public void truncateFrom(long index) {
        lastIndex = index - 1;
        reportedIndex = Math.min(reportedIndex, lastIndex);
    }

    @Override
    public boolean compact(long index, long keepBytes) {
        if (index >= firstIndex && !keepsAll) {
            if (index > reportedIndex) {
                throw new AssertionError("compaction up to " + index + ", which is not durable");
            }
            baseTerm = term[(int) index & mask];
            firstIndex = index + 1;
        }
        return true;
    }

    @Override
    public void reset(long index, long termThere) {
        firstIndex = index + 1;
        baseTerm = termThere;
        lastIndex = index;
        reportedIndex = index;
    }

    @Override
    public long read(long firstIndex, long last, EntryConsumer consumer) {
        if (firstIndex <= unopenedUpTo) {
            refusedReads++;
            throw MemoryStorage.noDescriptor();
        }
        long index = firstIndex;
        while (index <= last && consumer.onEntry(index, term[(int) index & mask], kind[(int) index & mask], bytes,
            ((int) index & mask) * entryBytes, length[(int) index & mask])) {
            index++;
        }
        return index - 1;
    }

    @Override
    public int pollPersisted(PersistedConsumer consumer) {
        final long index = countsInMemory ? lastIndex : Math.min(lastIndex, slowlyForcedIndex);
        if (stalled || hangs || reportedIndex == index) {
            return 0;
        }
        reportedIndex = index;
        consumer.onPersisted(index, term[(int) index & mask]);
        return 1;
    }

    @Override
    public long forcedIndex() {
        return Math.min(reportedIndex, slowlyForcedIndex);
    }

    @Override
    public long pendingForce() {
        return hangs ? 1 : 0;
    }

    @Override
    public void close() {
        closedBy = Thread.currentThread();
        closes.incrementAndGet();
        closed = true;
        if (failsToClose) {
            throw new StorageException("the last force failed");
        }
    }
}
