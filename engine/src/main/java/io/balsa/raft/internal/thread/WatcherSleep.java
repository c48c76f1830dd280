package io.balsa.raft.internal.thread;

/**
 * Decides when a {@linkplain LoopOwner watcher} may stop polling and sleep. The loop must wake a sleeping watcher
 * before it calls the state machine or forces the log, and a caller waits meanwhile. So the watcher stays awake between
 * paced calls, and sleeps only when the member or host has fallen idle. Only the watcher uses it.
 */
public final class WatcherSleep {
    /** How long the watcher keeps polling after it has seen a new batch. */
    static final long AWAKE_NS = 250_000_000;

    private long seenBatch;
    private long awakeUntilNs;
    private boolean isAwake;

    /**
     * Returns whether the watcher may sleep at {@code nowNs}. It asks before each poll.
     *
     * @param batch a number that changes with each batch of calls, and is 0 before the first
     */
    public boolean isAllowed(long batch, long nowNs) {
        if (batch != seenBatch) {
            seenBatch = batch;
            awakeUntilNs = nowNs + AWAKE_NS;
            isAwake = true;
        }
        isAwake &= nowNs - awakeUntilNs < 0;
        return !isAwake;
    }
}
