/**
 * Assembles and runs a member. This package and those below it are no API: their types are public only for each other.
 *
 * <p>{@code Wiring} builds the parts in steps: {@code Startup} recovers the storage, and each {@code *Parts} class
 * builds one subject. {@code SingleRunner} gives them threads, or {@code PooledNodeRunner} those of a
 * {@code HostRunner}. Begin with {@code DutyCycle}, which is one cycle of the loop.
 * {@link io.balsa.raft.core.RaftCore} decides at every step and does no IO. {@code Inbox} hands it the peers'
 * messages, and {@code NodeEffects} carries out each decision at once.
 *
 * <p>Only one thread at a time runs the loop, so its state needs no locks.
 *
 * <p>Code of the program is called in few places: {@code ApplyCall} calls the state machine and functions of its state,
 * {@code Callers} calls completions, {@code GuardedLogger} log handlers, {@code Listeners} listeners. Each clears the
 * interrupt flag that the code may have left, and lets nothing that it throws end a thread.
 *
 * <p>There is no {@code module-info} to hide these packages: Aeron, Agrona and Chronicle Queue are automatic modules.
 *
 * <h2>Layers</h2>
 * A row uses only the rows beneath it.
 * <table class="striped">
 * <tr><th>package <th>job
 * <tr><td>{@code RaftNode}, {@code RaftAgent}, {@code ExactlyOnce} in {@code io.balsa.raft} <td>document the calls and
 * delegate them
 * <tr><td>{@code internal.scratch} <td>a log and a transport on the heap, for the JVM's {@code WarmUp}
 * <tr><td>{@code internal} <td>{@code Wiring} builds the parts, {@code DutyCycle} runs them in turn, the runners
 * own the threads
 * <tr><td>{@code internal.host} <td>shares one transport and one loop among many groups
 * <tr><td>{@code internal.apply} <td>calls the state machine; the group's time; the feed
 * <tr><td>{@code internal.snapshot} <td>takes, sends and receives snapshots
 * <tr><td>{@code internal.session} <td>sessions, streams, and forwarding to the leader
 * <tr><td>{@code internal.call} <td>commands, reads, membership changes and hand-overs that callers wait for
 * <tr><td>{@code internal.identity} <td>the handshake: each member's storage id, address and level
 * <tr><td>{@code internal.peer} <td>each peer's incarnation, outgoing messages, flow control
 * <tr><td>{@code internal.status} <td>members, events, timings, state hashes
 * <tr><td>{@code internal.thread} <td>threads, and the {@code Mailbox} into the loop
 * <tr><td>the rest of {@code io.balsa.raft} <td>settings, outcomes, events and status; the rules of a stream
 * <tr><td>{@code internal.time} <td>what a logged span of time means, for members and for the feed
 * <tr><td>{@code core}, {@code spi} <td>the rules of Raft, which depend on the Java language alone; the ports, which
 * are all that adapters know
 * </table>
 */
package io.balsa.raft.internal;
