/**
 * Provides a node's threads and the hand-overs between them, and knows no rule of Raft.
 *
 * <p>{@code Mailbox} carries requests to the loop, and {@code LoopIdle} wakes it. {@code OffLoop} reads and writes
 * snapshots on other threads, and {@code OffLoopVotes} forces votes while the loop waits and keeps the network alive.
 * {@code LoopOwner} says which thread owns the loop when a call of the state machine is slow.
 *
 * <h2>Waking</h2>
 * The loop wakes the log thread once in a cycle, after its messages have left, and after a sleep it reads only the
 * sockets that hold datagrams. {@code WatcherSleep} keeps the watcher awake between paced calls, so that none wakes it.
 * While commands are short, {@code Wakeups} wakes their callers once for a run of entries.
 * {@code Alarm} spares callers on virtual threads a timer for each command. Under load the loop wakes only the first of
 * them in a run, and that caller wakes the rest through a {@code Relay}. {@code RelayGuard} does so if it is late.
 */
package io.balsa.raft.internal.thread;
