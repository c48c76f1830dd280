package io.balsa.raft.internal.snapshot;

/**
 * Decides when this member writes a state that all members have frozen at the same entry. They write one after the
 * other, in the order of their ids, so that a majority has disk and processor to itself. They need no messages for it:
 * each expects the others' writes to last as long as its own last one.
 *
 * <p>All turns begin within the first half of the way to the next freeze, in time and in bytes of the log. A write that
 * ended after that freeze was due would move it to another entry than the other members', so a member
 * whose write takes most of that way waits less, or not at all.
 *
 * <p>After a requested snapshot, or that of a stop, a member freezes at entries of its own. Its writes then meet the
 * others' by chance.
 */
final class WritingTurn {
    /** What a write is expected to last until one was timed. */
    private static final long FIRST_WRITE_NS = 3_000_000_000L;

    private boolean hasTime;
    private boolean hasWritten;
    private long nowNs;
    private long frozenNs;
    private long begunNs;
    private long writeNs = FIRST_WRITE_NS;
    private long waitNs;
    private long waitBytes;

    void setTime(long cycleNs) {
        nowNs = cycleNs;
        if (!hasTime) {
            hasTime = true;
            frozenNs = cycleNs;
        }
    }

    /**
     * Begins the wait for this member's turn.
     *
     * @param place      how many of the {@code members} write before this one
     * @param everyBytes how much the log grows between two freezes
     */
    void onFrozen(int place, int members, long everyBytes) {
        final long intervalNs = nowNs - frozenNs;
        final long turnNs = writeNs + writeNs / 2;
        waitNs = place * Math.min(turnNs, intervalNs / (2L * members));
        if (hasWritten) {
            waitNs = Math.min(waitNs, Math.max(0, intervalNs - turnNs));
        }
        waitBytes = place * (everyBytes / (2L * members));
        frozenNs = nowNs;
    }

    boolean hasCome(long bytesSinceFrozen) {
        return nowNs - frozenNs >= waitNs || bytesSinceFrozen >= waitBytes;
    }

    void onBegun() {
        begunNs = nowNs;
    }

    void onWritten(long tookNs) {
        hasWritten = true;
        writeNs = tookNs;
    }

    /** Returns whether the write under way had to wait for its turn, and may be expected to end soon. */
    boolean isWorthWaitingFor() {
        return waitNs > 0 && nowNs - begunNs < 2 * writeNs + FIRST_WRITE_NS;
    }
}
