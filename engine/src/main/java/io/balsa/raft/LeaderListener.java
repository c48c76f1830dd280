package io.balsa.raft;

import org.jspecify.annotations.NullMarked;

/**
 * Receives a call when a member becomes a ready leader, and another when its leadership ends; see
 * {@link RaftNode#addLeaderListener}. The two calls alternate, on a thread of the listener's own. {@link #onEnded}
 * waits until {@link #onReady} has returned, so work that lasts needs another thread. A listener that is slow skips the
 * terms that began and ended meanwhile. Both calls run beside the state machine, so they must not read a mutable state
 * directly.
 *
 * <p>This is no lease: a newer leader may exist before {@link #onEnded} is called. Read the state with
 * {@link RaftNode#read}, and fence what the leader does outside the group with the term. The next leader may still
 * repeat that work, so its receiver must also drop repeats.
 */
@NullMarked
@FunctionalInterface
public interface LeaderListener {
    /** Reports that this member leads in this term, and has applied all commands of earlier terms. */
    void onReady(long term);

    /** Reports that the leadership of this term is over. It is also called if the member stops while it leads. */
    default void onEnded(long term) {
    }
}
