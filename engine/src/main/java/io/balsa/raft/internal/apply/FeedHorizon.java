package io.balsa.raft.internal.apply;

import java.util.function.LongPredicate;

import io.balsa.raft.internal.session.SessionMachine;
import io.balsa.raft.spi.StateMachine;

/**
 * Says how far the {@linkplain io.balsa.raft.Feed feed} may read, and which commands of sessions up to there had no
 * effect. The state machine keeps the record of those commands. A call that is {@linkplain Applier away} may change
 * that record, so the feed then reads from a copy, made when the last such call came back. It belongs to the loop.
 */
final class FeedHorizon {
    private final Applier<?> applier;
    /** This is null if the state machine has no sessions. */
    private final SessionMachine<?> sessions;
    private boolean usesCopy;
    private long copiedIndex;
    /** The copy knows only the commands after this index. */
    private long copiedKnownFrom = Long.MAX_VALUE;
    private LongPredicate copiedSkips = index -> false;

    FeedHorizon(Applier<?> applier, StateMachine<?> machine) {
        this.applier = applier;
        sessions = machine instanceof SessionMachine<?> withSessions ? withSessions : null;
    }

    /**
     * Chooses between the live record and its copy, and renews the copy after a call that was away. Call it in every
     * cycle, after the applier and before the other methods.
     */
    void poll() {
        usesCopy = sessions != null && applier.isAway();
        if (sessions != null && applier.isJustBack()) {
            copiedIndex = applier.appliedIndex();
            copiedKnownFrom = sessions.feedKnownFrom();
            copiedSkips = sessions.copyOfSkipped();
        }
    }

    /**
     * Returns the last index that the feed may deliver. That is the applied index, or the copy's while the copy is in
     * use: 0 before the first one is made.
     */
    long lastIndex() {
        return usesCopy ? copiedIndex : applier.appliedIndex();
    }

    /**
     * Returns whether {@link #hasSkipped} knows the command of a session at this index. It is false without sessions.
     */
    boolean knows(long index) {
        return sessions != null && index > (usesCopy ? copiedKnownFrom : sessions.feedKnownFrom());
    }

    /**
     * Returns whether the session command at {@code index} had no effect, as a duplicate has. The caller must check
     * {@code knows} first.
     */
    boolean hasSkipped(long index) {
        return usesCopy ? copiedSkips.test(index) : sessions.hasSkipped(index);
    }
}
