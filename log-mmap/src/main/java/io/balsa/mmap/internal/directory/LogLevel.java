package io.balsa.mmap.internal.directory;

import io.balsa.raft.spi.Levels;

/**
 * Decides whether the log may use the forms of {@link Levels#BATCHES}: records of several entries, and files that were
 * used before. It may once that {@linkplain Levels level} is committed and the {@link VoteFile} says so durably. If the
 * vote file allows the forms at the start, they may be used at once.
 */
public final class LogLevel {
    private final VoteFile votes;
    private volatile boolean isCommitted;
    private volatile boolean isReached;

    public LogLevel(VoteFile votes) {
        this.votes = votes;
        isReached = votes.slot().allowsBatches();
    }

    /** Notes the group's committed level, and returns {@link #isDue}. The loop thread calls it. */
    public boolean commit(int level) {
        if (level >= Levels.BATCHES) {
            isCommitted = true;
        }
        return isDue();
    }

    /** Returns whether the level is committed and {@link #reach} has yet to record it. */
    public boolean isDue() {
        return isCommitted && !isReached;
    }

    /** Records durably in the vote file that the new forms are allowed. The log thread calls it. */
    public void reach() {
        votes.allowBatches();
        isReached = true;
    }

    /** Returns whether the new forms may be used. Any thread. */
    public boolean isReached() {
        return isReached;
    }
}
