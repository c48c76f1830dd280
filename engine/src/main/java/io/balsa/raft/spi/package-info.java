/**
 * Defines the service interfaces of the engine: what it needs from a network, a disk and the user's state machine.
 *
 * <p>Each interface is a contract about data, units, threads and errors. The testkit holds a contract suite for each;
 * an adapter that passes it can be plugged in. All methods are called on the node's loop thread unless said otherwise,
 * and none may block on a disk or a network there, except {@link io.balsa.raft.spi.VoteStore#persist} and, in its own
 * time, a state machine; a {@link io.balsa.raft.spi.SnapshotStore} may always wait. One thread runs the loop at a time,
 * but after a slow call of the state machine another takes over and sees all earlier writes. Adapters must therefore
 * ignore the identity of the calling thread.
 *
 * <p>{@link io.balsa.raft.spi.StateHash} computes digests for state machines, and
 * {@link io.balsa.raft.spi.DurationRecorder} times the forces of a log.
 *
 * <p>docs/state-on-disk.md says when the node calls an {@link io.balsa.raft.spi.OnDisk} state machine.
 */
@NullMarked
package io.balsa.raft.spi;

import org.jspecify.annotations.NullMarked;
