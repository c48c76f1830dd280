package io.balsa.raft;

import java.time.Instant;

import org.jspecify.annotations.NullMarked;

/**
 * Receives the events of one member, in order; see {@link RaftNode#addListener}. The member logs the same events to
 * the {@link System.Logger} named after this interface: changes of leader and troubles at {@code INFO}, the others at
 * {@code DEBUG}.
 *
 * <p>Each listener has a thread of its own. It may block, throw and call the node: the member and the other listeners
 * go on. A listener that falls 1,024 events behind receives {@link RaftEvent.Missed} in their place. It runs beside
 * the state machine, so it must not read a mutable state except through {@link RaftNode#read} or a look.
 *
 * <p>An event describes the past. A member that has become leader may be deposed before its listener is called, so
 * fence what a leader does outside the group with the event's term.
 */
@NullMarked
@FunctionalInterface
public interface RaftListener {
    /**
     * Receives one event.
     *
     * @param at when it happened, by the member's own clock
     */
    void onEvent(RaftEvent event, Instant at);
}
