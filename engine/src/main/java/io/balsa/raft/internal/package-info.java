/**
 * Assembles and runs a member. This package and those below it are no API: their types are public only for each other.
 *
 * <p>Begin with {@code DutyCycle}, which is one cycle of the loop. {@link io.balsa.raft.core.RaftCore} decides at every
 * step and does no IO. {@code Inbox} hands it the peers' messages, and {@code NodeEffects} carries out each decision at
 * once. "The path of a submit" in {@code docs/design.md} follows one command from its caller to its reply.
 *
 * <p>Only one thread at a time runs the loop, so its state needs no locks.
 *
 * <p>Code of the program is called in few places: {@code ApplyCall} calls the state machine and functions of its state,
 * {@code Callers} calls completions, {@code GuardedLogger} log handlers, {@code Listeners} listeners. Each clears the
 * interrupt flag that the code may have left, and lets nothing that it throws end a thread.
 *
 * <p>There is no {@code module-info} to hide these packages: Aeron, Agrona and Chronicle Queue are automatic modules.
 *
 * <h2>The classes of this package</h2>
 * <table class="striped">
 * <tr><th>job <th>classes
 * <tr><td>build a member <td>{@code Wiring} connects {@code PeerParts}, {@code IdentityParts}, {@code CallParts},
 * {@code SessionParts} and {@code StateParts}
 * <tr><td>recover <td>{@code Startup} reads the storage; {@code ReplayTrust} decides when a replayed state may go into
 * a snapshot
 * <tr><td>give it threads <td>{@code NodeRunner} is the base of {@code SingleRunner} and of {@code PooledNodeRunner},
 * which runs on a {@code HostRunner}
 * <tr><td>run a cycle <td>{@code DutyCycle} calls the parts, and {@code HostedCycle} fits it to a host; {@code Inbox}
 * feeds the core, and {@code NodeEffects} acts for it
 * <tr><td>time a leader's messages <td>{@code LeaderBatches}, {@code Burst} and {@code HalfBatches} for entries;
 * {@code CommitNotices} for a commit that no entry follows
 * <tr><td>force the log <td>{@code ForceOrder} chooses the thread and the order; {@code LoopForces} forces on the loop
 * <tr><td>bound memory <td>{@code Resources} holds the sizes; {@code MemberMemory} keeps a member within its host's
 * budgets
 * <tr><td>retry a query <td>{@code RetriedRead} repeats it across elections
 * <tr><td>report <td>{@code NodeReports} and {@code PeerMeters} for status and metrics; {@code Warnings} and
 * {@code ReplayNotices} for log lines
 * <tr><td>stop <td>{@code StopPreparation} has a {@code StopSnapshot} written, if {@code StartSpace} finds room for the
 * next start; then {@code Drain} awaits the outstanding commands, and {@code NodeRunner} ends the member;
 * {@code HostStop} stops all members of a host
 * </table>
 *
 * <h2>Layers</h2>
 * A row uses only the rows beneath it.
 * <table class="striped">
 * <tr><th>package <th>job
 * <tr><td>{@code shared.member} <td>the calls and hosts that only Balsa's other modules use
 * <tr><td>{@code RaftNode}, {@code RaftAgent}, {@code ExactlyOnce} in {@code io.balsa.raft} <td>document the calls and
 * delegate them
 * <tr><td>{@code internal.scratch} <td>a log and a transport on the heap, for the JVM's {@code WarmUp}
 * <tr><td>{@code internal} <td>{@code Wiring} builds the parts, {@code DutyCycle} runs them in turn, the runners
 * own the threads
 * <tr><td>{@code internal.host} <td>shares one transport and one loop among many groups
 * <tr><td>{@code internal.compare} <td>finds a state that differs from the others, or from its own past
 * <tr><td>{@code internal.apply} <td>calls the state machine; the group's time; the feed
 * <tr><td>{@code internal.snapshot} <td>takes, sends and receives snapshots
 * <tr><td>{@code internal.session} <td>sessions, streams, and forwarding to the leader
 * <tr><td>{@code internal.call} <td>commands, reads, membership changes and hand-overs that callers wait for
 * <tr><td>{@code internal.identity} <td>the handshake: each member's storage id, address and level
 * <tr><td>{@code internal.peer} <td>each peer's incarnation, outgoing messages, flow control
 * <tr><td>{@code internal.status} <td>members, events, timings, state hashes
 * <tr><td>{@code internal.thread} <td>threads, and the {@code Mailbox} into the loop
 * <tr><td>{@code shared.call} <td>what a change does to the members, its fence, and a reading as a number
 * <tr><td>the rest of {@code io.balsa.raft} <td>settings, outcomes, events and status
 * <tr><td>{@code internal.time} <td>what a logged span of time means, for members and for the feed
 * <tr><td>{@code core} <td>the rules of Raft, which depend on the Java language alone
 * <tr><td>{@code shared}, {@code spi} <td>the modules' utilities, and the ports; adapters know only these two
 * </table>
 */
package io.balsa.raft.internal;
