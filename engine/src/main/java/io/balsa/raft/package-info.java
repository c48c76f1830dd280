/**
 * Runs one member of a Raft group inside a service.
 *
 * <p>{@link io.balsa.raft.RaftNode} owns the threads and takes calls from all others. {@link io.balsa.raft.RaftAgent}
 * is the same member without threads or a clock. Begin with its {@code doWork}, which is one cycle of the loop:
 *
 * <pre>{@code
 *   1  entries that are durable now      RaftLog -> RaftCore
 *   2  finished work on snapshots        OffLoop -> Snapshots, SnapshotSender, SnapshotReceiver
 *   3  messages from the peers           Transport -> Inbox -> RaftCore
 *   4  commands and reads from callers   Proposals -> RaftCore, RaftLog, Reads
 *   5  elections, heartbeats, new        RaftCore.onTime -> NodeEffects -> Outbox -> Transport
 *      entries for the followers
 *   6  committed entries                 RaftLog -> Applier -> StateMachine -> Completion
 *   7  reads that are linearizable now   Reads -> ReadCompletion
 * }</pre>
 *
 * <p>{@link io.balsa.raft.core.RaftCore} decides at every step and does no IO. {@code NodeEffects} carries out each
 * decision at once, through the log, the vote store and the {@code Outbox}. What else there is, by topic:
 *
 * <pre>
 *   start          Startup                                      peers         Links: the known incarnation of each
 *   messages       ReceivedEntries, PartAssembly                flow control  Window
 *   callers        Slots, Callers, Waiter, Promise              snapshots     SnapshotRequests, StateStreams
 *   state machine  ApplyCall, CommittedEntries, Looks           waiting       LoopIdle
 *   diagnosis      Stages, QuorumTrouble, Warnings, NodeLog     invariants    AppendCheck, StateChecks
 *   the end        Stop, NodeThread                             members       Members, Registrar, Credentials
 *   callers for    Changes, HandOvers                           addresses     Whereabouts, Acquaintance
 *   reading        Questions, ReadAnswers, Freshness            time          ClusterTime, TimedProposals
 *   events         NodeEvents, Listeners                        sessions      SessionMachine, SessionTable
 *   forwarding     Submissions, LeaderRoute, ForwardedEntries   futures       FutureThreads
 * </pre>
 *
 * <p>Only one thread at a time runs the loop, so its state needs no locks. {@code OffLoop} reads and writes snapshots
 * on other threads. {@code OffLoopVotes} forces a vote to the disk on one more, while the loop waits and keeps the
 * network alive. When a call of the state machine is slow, a second thread takes over the loop; {@code Baton} says
 * which of the two owns it.
 *
 * <p>Code of the program is called in few places: {@code ApplyCall} calls the state machine and functions of its state,
 * {@code Callers} calls completions, {@code NodeLog} calls log handlers, {@code Listeners} listeners. Each clears the
 * interrupt mark that the code may have left, and lets nothing that it throws end a thread.
 *
 * <h2>Reasons</h2>
 * <ul>
 * <li>Commands are applied on the loop, since an applier thread would cost each one two hand-overs. The command is
 * copied first and the call ends the cycle, so the second thread can take over at any time.
 * <li>{@code look} runs on the loop too. A lock would cost every command, and a descheduled reader would block them.
 * <li>A snapshot travels as the bytes of its file, and each answer names the next byte wanted. That one number
 * acknowledges, requests a resend, and resumes after a restart. The leader keeps the log after the snapshot until the
 * follower has caught up, or the log has grown by twice the snapshot's length plus what it keeps anyway.
 * <li>Each restore compares the state hash, which exposes an incomplete {@code freeze} or {@code restore} at its first
 * use.
 * <li>A handshake names the leader and its address, so a new or wiped server needs to reach only one member. The answer
 * to a refused handshake names no incarnation; otherwise two servers misled by late ones would refuse each other for
 * ever.
 * <li>Only peers can detect an older copy of a directory. A start does not wait for all of them, because one dead node
 * would then keep another from voting.
 * <li>There is no {@code module-info}: Aeron, Agrona and Chronicle Queue are automatic modules.
 * </ul>
 */
package io.balsa.raft;
