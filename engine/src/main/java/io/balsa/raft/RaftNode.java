package io.balsa.raft;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

import io.balsa.raft.internal.NodeRunner;
import io.balsa.raft.internal.RetriedRead;
import io.balsa.raft.internal.SingleRunner;
import io.balsa.raft.internal.call.Freshness;
import io.balsa.raft.internal.call.HandOvers;
import io.balsa.raft.internal.call.Promise;
import io.balsa.raft.internal.call.Proposals;
import io.balsa.raft.internal.call.Waiter;
import io.balsa.raft.internal.session.Submission;
import io.balsa.raft.internal.session.Submissions;
import io.balsa.raft.spi.GroupFate;
import io.balsa.raft.spi.GuardedLogger;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.ThreadOptions;
import io.balsa.raft.spi.Transport;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs one member of a Raft group in this process. Most programs need only the first three of these calls:
 *
 * <table class="striped">
 * <caption>The calls that write and read</caption>
 * <tr><th>to <th>call <th>at
 * <tr><td>apply a command exactly once <td>{@link #submit(byte[], Duration) submit} <td>any member
 * <tr><td>apply many commands in order <td>{@link #stream() stream} <td>any member
 * <tr><td>read linearizably <td>{@link #read read} <td>any member
 * <tr><td>read by lease, or from an older state <td>{@link #look(Supplier, Reading, Duration) look}
 * <td>the members that its {@link Reading} allows
 * <tr><td>write without allocation <td>{@link #offer offer} <td>the leader
 * </table>
 *
 * <p>{@code submit} and {@code stream} need a state machine of {@link ExactlyOnce}; without one, use
 * {@link #propose(byte[], Duration) propose} at the leader. A call that ends in {@code Async} returns a future.
 *
 * <p>Any thread may call a node; blocking calls are made for virtual threads. All consensus work happens on one
 * platform thread at a time, of two that the node starts and owns: while the state machine is slow in one of them, the
 * other goes on with everything else.
 *
 * @param <R> the state machine's result
 */
@NullMarked
public final class RaftNode<R extends @Nullable Object> implements AutoCloseable {
    /** Says that {@link #offer} or {@code offerRead} took the call, and will call its completion. */
    public static final int ACCEPTED = Proposals.ACCEPTED;
    /** Says that {@link #offer} or {@code offerRead} took nothing, since too much is under way. */
    public static final int OVERLOADED = Proposals.OVERLOADED;
    /** Says that {@link #offer} took nothing, since the command exceeds {@link RaftConfig#maxCommandBytes()}. */
    public static final int TOO_LARGE = Proposals.TOO_LARGE;
    /** Says that {@link #offer} or {@code offerRead} took nothing, since the node is closed or has stopped. */
    public static final int STOPPED = Proposals.STOPPED;

    private final NodeRunner<R> runner;
    private final RaftAgent<R> agent;
    private final @Nullable CommandGuard guard;

    RaftNode(NodeRunner<R> runner) {
        this(runner, null);
    }

    private RaftNode(NodeRunner<R> runner, @Nullable CommandGuard guard) {
        this.runner = runner;
        this.guard = guard;
        agent = new RaftAgent<>(runner.parts(), runner.cycle());
    }

    /**
     * Starts a node on this storage and transport. It owns {@code storage} and {@code transport} from here on and
     * closes them with itself, also when starting fails.
     *
     * @throws RaftException when storage, transport and configuration do not belong together
     */
    public static <R> RaftNode<R> start(RaftConfig config, Storage storage, Transport transport,
                                        StateMachine<R> stateMachine) {
        return start(config, storage, transport, stateMachine, ThreadOptions.defaults());
    }

    /**
     * Starts a node whose loop runs and waits as {@code loop} says. A factory is asked for two threads: one is the
     * loop, and the other sleeps until it takes the loop over from a slow call of the state machine.
     *
     * @throws RaftException also when the factory or the supplier of the idle strategy fails
     */
    public static <R> RaftNode<R> start(RaftConfig config, Storage storage, Transport transport,
                                        StateMachine<R> stateMachine, ThreadOptions loop) {
        return SingleRunner.start(config, storage, transport, stateMachine, loop, GuardedLogger.of(RaftNode.class),
            System::nanoTime, RaftNode::new);
    }

    NodeRunner<R> runner() {
        return runner;
    }

    /**
     * Returns the same member behind a guard, for callers whose bytes may be wrong. There, each call that proposes,
     * offers or submits throws the guard's {@link IllegalArgumentException} for a refused command, and has no effect.
     * Calls of this object stay as they are, and a guard that it has checks last.
     *
     * @hidden
     */
    public RaftNode<R> guardedBy(CommandGuard first) {
        Objects.requireNonNull(first, "guard");
        final CommandGuard last = guard;
        return new RaftNode<>(runner,
            last == null ? first : (command, level) -> last.admit(first.admit(command, level), level));
    }

    /** Returns the bytes to log. A command that is too long for the log is left to be rejected as that. */
    private byte[] admitted(byte[] command, int leastLevel) {
        return guard == null || command.length > config().maxCommandBytes() ? command
            : guard.admit(command.clone(), Math.max(leastLevel, leadership().level()));
    }

    /**
     * Proposes a command at the leader, and waits until it is applied, refused, or {@code timeout} has passed. While
     * the machine lags, a command that would wait for more than half of that time is refused at once, as
     * {@code OVERLOADED}.
     */
    public Outcome<R> propose(DirectBuffer buffer, int offset, int length, Duration timeout) {
        runner.refuseToWaitForItself("propose", "proposeAsync");
        final Waiter.ForCommit<R> waiter = new Waiter.ForCommit<>();
        return waiter.outcome(
            runner.parts().proposals.refuses(timeout) ? OVERLOADED : offer(buffer, offset, length, waiter), timeout);
    }

    /**
     * Proposes a whole array at the leader, and waits for the outcome. The rules are those of
     * {@link #propose(DirectBuffer, int, int, Duration)}.
     */
    public Outcome<R> propose(byte[] command, Duration timeout) {
        return propose(new UnsafeBuffer(command), 0, command.length, timeout);
    }

    /**
     * Proposes a command at the leader without waiting. The command's bytes are copied before this returns. Never
     * completes exceptionally; completes on a pooled platform thread, so the answer needs no free carrier of virtual
     * threads. What is chained to it may block, which keeps that platform thread and delays other answers by
     * milliseconds. To move it to a virtual thread, chain it with {@code thenAcceptAsync(action, executor)} or its
     * like.
     */
    public CompletableFuture<Outcome<R>> proposeAsync(byte[] command) {
        final Promise.OfCommit<R> promise = new Promise.OfCommit<>(runner.futures());
        return promise.future(offer(new UnsafeBuffer(command), 0, command.length, promise));
    }

    /**
     * Proposes a command at the leader without waiting or allocating. The command's bytes are copied before this
     * returns. Commands offered by one thread enter the log in the order offered; after one was rejected a later one
     * may still be accepted.
     *
     * @return {@link #ACCEPTED}, {@link #OVERLOADED}, {@link #TOO_LARGE} or {@link #STOPPED}
     */
    public int offer(DirectBuffer buffer, int offset, int length, Completion<R> completion) {
        final int code = guard == null || length > config().maxCommandBytes()
            ? agent.offer(buffer, offset, length, completion) : offerGuarded(buffer, offset, length, completion);
        runner.wake();
        return code;
    }

    private int offerGuarded(DirectBuffer buffer, int offset, int length, Completion<R> completion) {
        buffer.boundsCheck(offset, length);
        final byte[] command = new byte[length];
        buffer.getBytes(offset, command);
        final byte[] bytes = admitted(command, Levels.FIRST);
        return agent.offer(new UnsafeBuffer(bytes), 0, bytes.length, completion);
    }

    /**
     * Applies a command exactly once, from any member, and waits for its outcome. The member passes it to the leader
     * and repeats it over lost messages and new leaders, until it is applied here or {@code timeout} has passed. Each
     * call is a new command; a caller that repeats commands itself names them with a {@link CommandId}. While the
     * machine lags, a command that would wait for more than half of {@code timeout} is rejected at once, as
     * {@code OVERLOADED}.
     *
     * @throws IllegalStateException unless the state machine is one of {@link ExactlyOnce}
     */
    public SubmitOutcome<R> submit(byte[] command, Duration timeout) {
        runner.refuseToWaitForItself("submit", "submitAsync");
        return awaitOutcome(Submission.of(admitted(command, Levels.SESSIONS), timeout));
    }

    /**
     * Applies a command exactly once, even if the caller repeats it under its id at this or another member. It waits as
     * {@link #submit(byte[], Duration)} does.
     */
    public SubmitOutcome<R> submit(CommandId id, byte[] command, Duration timeout) {
        runner.refuseToWaitForItself("submit", "submitAsync");
        return awaitOutcome(Submission.of(id, admitted(command, Levels.SESSIONS), timeout));
    }

    /**
     * Applies a command exactly once, from any member, without waiting. The bytes are copied before this returns.
     * Commands that are under way together may be applied in any order, unlike those of a {@link #stream()}. Completes
     * as {@link #proposeAsync} does, and a heartbeat interval after {@code timeout} at the latest.
     */
    public CompletableFuture<SubmitOutcome<R>> submitAsync(byte[] command, Duration timeout) {
        return runner.promise(agent.submit(admitted(command, Levels.SESSIONS), timeout));
    }

    /**
     * Applies a command exactly once under the caller's id, without waiting. It completes as
     * {@link #submitAsync(byte[], Duration)} does.
     */
    public CompletableFuture<SubmitOutcome<R>> submitAsync(CommandId id, byte[] command, Duration timeout) {
        return runner.promise(agent.submit(id, admitted(command, Levels.SESSIONS), timeout));
    }

    /**
     * Opens a session for a client; the reply is its {@link CommandId#session()}. It is valid at all members until it
     * is closed, or expires by the {@link SessionLimits}. After any other outcome, call again.
     */
    public SubmitOutcome<Long> openSession(Duration timeout) {
        runner.refuseToWaitForItself("openSession", "another thread");
        return awaitOutcome(Submission.ofSession(timeout));
    }

    /**
     * Opens a session without waiting; completes as {@link #submitAsync(byte[], Duration)} does.
     *
     * @hidden
     */
    public CompletableFuture<SubmitOutcome<Long>> openSessionAsync(Duration timeout) {
        return runner.promise(agent.openSession(timeout));
    }

    /**
     * Closes a session and frees its replies; the reply is its id, also when it was gone already. Its commands that
     * come later in the log end as {@code SESSION_EXPIRED}. Until this member knows that its group is
     * {@linkplain Change#upgrade upgraded}, the call is {@code NOT_UPGRADED} at once, and the session stays until it
     * expires.
     */
    public SubmitOutcome<Long> closeSession(long session, Duration timeout) {
        runner.refuseToWaitForItself("closeSession", "another thread");
        return awaitOutcome(Submission.ofClose(session, timeout));
    }

    /**
     * Closes a session without waiting; completes as {@link #submitAsync(byte[], Duration)} does.
     *
     * @hidden
     */
    public CompletableFuture<SubmitOutcome<Long>> closeSessionAsync(long session, Duration timeout) {
        return runner.promise(agent.closeSession(session, timeout));
    }

    /**
     * Opens a stream whose commands are applied in the order of the calls, each once. Close it after use. In a group
     * that lacks the {@linkplain Change#upgrade upgrade} for streams, it ends and its commands are
     * {@code NOT_UPGRADED}.
     *
     * @throws IllegalStateException unless the state machine is one of {@link ExactlyOnce}
     */
    public CommandStream<byte[], R> stream() {
        return stream(Function.identity());
    }

    /**
     * Opens a stream for commands that {@code encoder} turns into bytes, on the caller's thread. The rules are those of
     * {@link #stream()}.
     */
    public <C> CommandStream<C, R> stream(Function<? super C, byte[]> encoder) {
        Objects.requireNonNull(encoder, "encoder");
        final Function<C, byte[]> guarded = command -> admitted(encoder.apply(command), Levels.ORDERED_COMMANDS);
        return runner.parts().openStream().forCallers(guarded, runner::wake, runner.futures(), runner::mayWait);
    }

    /**
     * Makes one attempt at commands of a stream that runs elsewhere, in a {@link StreamAgent}. A command is applied
     * only if its sequence is the session's first unanswered one, or the command before it is applied. Otherwise its
     * outcome is {@code Unknown(TIMEOUT)} without waiting for {@code timeout}. A group of an older version needs an
     * {@linkplain Change#upgrade upgrade} first.
     *
     * @param first names the first command; the others have the sequences that follow
     * @return the outcomes, which end with the first command that is rejected at once. Each completes at once, or on
     *         the loop as a {@link Completion} is called: what is chained to it must be short
     * @hidden
     */
    public List<CompletableFuture<SubmitOutcome<R>>> submitInOrder(CommandId first, List<byte[]> commands,
                                                                   Duration timeout) {
        final List<byte[]> checked = guard == null ? commands
            : commands.stream().map(command -> admitted(command, Levels.ORDERED_COMMANDS)).toList();
        final List<CompletableFuture<SubmitOutcome<R>>> outcomes = agent.submitInOrder(first, checked, timeout);
        runner.wake();
        return outcomes;
    }

    /**
     * Submits the command of a remote caller. The outcome completes as those of {@link #submitInOrder} do, so a port
     * encodes the reply before later commands can change it.
     *
     * @hidden
     */
    public CompletableFuture<SubmitOutcome<R>> submitForPort(CommandId id, byte[] command, Duration timeout) {
        final CompletableFuture<SubmitOutcome<R>> outcome =
            agent.submit(id, admitted(command, Levels.SESSIONS), timeout);
        runner.wake();
        return outcome;
    }

    /**
     * Returns the window for a {@link StreamAgent}: its share of this member's {@link SessionLimits#replies}.
     *
     * @throws IllegalStateException unless the state machine is one of {@link ExactlyOnce}
     * @hidden
     */
    public int streamWindow() {
        return agent.streamWindow();
    }

    /**
     * Makes the group record which commands of sessions have no effect, so that {@link #feed} can leave them out. It
     * lasts for the group's life; further calls change nothing. A machine without sessions has a feed without this
     * call. The reply is the index behind which the record reaches. A group of an older version needs an
     * {@linkplain Change#upgrade upgrade} first.
     *
     * @throws IllegalStateException unless the state machine is one of {@link ExactlyOnce}
     */
    public SubmitOutcome<Long> enableFeed(Duration timeout) {
        runner.refuseToWaitForItself("enableFeed", "another thread");
        return awaitOutcome(Submission.ofFeed(timeout));
    }

    /**
     * Returns the commands and times that this member has applied after a position. While there are none it waits, and
     * after {@code timeout} or an interrupt the batch is empty. A batch that has passed only entries without effect is
     * empty too, so that does not mean "caught up". The group keeps nothing for a consumer, so the feed reaches back as
     * far as the log: see {@link RaftConfig#keepLogBytes()}. Sessions need {@link #enableFeed} first.
     *
     * @param maxBytes how much of the log one batch covers at most, unless its only entry is longer
     * @throws RaftException when the member is overloaded, removed or stopped; the position is valid at the others
     */
    public Feed<byte[]> feed(Feed.Position position, int maxBytes, Duration timeout) {
        runner.refuseToWaitForItself("feed", "feedAsync");
        // The loop ends the wait, with what it has gathered by then. The caller's own limit is for a loop that hangs.
        final long seconds = Math.clamp(timeout.toSeconds(), 0, Integer.MAX_VALUE) + 2L;
        return runner.await(agent.feed(position, maxBytes, timeout), Duration.ofSeconds(seconds),
            () -> new Feed.Batch<>(List.of(), position));
    }

    /**
     * Returns a future of what this member has applied after a position. It completes on a pooled thread, exceptionally
     * where {@link #feed} throws.
     */
    public CompletableFuture<Feed<byte[]>> feedAsync(Feed.Position position, int maxBytes, Duration timeout) {
        return runner.cancellable(agent.feed(position, maxBytes, timeout));
    }

    private <T extends @Nullable Object> SubmitOutcome<T> awaitOutcome(Submission<T> submission) {
        final Submissions submissions = runner.parts().submissions();
        submissions.offer(submission);
        runner.wake();
        return submissions.await(submission);
    }

    /**
     * Waits until the leader's state shows every command committed before this call.
     *
     * @deprecated It fails at a follower, which its name hides. Pass {@link Reading#LEADER} to
     *             {@link #awaitReadable(Reading, Duration)} for the same behaviour.
     */
    @Deprecated
    public ReadOutcome awaitReadable(Duration timeout) {
        return awaitReadable(Reading.LEADER, timeout);
    }

    /**
     * Waits until this member's state is as new as {@code reading} says, so that the caller may read it on its own
     * thread. With {@link Reading#LEADER} or {@link Reading#ANYWHERE}, what it reads after {@link ReadOutcome.Readable}
     * is linearizable (ReadIndex, thesis §6.4).
     *
     * <p>Later commands go on being applied meanwhile, on another thread. So the caller must read what is safe to
     * share, and all that belongs together in one step, such as an immutable map in a volatile field. A member that
     * lags may be sent a snapshot at any time, so that value must come out of {@code restore} in one step as well. A
     * {@code HashMap}, or two fields one after the other, show half of a command: read those with {@link #read}.
     */
    public ReadOutcome awaitReadable(Reading reading, Duration timeout) {
        runner.refuseToWaitForItself("awaitReadable", "readableAsync");
        final Waiter.ForRead waiter = new Waiter.ForRead();
        return waiter.outcome(offerRead(reading, waiter), timeout);
    }

    /**
     * Returns a future that completes when the leader's state shows every command committed before this call.
     *
     * @deprecated It fails at a follower, which its name hides. Pass {@link Reading#LEADER} to
     *             {@link #readableAsync(Reading)} for the same behaviour.
     */
    @Deprecated
    public CompletableFuture<ReadOutcome> readableAsync() {
        return readableAsync(Reading.LEADER);
    }

    /**
     * Returns a future that completes when this member's state is as new as {@code reading} says. It completes as
     * {@link #proposeAsync} does; {@link #awaitReadable(Reading, Duration)} says what is safe to read.
     */
    public CompletableFuture<ReadOutcome> readableAsync(Reading reading) {
        final Promise.OfRead promise = new Promise.OfRead(runner.futures());
        return promise.future(offerRead(reading, promise));
    }

    /**
     * Tells a completion when the leader's state shows every command committed before this call.
     *
     * @deprecated It fails at a follower, which its name hides. Pass {@link Reading#LEADER} to
     *             {@link #offerRead(Reading, ReadCompletion)} for the same behaviour.
     */
    @Deprecated
    public int offerRead(ReadCompletion completion) {
        return offerRead(Reading.LEADER, completion);
    }

    /**
     * Tells a completion when this member's state is as new as {@code reading} says, without waiting or allocating.
     *
     * @return {@link #ACCEPTED}, {@link #OVERLOADED} or {@link #STOPPED}
     */
    public int offerRead(Reading reading, ReadCompletion completion) {
        final int code = agent.offerRead(reading, completion);
        runner.wake();
        return code;
    }

    /**
     * Returns an upper bound on the age of this member's state: every older commit is applied. Ask before you read: the
     * state can only have become newer since. It is kept up to date while callers read by {@link Reading}; empty before
     * that, and where no leader could be asked.
     */
    public Optional<Duration> age() {
        final long asOfNs = agent.currentAsOfNs();
        return asOfNs == Freshness.UNKNOWN ? Optional.empty()
            : Optional.of(Duration.ofNanos(Math.max(0, runner.nowNs() - asOfNs)));
    }

    /**
     * Runs a function of the leader's state between two commands.
     *
     * @deprecated It fails at a follower, which its name hides. Pass {@link Reading#LEADER} to
     *             {@link #look(Supplier, Reading, Duration)} for the same behaviour, or call {@link #read}, which works
     *             at any member.
     */
    @Deprecated
    public <T extends @Nullable Object> LookOutcome<T> look(Supplier<? extends T> function, Duration timeout) {
        return look(function, Reading.LEADER, timeout);
    }

    /**
     * Runs a function of the state, once that is as new as {@code reading} says, and returns the outcome. The function
     * runs between two commands, so it may read a state that no lock protects, such as a {@code HashMap}. It must
     * change nothing, and return nothing that a later command changes. Commands wait while it runs, heartbeats do not.
     *
     * <pre>{@code node.look(() -> counts.get(name), Reading.LEASE, Duration.ofSeconds(5))}</pre>
     *
     * <p>What the function throws is thrown here. A follower answers {@code LEADER} and {@code LEASE} with who leads.
     *
     * <p>Looks run in the order in which they become readable, and share the machine's time equally with commands while
     * both wait. A look is refused at once as {@link Outcome.Reason#OVERLOADED} if those before it, going by the latest
     * ones, would take more than half of {@code timeout}. After a timeout or an interrupt the function is not begun.
     */
    public <T extends @Nullable Object> LookOutcome<T> look(Supplier<? extends T> function, Reading reading,
                                                            Duration timeout) {
        runner.refuseToWaitForItself("look", "lookAsync");
        return runner.<LookOutcome<T>>await(agent.look(function, reading, timeout), timeout,
            LookOutcome.TimedOut::new);
    }

    /**
     * Runs a function of the leader's state between two commands, without waiting.
     *
     * @deprecated It fails at a follower, which its name hides. Pass {@link Reading#LEADER} to
     *             {@link #lookAsync(Supplier, Reading)} for the same behaviour.
     */
    @Deprecated
    public <T extends @Nullable Object> CompletableFuture<LookOutcome<T>> lookAsync(Supplier<? extends T> function) {
        return lookAsync(function, Reading.LEADER);
    }

    /**
     * Runs a function of the state, once that is as new as {@code reading} says, without waiting. The rules are those
     * of {@link #look(Supplier, Reading, Duration)}. The future completes on a pooled thread, exceptionally with what
     * the function threw. Once the caller has cancelled or completed it, as by {@code orTimeout}, the function is not
     * begun.
     */
    public <T extends @Nullable Object> CompletableFuture<LookOutcome<T>> lookAsync(Supplier<? extends T> function,
                                                                                    Reading reading) {
        return runner.cancellable(agent.look(function, reading));
    }

    /**
     * Runs a function of the state at any member, linearizably, and returns its result. It waits for an election, and
     * otherwise follows {@link #look(Supplier, Reading, Duration) look} with {@link Reading#ANYWHERE}: the function
     * runs between two commands, must change nothing, and must return nothing that a later command changes.
     *
     * @throws RaftException when there is no answer within {@code timeout}, or the member is overloaded, removed or
     *                       stopped; it names the cause
     */
    public <T extends @Nullable Object> T read(Supplier<? extends T> function, Duration timeout) {
        return RetriedRead.<T>of(left -> look(function, Reading.ANYWHERE, left), this::status, timeout);
    }

    /**
     * Writes the present state to a snapshot in the background; the log that it covers may then be deleted.
     *
     * @return completes with the index of the last entry that the newest snapshot covers, or exceptionally with a
     *         {@link RaftException} that says why none was taken; on a pooled thread, so what is chained to it may
     *         block
     */
    public CompletableFuture<Long> takeSnapshot() {
        return runner.promise(agent.takeSnapshot());
    }

    /**
     * Opens this member's newest snapshot, if it has one. Waits for the disk; the caller closes it.
     *
     * @throws RaftException when it cannot be read
     * @hidden
     */
    public Optional<OpenSnapshot> openSnapshot() {
        return agent.openSnapshot();
    }

    /**
     * Changes the members of the group, and waits until that is complete. Voters change by way of a joint phase, in
     * which a majority of the old ones and one of the new must agree, so the group goes on serving; newcomers are sent
     * the log before they vote. Any member may be asked: a follower passes the change to its leader, which carries it
     * out once at most.
     *
     * @return {@link ChangeOutcome.Unknown} after {@code timeout}: the change goes on, and may be asked for again
     */
    public ChangeOutcome change(Change change, Duration timeout) {
        runner.refuseToWaitForItself("change", "changeAsync");
        return runner.await(agent.change(change), timeout, () -> new ChangeOutcome.Unknown(Waiter.whyUnanswered()));
    }

    /**
     * Changes the members of the group without waiting. The rules are those of {@link #change}, and it completes as
     * {@link #proposeAsync} does.
     */
    public CompletableFuture<ChangeOutcome> changeAsync(Change change) {
        return runner.promise(agent.change(change));
    }

    /**
     * Changes the members for a remote sender, whose request may come late or twice. The change begins only at the
     * leader and while its fence holds; after that it ends as {@link ChangeFence#PASSED}. A repetition of a change that
     * is under way or done gets its outcome.
     *
     * @hidden
     */
    public CompletableFuture<ChangeOutcome> changeAsync(Change change, ChangeFence fence) {
        return runner.promise(agent.change(change, fence));
    }

    /**
     * Sets the read lease for a remote sender; see {@link #changeAsync(Change, ChangeFence)}.
     *
     * @hidden
     */
    public CompletableFuture<ChangeOutcome> setLeaseAsync(Duration length, ChangeFence fence) {
        return runner.promise(agent.setLease(length, fence));
    }

    /**
     * Sets the priorities for a remote sender; see {@link #changeAsync(Change, ChangeFence)}.
     *
     * @hidden
     */
    public CompletableFuture<ChangeOutcome> setPrioritiesAsync(Map<Integer, Integer> priorities, ChangeFence fence) {
        return runner.promise(agent.setPriorities(priorities, fence));
    }

    /**
     * Returns the fence for the next change, if this node leads. Waits for the loop as {@link #status} does.
     *
     * @hidden
     */
    public Optional<ChangeFence> changeFence() {
        return runner.parts().changes.fence(status());
    }

    /**
     * Gives the group a read lease, so that its leader answers {@link Reading#LEASE} without a round trip. The length
     * is stored with the members; any member may be asked, as for {@link #change}. Other readings and commands never
     * rely on it. A group of an older version needs an {@linkplain Change#upgrade upgrade} first.
     *
     * @param length whole milliseconds, up to the election timeout; zero ends the lease. Nine tenths of it should
     *               exceed a heartbeat interval and a round trip, or some reads take a round
     * @throws IllegalArgumentException when {@code length} is negative or no whole number of milliseconds
     */
    public ChangeOutcome setLease(Duration length, Duration timeout) {
        runner.refuseToWaitForItself("setLease", "another thread");
        return runner.await(agent.setLease(length), timeout, () -> new ChangeOutcome.Unknown(Waiter.whyUnanswered()));
    }

    /**
     * Sets the priorities that say which members should lead. A leader hands over to the voter of the highest priority
     * above its own, once that one has been ready for ten election timeouts. Elections ignore priorities. They are
     * stored with the members; any member may be asked, as for {@link #change}. A group of an older version needs
     * an {@linkplain Change#upgrade upgrade} first.
     *
     * @param priorities 0 to 255, by member id; members that are left out, and those that join later, have 0
     * @throws IllegalArgumentException when an id or a priority is out of range
     */
    public ChangeOutcome setPriorities(Map<Integer, Integer> priorities, Duration timeout) {
        runner.refuseToWaitForItself("setPriorities", "another thread");
        return runner.await(agent.setPriorities(priorities), timeout,
            () -> new ChangeOutcome.Unknown(Waiter.whyUnanswered()));
    }

    /**
     * Transfers leadership without the pause of an election; callers wait for about a heartbeat. Commands that reach
     * this node in the last moments are refused as by a follower.
     *
     * @param to the next leader; empty for the one that has most of the log
     * @return why it did not happen, as one line; empty when another one leads
     */
    public Optional<String> handOver(OptionalInt to, Duration timeout) {
        runner.refuseToWaitForItself("handOver", "another thread");
        return runner.await(agent.handOver(to.orElse(Outcome.Rejected.NO_LEADER)), timeout, () -> HandOvers.PENDING);
    }

    /**
     * Stops one member of a group that serves on. It rejects new commands as {@code STOPPED}, waits for the outcomes of
     * those under way, hands leadership over if it leads, and then does as {@link #close}. Reads are answered until
     * then. When the time is over, the thread is interrupted or no other member can lead, it stops all the same.
     *
     * @param timeout how long the waiting and the hand-over may take together
     */
    public void stop(Duration timeout) {
        runner.withdraw(timeout);
        close();
    }

    /**
     * Notes that the whole group is about to be closed, so that this member logs its silent peers without a warning.
     *
     * @hidden
     */
    public void expectClose() {
        runner.expectClose();
    }

    /**
     * Restarts the figures of {@link RaftStatus#stages}, within a heartbeat interval: they then describe the load that
     * begins now.
     *
     * @hidden
     */
    public void restartStages() {
        agent.restartStages();
    }

    /**
     * Adds a listener for this member's events. It first receives the newest events about role, leader, members and
     * disk, so it learns the present state whenever it is added. {@link #close} gives the listeners a second for their
     * last events.
     */
    public void addListener(RaftListener listener) {
        runner.listeners().add(listener);
    }

    /** Removes a listener for events. It may still receive the one event that is being delivered. */
    public void removeListener(RaftListener listener) {
        runner.listeners().remove(listener);
    }

    /** Adds a listener for this member's leadership. It is called at once if the member is a ready leader now. */
    public void addLeaderListener(LeaderListener listener) {
        runner.leaderListeners().add(listener);
    }

    /** Removes a listener for leadership. It may still receive the one call that is being made. */
    public void removeLeaderListener(LeaderListener listener) {
        runner.leaderListeners().remove(listener);
    }

    /**
     * Returns who leads and at which level, at the cost of one volatile read. A change shows here before any outcome or
     * event that follows from it. The level never falls while the node runs; after a start it is that of the newest
     * snapshot, until the node learns what is committed.
     */
    public Leadership leadership() {
        return agent.leadership();
    }

    /**
     * Waits until this member knows that a level is committed, or that the group stays below it. Completes as
     * {@link #proposeAsync} does.
     *
     * @param awaitsFounders whether a group at level 1 gets all of {@code timeout} to rise. Otherwise it gets ten
     *                       election timeouts with a leader, counted once for all such calls
     * @return empty at the level; {@code NOT_UPGRADED} below it; {@code NO_LEADER} if the answer is still open after
     *         {@code timeout}, or the member is removed; or {@code STOPPED}
     * @hidden
     */
    public CompletableFuture<Optional<SubmitOutcome.Reason>> awaitLevelAsync(int level, Duration timeout,
                                                                             boolean awaitsFounders) {
        return runner.cancellable(
            runner.parts().levels.ask(level, TimeUnit.NANOSECONDS.convert(timeout), awaitsFounders));
    }

    /**
     * Returns false if the group is known to stay at level 1 until an upgrade. It serves a leader whose clients wait
     * for the level themselves, so it waits only for the loop, and for one election timeout at most.
     *
     * @hidden
     */
    public boolean mayRise() {
        return runner.await(runner.parts().levels.askWhetherRising(), config().electionTimeout(), () -> true);
    }

    /**
     * Names the founders that a new hosted group lacks, and the way out. It returns at once.
     *
     * @hidden
     */
    public Optional<String> foundingTrouble() {
        return runner.parts().levels.foundingTrouble();
    }

    /** Returns the settings that this node was started with. */
    public RaftConfig config() {
        return agent.config();
    }

    /** Returns the group's name and this member's id, such as {@code orders-0}, as threads and log lines show them. */
    public String name() {
        return runner.name();
    }

    /**
     * Returns the group's name if this member runs on a host.
     *
     * @hidden
     */
    public Optional<String> hostedGroup() {
        return runner.hostedGroup();
    }

    /**
     * Returns what this member's host knows of its group.
     *
     * @hidden
     */
    public GroupFate fate() {
        return runner.fate();
    }

    /**
     * Returns the node's present status, or its last one if it has stopped or stays silent for a second. Under
     * durability in memory the call ends a pause between forces, so that the durable index soon catches up.
     */
    public RaftStatus status() {
        return runner.status();
    }

    /**
     * Returns how long ago this member last led or heard its leader, without waiting for the loop. It exceeds a
     * heartbeat interval while a follower is cut off, and while the loop of any member stands still.
     *
     * @hidden
     */
    public Duration leaderSilence() {
        return Duration.ofNanos(runner.leaderSilenceNs());
    }

    /**
     * Returns what the members advertise, as far as this one has heard, without waiting for the loop. Any thread.
     *
     * @hidden
     */
    public List<String> advertised() {
        return agent.advertised();
    }

    /** Returns what the node has counted and timed since its start. Waits for the loop as {@link #status} does. */
    public RaftMetrics metrics() {
        return runner.metrics();
    }

    /**
     * Returns a future that completes when the node has ended: empty after {@link #close}, with the reason after it
     * stopped by itself. A service that cannot go on without its node ends here as well, so that its supervisor
     * restarts it. Completes as {@link #proposeAsync} does.
     */
    public CompletableFuture<Optional<String>> ended() {
        return runner.ended();
    }

    /**
     * Stops the node, answers everything under way as {@code STOPPED}, and closes storage and transport, also while the
     * state machine is in a slow call. That call is waited for last, so that nothing of the node runs once this has
     * returned; a line in the log says so. A call, or a completion, that has not returned after ten seconds is
     * interrupted, and after ten more this returns without it. Called from the state machine or from a completion, it
     * returns at once; in a shutdown hook it does not wait for the thread that called {@link System#exit}. Another
     * group of the same host waits up to ten seconds, until the files are closed and the name is free.
     */
    @Override
    public void close() {
        close(NodeRunner.CLOSE_TIMEOUT_NS);
    }

    /** Closes with a shorter timeout, for tests. */
    void close(long timeoutNs) {
        runner.close(timeoutNs);
    }
}
