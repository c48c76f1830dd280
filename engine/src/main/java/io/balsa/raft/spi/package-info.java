/**
 * Defines the ports of the engine: what it needs from a network, a disk and the user's state machine.
 *
 * <p>Each port is a contract of shapes, units, threads and errors. The testkit holds a contract suite for each; an
 * adapter that passes it can be plugged in. All methods are called on the node's loop thread unless said otherwise,
 * and none may block on a disk or a network there, except {@link io.balsa.raft.spi.VoteStore#persist} and, in its own
 * time, a state machine; a {@link io.balsa.raft.spi.SnapshotStore} may always wait. One thread runs the loop at a time,
 * but after a slow call of the state machine another takes over and sees all earlier writes. Adapters must therefore
 * ignore the identity of the calling thread.
 *
 * <p>{@link io.balsa.raft.spi.StateHash} computes digests for state machines, and
 * {@link io.balsa.raft.spi.DurationRecorder} times the forces of a log.
 *
 * <h2>State on disk</h2>
 * The node calls an {@code OnDisk} machine as follows:
 * <table class="striped">
 * <caption>Calls of a machine on disk</caption>
 * <tr><th>method <th>does <th>called
 * <tr><td>{@code open} <td>drops the open transaction, loads the committed state and returns its mark <td>before a
 * node's first command, perhaps several times
 * <tr><td>{@code checkpoint} <td>commits the changes and the mark atomically, and returns a {@code Force} <td>after 16
 * MiB of log, 5 s after a change, before {@code freeze}, after {@code restore}, at a start with a mark and at a clean
 * stop; never after a call that threw
 * <tr><td>{@code Force.run} <td>makes that checkpoint durable, with all earlier ones <td>on another thread, beside
 * later commands, but on the calling one at a start and a clean stop; if it throws, the node stops
 * <tr><td>{@code clear} <td>removes everything durably, the mark first <td>at a start without a mark, before
 * {@code restore}, and by a rebuild whose directory has lost votes
 * <tr><td>{@code freeze} <td>returns a view of the committed state, which writes the data without the mark <td>for a
 * snapshot, and once at the start
 * <tr><td>{@code restore} <td>fills the cleared state from a view's bytes; may commit in parts <td>when no force runs
 * and no view is being written
 * </table>
 * <ul>
 * <li>{@code ExactlyOnce.of} works as usual, and a wrapper of your own must pass {@code onDisk()} on.
 * <li>Read with {@code read} or {@code look}. After {@code awaitReadable} a caller could miss the open transaction or
 * meet half a restore.
 * <li>A mark names the member and the last applied entry, and holds the members, the state hash, the time, the date and
 * the whole table of sessions, which can reach 7 MiB and more. Lower {@code SessionLimits} if that costs too much.
 * <li>{@code snapshotEveryBytes} causes no snapshots; a value below 16 MiB, other than 0, makes checkpoints that
 * frequent.
 * </ul>
 *
 * <p>A snapshot that would take the volume's reserve of 128 MiB and two log segments fails. The node repeats it after a
 * pause that doubles, up to 64 times the write's duration, and the member that needs it cannot catch up meanwhile. A
 * start reads the newest file once, if there is one. Snapshot files last as follows:
 * <table class="striped">
 * <caption>Lifetime of snapshot files</caption>
 * <tr><th>written for <th>deleted
 * <tr><td>a member that answers and needs entries that are gone <td>on both sides, once a forced mark covers it and no
 * transfer uses it
 * <tr><td>{@code takeSnapshot} or a backup <td>likewise, but no sooner than after ten minutes and ten times the
 * duration of the write, or a restart
 * </table>
 */
@NullMarked
package io.balsa.raft.spi;

import org.jspecify.annotations.NullMarked;
