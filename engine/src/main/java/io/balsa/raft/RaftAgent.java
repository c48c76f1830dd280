package io.balsa.raft;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.balsa.raft.internal.DutyCycle;
import io.balsa.raft.internal.Resources;
import io.balsa.raft.internal.Wiring;
import io.balsa.raft.internal.call.Proposals;
import io.balsa.raft.internal.peer.ChangeFields;
import io.balsa.raft.internal.session.Submission;
import io.balsa.raft.shared.VirtualStandby;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.Transport;
import org.agrona.DirectBuffer;

/**
 * Runs one member of a Raft group without a thread or a clock of its own: its owner calls {@link #doWork} over and
 * over, from one thread at a time. {@link RaftNode} does so on threads that it starts, a simulator in virtual time; an
 * embedder may do so in a duty cycle that it has already.
 *
 * <p>Only the methods that say "Any thread" may be called from other threads. After each call of the state machine or
 * of a completion the calling thread's interrupt flag is cleared. An action that another thread chains to a future may
 * run on that thread, so it must not read a mutable state.
 *
 * @param <R> the state machine's result
 */
public final class RaftAgent<R> {
    private final Wiring<R> parts;
    private final Proposals<R> proposals;
    private final DutyCycle cycle;

    /**
     * Recovers a node from its storage. The agent owns {@code storage} and {@code transport} from here on. While its
     * disk stalls it buffers up to 16 MiB, whatever the size of the heap, so that runs are alike on every computer.
     *
     * @param offLoop runs tasks that wait for the disk: one writes a snapshot, one reads one, one receives one, one
     *     forces a state on disk. At most four run at once, best on threads of their own. Tasks may be dropped once the
     *     agent is closed
     * @param random election timeouts are drawn from it
     * @param nowNs the time of the clock that {@link #doWork} will be given
     */
    public RaftAgent(RaftConfig config, Storage storage, Transport transport, StateMachine<R> stateMachine,
                     Executor offLoop, RandomGenerator random, long nowNs) {
        this(new Wiring<>(config, storage, storage.votes(), transport, stateMachine, offLoop, random, nowNs,
            offLoop instanceof VirtualStandby standby ? standby::nowNs : null, Resources.ofOwn(Long.MAX_VALUE)));
    }

    RaftAgent(Wiring<R> parts) {
        this(parts, new DutyCycle(parts));
    }

    RaftAgent(Wiring<R> parts, DutyCycle cycle) {
        this.parts = parts;
        this.cycle = cycle;
        proposals = parts.proposals;
    }

    /**
     * Runs one duty cycle.
     *
     * @param cycleNowNs the time in nanoseconds of one monotonic clock, never negative. In a group with a lease, read
     *     the clock anew for each call: a cached time can make {@link Reading#LEASE} stale. A time that is merely
     *     repeated is safe, but such reads then need a round of heartbeats
     * @return how much was done; 0 means idle
     * @throws RuntimeException when this node must stop: its disk or network failed, its state machine threw, its state
     *     differs from the majority's, or an invariant broke. Call {@link #fail} or {@link #close} and nothing else
     *     then.
     */
    public int doWork(long cycleNowNs) {
        return cycle.doWork(cycleNowNs);
    }

    /**
     * Proposes a command at the leader without allocating. See {@link RaftNode#offer}. Any thread. Returns
     * {@code RaftNode.ACCEPTED}, {@code OVERLOADED}, {@code TOO_LARGE} or {@code STOPPED}; {@code completion} is called
     * only for an accepted command.
     *
     * @throws IllegalArgumentException at a leader whose group lacks the command's version
     */
    public int offer(DirectBuffer buffer, int offset, int length, Completion<R> completion) {
        return proposals.offer(buffer, offset, length, completion);
    }

    /**
     * Applies a command exactly once, from any member. See {@link RaftNode#submitAsync(byte[], Duration)}. Any thread;
     * the future completes at once, or within {@link #doWork} or {@link #close}.
     */
    public CompletableFuture<SubmitOutcome<R>> submit(byte[] command, Duration timeout) {
        return queue(Submission.<R>of(command, timeout));
    }

    /**
     * Applies a command exactly once under the caller's id. See
     * {@link RaftNode#submitAsync(CommandId, byte[], Duration)}. Any thread.
     */
    public CompletableFuture<SubmitOutcome<R>> submit(CommandId id, byte[] command, Duration timeout) {
        return queue(Submission.<R>of(id, command, timeout));
    }

    private <T> Submission<T> queue(Submission<T> submission) {
        parts.submissions().offer(submission);
        return submission;
    }

    /**
     * Opens a stream whose commands are applied in the order of the calls, each once. See {@link RaftNode#stream()}.
     * Any thread; its calls never wait, and its futures complete at once, or within {@link #doWork} or {@link #close}.
     */
    public CommandStream<byte[], R> stream() {
        return parts.openStream().forCallers(Function.identity(), () -> {}, Runnable::run, () -> false);
    }

    /**
     * Enables the group's change feed permanently. The reply is the log index after which the group records which
     * commands had no effect. See {@link RaftNode#enableFeed}. Any thread.
     */
    public CompletableFuture<SubmitOutcome<Long>> enableFeed(Duration timeout) {
        return queue(Submission.ofFeed(timeout));
    }

    /**
     * Returns a future of what this member has applied after a position. See {@link RaftNode#feed}. Any thread; the
     * future completes within {@link #doWork} or {@link #close}, or at once when the agent is closed.
     */
    public CompletableFuture<Feed<byte[]>> feed(Feed.Position position, int maxBytes, Duration timeout) {
        return parts.feeds.ask(position, maxBytes, timeout);
    }

    /** Opens a session for a client. See {@link RaftNode#openSession}. Any thread. */
    public CompletableFuture<SubmitOutcome<Long>> openSession(Duration timeout) {
        return queue(Submission.ofSession(timeout));
    }

    /** Closes a session and frees its replies. See {@link RaftNode#closeSession}. Any thread. */
    public CompletableFuture<SubmitOutcome<Long>> closeSession(long session, Duration timeout) {
        return queue(Submission.ofClose(session, timeout));
    }

    /**
     * Requests a call of {@code completion} once this member's state is as fresh as {@code reading} requires. See
     * {@link RaftNode#offerRead(Reading, ReadCompletion)}. Any thread. Returns {@code RaftNode.ACCEPTED},
     * {@code OVERLOADED} or {@code STOPPED}.
     */
    public int offerRead(Reading reading, ReadCompletion completion) {
        return proposals.offerRead(reading, completion);
    }

    /**
     * Returns a time, by the clock of {@link #doWork}, such that all earlier commits are applied here. Any thread.
     *
     * @return {@link Long#MIN_VALUE} while that is not known
     */
    public long currentAsOfNs() {
        return parts.reads.freshness().reachedNs();
    }

    /**
     * Runs a function of the state between two commands, once the state is as fresh as {@code reading} requires. See
     * {@link RaftNode#look(Supplier, Reading, Duration)}. Any thread.
     *
     * @return completes within {@link #doWork} or {@link #close}, or at once when the agent is closed; exceptionally
     *     with what the function threw. Once it is cancelled, the function is not begun
     */
    public <T> CompletableFuture<LookOutcome<T>> look(Supplier<? extends T> function, Reading reading) {
        return parts.looks.ask(function, reading, proposals);
    }

    /**
     * Runs {@code function} as {@link #look(Supplier, Reading)} does, but refuses it as overloaded if it would queue
     * for too much of {@code timeout}. The caller must cancel the future when {@code timeout} has passed.
     */
    <T> CompletableFuture<LookOutcome<T>> look(Supplier<? extends T> function, Reading reading, Duration timeout) {
        return parts.looks.ask(function, reading, TimeUnit.NANOSECONDS.convert(timeout), proposals);
    }

    /**
     * Returns how long the node may sleep after an idle cycle, unless a caller, the transport or the log wakes it.
     */
    public long restNs() {
        return cycle.restNs();
    }

    /**
     * Writes the present state to a snapshot in the background. See {@link RaftNode#takeSnapshot}. Any thread; the
     * future completes within {@link #doWork} or {@link #close}, or at once when the agent is closed.
     */
    public CompletableFuture<Long> takeSnapshot() {
        return parts.snapshots.request();
    }

    /**
     * Changes the members of the group. See {@link RaftNode#change}. Any thread; the future completes within
     * {@link #doWork} or {@link #close}, or at once when the agent is closed.
     */
    public CompletableFuture<ChangeOutcome> change(Change change) {
        return parts.changes.ask(change);
    }

    /**
     * Gives the group a read lease. See {@link RaftNode#setLease}; it completes as {@link #change(Change)} does. Any
     * thread. An agent has no wall clock, so its lease relies on the clock of {@link #doWork} alone. Every member must
     * read that clock anew for each call.
     */
    public CompletableFuture<ChangeOutcome> setLease(Duration length) {
        return parts.changes.ask(ChangeFields.ofLease(length));
    }

    /**
     * Sets the priorities that say which members should lead. See {@link RaftNode#setPriorities}; it completes as
     * {@link #change(Change)} does. Any thread.
     */
    public CompletableFuture<ChangeOutcome> setPriorities(Map<Integer, Integer> priorities) {
        return parts.changes.ask(ChangeFields.ofPriorities(priorities));
    }

    /**
     * Raises the group to a version of its rules. See {@link RaftNode#raiseVersion}; it completes as
     * {@link #change(Change)} does. Any thread.
     */
    public CompletableFuture<ChangeOutcome> raiseVersion(int version) {
        return parts.changes.ask(ChangeFields.ofVersion(version));
    }

    /** Returns the group's version after a committed entry. See {@link RaftNode#versionAt}. Any thread. */
    public OptionalInt versionAt(long index) {
        return parts.versions.at(index);
    }

    /**
     * Transfers leadership without the pause of an election. See {@link RaftNode#handOver}. Any thread; the future
     * completes within {@link #doWork} or {@link #close}, or at once when the agent is closed.
     *
     * @param to the id of the next leader, or {@link Outcome.Rejected#NO_LEADER} to let the leader choose
     * @return a future that is empty once this node has given up the lead, or says why the transfer did not happen
     */
    public CompletableFuture<Optional<String>> handOver(int to) {
        return parts.handOvers.ask(to).outcome();
    }

    /**
     * Returns the current leader, the term and the group's feature level. See {@link RaftNode#leadership}. Any thread.
     */
    public Leadership leadership() {
        return parts.leadership.get();
    }

    /** Returns the settings that this agent was made with. Any thread. */
    public RaftConfig config() {
        return parts.config;
    }

    /** Returns the member's present status. */
    public RaftStatus status() {
        return cycle.status();
    }

    /**
     * Closes the agent after a failure, and keeps {@code reason} for {@link RaftStatus#failure()}. Only the first
     * reason is kept.
     */
    public void fail(String reason) {
        cycle.keepReason(reason);
        close();
    }

    /** Answers all pending requests as stopped, and closes transport and storage. The call is idempotent. */
    public void close() {
        cycle.close();
    }
}
