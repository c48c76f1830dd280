package io.balsa.client.internal.caller;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import io.balsa.aeron.Endpoint;
import io.balsa.client.ClientException.Kind;
import io.balsa.client.internal.message.KeepAlive;
import io.balsa.client.internal.message.MalformedException;
import io.balsa.client.internal.message.MessageReader;
import io.balsa.client.internal.message.PortAnswer;
import io.balsa.client.internal.message.PortOperation;
import io.balsa.client.internal.message.PortRequest;
import io.balsa.client.internal.message.Result;
import io.balsa.client.internal.message.StreamMessages;
import io.balsa.client.internal.message.StreamMessages.Reply;
import io.balsa.client.internal.message.Ticket;
import io.balsa.client.shared.Failover;
import io.balsa.raft.Reading;
import org.jspecify.annotations.Nullable;

/**
 * Sends a client's requests to one member after another until one is answered. It pins the cluster id of the first
 * member that knows a leader or shows state, and keeps the highest index. It has no thread: its owner calls it from one
 * thread at a time, and its futures complete within those calls, never exceptionally.
 *
 * <p>A request is repeated after each election timeout of silence, so operations must tolerate duplicates. A port that
 * vouches for the request in a {@link KeepAlive} is not silent. At ports that answer other requests, the waits double.
 * A port gets no copy while an earlier one or its answer is in transit, or copies would fill a slow path for good.
 * Queries wait in a {@link QueryWindow} first.
 */
public final class Requester {
    /** Batches go beyond this: a stream has few, and a refusal would end it. */
    static final int MAX_CALLS = 1 << 16;
    /** The same bound for the bytes of the requests. */
    static final int MAX_BYTES = 64 << 20;
    /** So many attempts of one request may still be answered, and beyond them those that are in transit. */
    private static final int OPEN_ATTEMPTS = 32;
    /** A transfer prolongs one attempt by so many election timeouts at most. */
    private static final int MAX_WAITS = 100;
    /** A longer request may be late because the path is narrow. */
    private static final int SHORT_BYTES = 256 << 10;
    /** A port of the wrong group proves little, so the others get this many further turns, of up to three timeouts. */
    private static final int SILENCES_BESIDE_STRANGERS = 30;
    /** A refusal for overload adds up to a quarter of an election timeout to the pause, which doubles so often. */
    private static final int MAX_DOUBLINGS = 3;
    /** A batch has no timeout, and goes to one more member after so many election timeouts. */
    private static final int TIMEOUTS_OF_A_BATCH = 20;
    /** A call that waits for the end of a transfer checks it this many times in an election timeout. */
    private static final int CHECKS_IN_TIMEOUT = 16;

    private final KnownPorts ports;
    private final String group;
    private final Wire wire;
    private final Timers timers;
    private final RandomGenerator random;
    private final long clientId;
    private final KeepAliveSender keepAlives;
    private final CloseWatch closeWatch;
    private final Set<Call> calls = new LinkedHashSet<>();
    /** One for each kind of reading and the last for commands, since a group may serve only some of them. */
    private final List<QueryWindow> windows;
    private long heldBytes;
    // These tell a waiting query why it has had no turn.
    private long servedQueryNs = -1;
    private @Nullable Response queryRefusal;
    private long queryRefusalNs = -1;
    private OptionalLong clusterId = OptionalLong.empty();
    private long seenIndex;
    private long lastNumber;
    private @Nullable String ended;

    /**
     * Begins with at least one address, and sends nothing yet.
     *
     * @param random draws the client's id and its pauses, so each client needs a seed of its own
     */
    public Requester(List<Endpoint> addresses, String group, Wire wire, Timers timers, RandomGenerator random) {
        ports = new KnownPorts(new PortAddresses(addresses, wire::addressesOf));
        this.group = group;
        this.wire = wire;
        this.timers = timers;
        this.random = random;
        clientId = random.nextLong() | 1;
        keepAlives = new KeepAliveSender(ports, timers, wire::isTransferring,
            (port, body, then) -> sendOnce(port, KeepAlive.OPERATION, body, then));
        closeWatch = new CloseWatch(timers,
            (port, then) -> sendOnce(port, PortOperation.CLOSE_WATCH, new byte[0], then)::giveUp, this::onClosing);
        windows = Stream.generate(() -> new QueryWindow(timers, ports::electionTimeoutNs)).limit(5).toList();
    }

    /** Asks any member, the leader first. Cancelling the future ends the request. */
    public CompletableFuture<Response> ask(PortOperation operation, byte[] body, long timeoutNs) {
        return begin(new Call(operation, body, Optional.empty(), timeoutNs));
    }

    /** Asks a query as {@link #ask} does, once its window has room. */
    CompletableFuture<Response> query(byte[] body, Reading reading, long timeoutNs) {
        return beginIn(windows.get(reading.equals(Reading.STALE) ? 3 : 1 + Long.signum(reading.maxAgeNs())),
            new Call(PortOperation.QUERY, body, Optional.empty(), timeoutNs));
    }

    /** Does the same for a command under its caller's id, which no stream holds back. */
    CompletableFuture<Response> submitOnce(byte[] body, long timeoutNs) {
        return beginIn(windows.getLast(), new Call(PortOperation.SUBMIT_ONCE, body, Optional.empty(), timeoutNs));
    }

    private CompletableFuture<Response> beginIn(QueryWindow window, Call call) {
        call.seat = window.new Place(call, call.body.length, call.startNs, call.timeoutNs);
        return begin(call);
    }

    /** Asks this member alone. Each copy reaches the handler: a job outlives its requests, and joins them itself. */
    public CompletableFuture<Response> askOnly(Endpoint member, PortOperation operation, byte[] body, long timeoutNs) {
        return begin(new Call(operation, body, Optional.of(member), timeoutNs));
    }

    /** Asks as {@link #askOnly} does, and reports the cluster id of each answer, even if another one is pinned. */
    public CompletableFuture<Response> identify(Endpoint member, PortOperation operation, byte[] body, long timeoutNs,
                                                LongConsumer onClusterId) {
        final Call call = new Call(operation, body, Optional.of(member), timeoutNs);
        call.onClusterId = onClusterId;
        return begin(call);
    }

    String group() {
        return group;
    }

    /** Returns the id that is pinned; empty until a member has known a leader or shown state. */
    public OptionalLong clusterId() {
        return clusterId;
    }

    /** Returns the ports that the client was given, and those that answers have named. */
    public List<Endpoint> ports() {
        return List.copyOf(ports.all());
    }

    /** Returns why no request is sent any more; empty before {@link #end}. */
    public Optional<String> ended() {
        return Optional.ofNullable(ended);
    }

    /** Ends all requests, and those that follow, for this reason. */
    public void end(String why) {
        if (ended == null) {
            ended = why;
            windows.forEach(QueryWindow::clear);
            List.copyOf(calls).forEach(call -> call.finish(call.asked, Result.elsewhere(why), Kind.CLOSED));
            keepAlives.end();
            closeWatch.end();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the action only tidies up
    private CompletableFuture<Response> begin(Call call) {
        if (ended != null) {
            call.finish(call.asked, Result.elsewhere(ended), Kind.CLOSED);
        } else if (call.body.length > Result.MAX_BODY) {
            call.finish(call.asked, Result.refused("a request of " + call.body.length + " bytes is too long: at most "
                + Result.MAX_BODY + " reach a port of group " + group));
        } else if (calls.size() >= MAX_CALLS && !call.operation.equals(PortOperation.SUBMIT)) {
            call.finish(call.asked, Result.refused(MAX_CALLS + " requests of this client are under way for group "
                + group + "; wait for their answers"), Kind.OVERLOADED);
        } else if (heldBytes + call.countedBytes() > MAX_BYTES) {
            call.finish(call.asked, Result.refused("requests of " + (MAX_BYTES >> 20) + " MiB of this client are under"
                + " way for group " + group + "; wait for their answers"), Kind.OVERLOADED);
        } else {
            calls.add(call);
            heldBytes += call.countedBytes();
            call.response.whenComplete((response, cancelled) -> call.release());
            if (call.seat == null) {
                call.start();
            } else if (call.seat.enter()) {
                call.timer.setAfter(call.timeoutNs);
            }
        }
        return call.response;
    }

    /** Turns whatever comes from outside the client's group into a refusal. */
    private PortAnswer read(byte[] bytes, LongConsumer onClusterId) {
        final PortAnswer answer;
        try {
            answer = PortAnswer.decode(bytes);
            MessageReader.require(answer.namesGroup() || answer.result().status() != Result.Status.DONE, "group");
        } catch (MalformedException e) {
            return PortAnswer.anonymous(Result.notHere(String.valueOf(e.getMessage())));
        }
        if (!answer.namesGroup()) {
            return answer;
        }
        onClusterId.accept(answer.clusterId());
        // An empty member without a leader may have been started with the wrong id.
        if (clusterId.isEmpty() && (answer.role() != PortAnswer.Role.LEADERLESS || answer.result().index() > 0)) {
            clusterId = OptionalLong.of(answer.clusterId());
        }
        // The request may have left before the id was pinned, so the port's own check is too little.
        if (answer.clusterId() != clusterId.orElse(answer.clusterId())) {
            return PortAnswer.anonymous(Result.ofOtherCluster(group, answer.clusterId(), clusterId.getAsLong()));
        }
        ports.learnTimeout(answer);
        return answer;
    }

    /** Sends on all requests that wait for this port: it may close before they arrive. */
    private void onClosing(Endpoint port) {
        final Optional<Endpoint> next = ports.onClosing(port, timers.nowNs());
        calls.forEach(call -> call.leave(port, next));
    }

    private Wire.Attempt sendOnce(Endpoint port, int operation, byte[] body, Consumer<Result> onResult) {
        final Ticket ticket = new Ticket(clientId, ++lastNumber, Long.MAX_VALUE);
        return wire.send(port, new PortRequest(operation, group, clusterId, seenIndex, body, ticket).encode(),
            bytes -> onResult.accept(read(bytes, id -> {}).result()));
    }

    /** One copy of a request, and the newest turn of the failover that it stands for. */
    private static final class Sent {
        private Failover.Attempt<Endpoint> turn;
        private Wire.Attempt attempt = () -> {};

        Sent(Failover.Attempt<Endpoint> turn) {
            this.turn = turn;
        }
    }

    /** One request, until it has a result. */
    private final class Call implements QueryWindow.Query {
        private final CompletableFuture<Response> response = new CompletableFuture<>();
        private final PortOperation operation;
        private final byte[] body;
        private final Optional<Endpoint> only;
        private final long number = ++lastNumber;
        private final long startNs = timers.nowNs();
        private final long timeoutNs;
        private final Queue<Sent> attempts = new ArrayDeque<>(2);
        /** One for each port that owes an answer. */
        private final List<KeepAliveSender.Wait> owed = new ArrayList<>(1);
        private final Set<Endpoint> unable = new HashSet<>();
        private final Timers.Timer timer = timers.newTimer(this::onDue);
        private Failover<Endpoint> failover;
        /** Null for a request without a window. */
        private QueryWindow.@Nullable Place seat;
        private boolean hasStarted;
        private long waitedNs;
        private Endpoint asked;
        private long askedNs;
        private int waits;
        private int overloads;
        /** The copies that were given to the wire, less those that a port has provably refused. */
        private int unrefused;
        private LongConsumer onClusterId = id -> {};
        private long pausedUntilNs;
        /** The attempts since the last answer of any port. */
        private int unanswered;
        /** How often a port was silent and then another unable, since a member last said that it may serve later. */
        private int silences;
        private @Nullable Response lastRefusal;
        /** The answer with the most replies so far, while the call waits for a better one. It then sends no copies. */
        private @Nullable Response best;
        private long firstAnswerNs;

        Call(PortOperation operation, byte[] body, Optional<Endpoint> only, long timeoutNs) {
            this.operation = operation;
            this.body = body;
            this.only = only;
            this.timeoutNs = Math.max(0, timeoutNs);
            asked = only.orElse(ports.preferred());
            failover = new Failover<>(this::candidates, asked, ports.electionTimeoutNs(), startNs);
        }

        /** A stream bounds its own bytes. */
        private int countedBytes() {
            return operation.equals(PortOperation.SUBMIT) || operation.closesSession() ? 0 : body.length;
        }

        @Override
        public void start() {
            final long nowNs = timers.nowNs();
            hasStarted = true;
            waitedNs = nowNs - startNs;
            if (seat != null) { // the client may have learned more while it waited
                asked = ports.preferred();
                failover = new Failover<>(this::candidates, asked, ports.electionTimeoutNs(), nowNs);
            }
            attempt(nowNs);
        }

        /** Refuses a query that has had no turn. Where the group serves none, the query ends by its timeout. */
        @Override
        public void shed() {
            if (servedQueryNs >= startNs) {
                unserved(asked, Kind.OVERLOADED, within(), " has yet to answer earlier calls of this client:"
                    + " it is overloaded, or the path is narrow; ask less often, or allow more time");
            } else if (queryRefusalNs >= startNs) {
                lastRefusal = queryRefusal;
            }
        }

        private void onTimeout(long nowNs) {
            if (!hasStarted) {
                shed();
            } else if (seat != null) {
                seat.onTimedOut(nowNs);
            }
            if (!response.isDone()) {
                giveUp();
            }
        }

        private String within() {
            return " within " + timeoutNs / 1_000_000 + " ms";
        }

        private List<Endpoint> candidates() {
            return only.isPresent() ? List.of(asked) : ports.rotation(asked, timers.nowNs());
        }

        private void onDue() {
            final long nowNs = timers.nowNs();
            if (best != null) {
                finishOrHold(best, nowNs);
                return;
            }
            if (nowNs - startNs >= timeoutNs) {
                onTimeout(nowNs);
                return;
            }
            // A batch waits for other traffic only while that holds up its keep-alives, see trustedNs.
            final boolean mayBeLong = body.length > SHORT_BYTES || !operation.equals(PortOperation.SUBMIT);
            if (mayBeLong && wire.isTransferring(asked) && !isHeldWithoutLeader(nowNs) && ++waits <= MAX_WAITS) {
                failover.prolong(ports.electionTimeoutNs(), nowNs);
            }
            attempt(nowNs);
        }

        /** Returns whether no transfer explains the silence of {@code asked}, which says that it lacks a leader. */
        private boolean isHeldWithoutLeader(long nowNs) {
            return inTransitTo(asked) == null && owed.stream()
                .anyMatch(wait -> wait.port().equals(asked) && wait.lacksLeader() && !wait.awaitsKeepAlive(nowNs));
        }

        private void attempt(long nowNs) {
            final long heldNs = Math.max(pausedUntilNs - nowNs, trustedNs(nowNs));
            if (heldNs <= 0) {
                failover.poll(nowNs).ifPresent(attempt -> send(attempt, nowNs));
            }
            timer.setAfter(Math.min(Math.max(heldNs, failover.dueNs() - nowNs), leftNs(nowNs)));
        }

        /**
         * Returns how much longer the ports' word holds the next attempt back. A port vouches also while its state
         * machine hangs, so one more member is asked when three quarters of the caller's time are over.
         */
        private long trustedNs(long nowNs) {
            long vouchedNs = usualSilenceLeftNs(nowNs);
            final long servedNs = servedQueryNs + QueryWindow.MAX_SILENT_TIMEOUTS * ports.electionTimeoutNs() - nowNs;
            if (vouchedNs > 0 && servedNs > 0 && servedQueryNs >= 0) { // the path is full, and the group lives
                return Math.min(vouchedNs, servedNs);
            }
            for (int place = 0; place < owed.size(); place++) {
                vouchedNs = Math.max(vouchedNs, owed.get(place).vouchedNs(nowNs));
                vouchedNs = Math.max(vouchedNs, owed.get(place).queuedNs(nowNs));
                // A keep-alive queues behind long answers too, and another member may have dropped the replies.
                if (operation.equals(PortOperation.SUBMIT) && owed.get(place).awaitsKeepAlive(nowNs)
                    && mayBeQueued(owed.get(place))) {
                    vouchedNs = Math.max(vouchedNs, ports.electionTimeoutNs() / CHECKS_IN_TIMEOUT);
                }
            }
            final long limitNs = operation.equals(PortOperation.SUBMIT)
                ? TIMEOUTS_OF_A_BATCH * ports.electionTimeoutNs() : timeoutNs - (timeoutNs - waitedNs) / 4;
            return askedNs - startNs < limitNs ? Math.min(vouchedNs, limitNs - (nowNs - startNs)) : vouchedNs;
        }

        /** A full window excuses the silence of one port, until another serves in its place. */
        private long usualSilenceLeftNs(long nowNs) {
            final boolean isReplaced = servedQueryNs > askedNs && !asked.equals(ports.preferred());
            return seat == null || unanswered != 1 || owed.isEmpty() || isReplaced ? 0
                : askedNs + seat.usualSilenceNs() - nowNs;
        }

        private long leftNs(long nowNs) {
            return timeoutNs - (nowNs - startNs);
        }

        private void send(Failover.Attempt<Endpoint> attempt, long nowNs) {
            if (attempt.number() > 1 && only.isEmpty()) {
                // Only a recent answer speaks for the port, or the whole next window would go there again.
                ports.onLeft(asked, Math.max(askedNs, nowNs - ports.electionTimeoutNs()), attempt.member(), nowNs);
            }
            asked = attempt.member();
            askedNs = nowNs;
            waits = 0;
            unanswered++;
            if (unanswered > 1 && ports.isAwake(asked, nowNs)) { // it is behind, and copies would add to its work
                failover.prolong(ports.electionTimeoutNs() << Math.min(unanswered - 1, MAX_DOUBLINGS), nowNs);
            }
            final Sent earlier = inTransitTo(asked);
            if (earlier != null) { // it stands for this copy, so it counts as the newest
                earlier.turn = attempt;
                attempts.remove(earlier);
                attempts.add(earlier);
                return;
            }
            for (int place = 0; place < owed.size(); place++) {
                if (owed.get(place).port().equals(asked)) {
                    if (owed.get(place).wouldRunCopy(nowNs)) {
                        return;
                    }
                    owed.remove(place);
                    break;
                }
            }
            if (attempts.size() >= OPEN_ATTEMPTS) {
                giveUpOldestAttempt();
            }
            if (only.isPresent()) {
                transmit(attempt, Ticket.NONE, null);
                return;
            }
            final KeepAliveSender.Wait wait = keepAlives.add(asked, number, quietNs(), () -> timer.setAfter(0), nowNs);
            owed.add(wait);
            transmit(attempt, new Ticket(clientId, number, leftNs(nowNs)), wait);
        }

        private @Nullable Sent inTransitTo(Endpoint port) {
            for (final Sent sent : attempts) {
                if (sent.turn.member().equals(port) && sent.attempt.isInTransit()) {
                    return sent;
                }
            }
            return null;
        }

        private void giveUpOldestAttempt() {
            for (final Iterator<Sent> each = attempts.iterator(); each.hasNext();) {
                final Wire.Attempt attempt = each.next().attempt;
                if (!attempt.isInTransit()) {
                    each.remove();
                    attempt.giveUp();
                    return;
                }
            }
        }

        private void transmit(Failover.Attempt<Endpoint> turn, Ticket ticket, KeepAliveSender.@Nullable Wait wait) {
            final PortRequest request =
                new PortRequest(operation.number(), group, clusterId, seenIndex, body, ticket, ports.lastList());
            final Sent sent = new Sent(turn);
            unrefused++;
            sent.attempt = wire.send(asked, request.encode(), answer -> {
                if (wait != null) {
                    wait.onAnswered();
                    owed.remove(wait);
                }
                onAnswer(sent.turn, answer);
                if (wait != null && response.state() == Future.State.SUCCESS && response.resultNow().isDone()) {
                    wait.onServed(timers.nowNs());
                }
            });
            attempts.add(sent);
        }

        /** A port keeps a request for the feed for half an election timeout, while there are no entries. */
        private long quietNs() {
            return Math.max(ports.electionTimeoutNs() / 8 * (operation.equals(PortOperation.FEED) ? 5 : 1),
                seat == null ? 0 : seat.usualSilenceNs() - ports.electionTimeoutNs());
        }

        private void onAnswer(Failover.Attempt<Endpoint> attempt, byte[] bytes) {
            if (response.isDone()) {
                return;
            }
            final long nowNs = timers.nowNs();
            final Endpoint member = attempt.member();
            final PortAnswer answer = read(bytes, onClusterId);
            ports.onHeard(member, nowNs);
            final Optional<Endpoint> leader =
                answer.namesGroup() ? ports.onMember(member, answer, nowNs) : Optional.empty();
            final Result result = answer.result();
            if (result.status() != Result.Status.DONE && PortAnswer.provesNoEffect(bytes)) {
                unrefused--;
            }
            closeWatch.onAnswer(member, answer, nowNs);
            silences += unanswered > 1 ? 1 : 0;
            unanswered = 0;
            if (best == null) {
                tellWindow(member, result, nowNs);
            } else if (result.status() != Result.Status.DONE) {
                return;
            }
            switch (result.status()) {
                case DONE -> {
                    seenIndex = Math.max(seenIndex, result.index());
                    onDone(new Response(member, result), nowNs);
                }
                case REFUSED -> finish(member,
                    Result.refused(member + " refuses for group " + group + ": " + result.why()), result.kind());
                case NOT_HERE, GONE -> {
                    unable.add(member);
                    if (lastRefusal == null || lastRefusal.result().status() != Result.Status.GONE) {
                        lastRefusal = new Response(member, result);
                    }
                    if (only.isPresent() || noneIsLeft(result.status())) {
                        onLastWord(nowNs);
                        giveUp();
                    } else {
                        goOn(attempt, Optional.empty(), nowNs);
                    }
                }
                case ELSEWHERE -> {
                    unable.remove(member);
                    silences = 0;
                    if (lastRefusal == null || lastRefusal.member().equals(member)
                        || (unable.isEmpty() && !lastRefusal.result().isOverloaded())) {
                        lastRefusal = new Response(member, result);
                    }
                    if (result.isOverloaded() && pause(nowNs) >= leftNs(nowNs) && owed.isEmpty()) {
                        giveUp();
                    } else {
                        final Optional<Endpoint> hint = result.isClosing() ? ports.onClosing(member, nowNs) : leader;
                        goOn(attempt, only.isPresent() ? Optional.empty() : hint, nowNs);
                    }
                }
            }
        }

        /** Makes {@code done} the {@code best} answer unless that has more replies, and ends the call if it may. */
        private void onDone(Response done, long nowNs) {
            if (best == null) {
                firstAnswerNs = nowNs;
                best = done;
            } else if (keptReplies(done) >= keptReplies(best)) {
                best = done;
            }
            finishOrHold(best, nowNs);
        }

        /**
         * Ends the call with {@code done}, or sets the timer to try again if that {@link #wouldLoseReplies}. The wait
         * lasts {@code TIMEOUTS_OF_A_BATCH} election timeouts at most, and ends with the caller's time.
         */
        private void finishOrHold(Response done, long nowNs) {
            if (operation.carriesCommands() && leftNs(nowNs) > 0
                && nowNs - firstAnswerNs < TIMEOUTS_OF_A_BATCH * ports.electionTimeoutNs()
                && wouldLoseReplies(done, nowNs)) {
                timer.setAfter(Math.min(ports.electionTimeoutNs() / CHECKS_IN_TIMEOUT, leftNs(nowNs)));
            } else {
                finish(done.member(), done.result());
            }
        }

        /**
         * Returns whether ending with {@code done} would give up replies that a port may have queued: those that
         * {@code done} lacks, or those of earlier batches, which a stream cancels after an empty answer. A lost
         * reply is final, so for that each port that owes an answer gets an election timeout to begin its transfer.
         */
        private boolean wouldLoseReplies(Response done, long nowNs) {
            if (!owed.isEmpty() && replyKinds(done).anyMatch(Reply.Kind.LOST::equals)) {
                return nowNs - firstAnswerNs < ports.electionTimeoutNs()
                    || owed.stream().anyMatch(wait -> wire.isTransferring(wait.port()));
            }
            if (mayBeQueued()) {
                return keptReplies(done) < StreamMessages.countCommands(body);
            }
            return operation.equals(PortOperation.SUBMIT)
                && done.result().body().length == StreamMessages.REPLIES_HEADER
                && calls.stream().takeWhile(call -> call.number < number)
                    .anyMatch(call -> call.operation.equals(PortOperation.SUBMIT) && call.mayBeQueued());
        }

        /** Returns whether a port with a leader owes an answer, which may be queued behind a long message. */
        private boolean mayBeQueued() {
            return !owed.isEmpty() && owed.stream().anyMatch(this::mayBeQueued);
        }

        private boolean mayBeQueued(KeepAliveSender.Wait wait) {
            return !wait.lacksLeader() && wire.isTransferring(wait.port());
        }

        private static long keptReplies(Response done) {
            return replyKinds(done).filter(kind -> kind != Reply.Kind.LOST).count();
        }

        /** Returns the kind of each reply in an answer to commands, or none if the answer is malformed. */
        private static Stream<Reply.Kind> replyKinds(Response done) {
            try {
                return StreamMessages.readReplies(done.result().body()).applied().stream().map(Reply::kind);
            } catch (MalformedException unreadable) { // the caller reports it
                return Stream.empty();
            }
        }

        /** Takes a port's close as its refusal of each copy there. */
        private void leave(Endpoint port, Optional<Endpoint> next) {
            for (final Sent sent : attempts) {
                if (only.isEmpty() && sent.turn.member().equals(port)) {
                    owed.stream().filter(wait -> wait.port().equals(port)).forEach(KeepAliveSender.Wait::onAnswered);
                    owed.removeIf(wait -> wait.port().equals(port));
                    failover.onRefused(sent.turn, next, timers.nowNs());
                    timer.setAfter(0);
                }
            }
        }

        private void tellWindow(Endpoint member, Result result, long nowNs) {
            if (seat == null) {
                return;
            }
            if (result.status() == Result.Status.DONE || result.status() == Result.Status.REFUSED) {
                onLastWord(nowNs);
            } else if (result.isOverloaded()) {
                seat.onOverloaded();
                servedQueryNs = nowNs;
            } else if (result.status() == Result.Status.ELSEWHERE) {
                queryRefusal = new Response(member, result);
                queryRefusalNs = nowNs;
            }
        }

        /** A final refusal opens the window as an answer does, or the calls behind it would never learn the reason. */
        private void onLastWord(long nowNs) {
            if (seat != null) {
                seat.onAnswered(nowNs);
                servedQueryNs = nowNs;
            }
        }

        /** Holds the next attempt back, and returns for how long. Chance keeps the refused callers apart. */
        private long pause(long nowNs) {
            final long longestNs = (ports.electionTimeoutNs() / 4) << overloads;
            overloads = Math.min(overloads + 1, MAX_DOUBLINGS);
            final long pauseNs = Failover.PAUSE_NS + random.nextLong(longestNs / 2, longestNs + 1);
            pausedUntilNs = nowNs + pauseNs;
            return pauseNs;
        }

        /** Counts turns instead of time, so that the client's own pause or lost network ends nothing. */
        private boolean noneIsLeft(Result.Status refusal) {
            return unable.containsAll(ports.all())
                || silences >= ports.all().size() + (refusal == Result.Status.GONE ? 0 : SILENCES_BESIDE_STRANGERS);
        }

        private void goOn(Failover.Attempt<Endpoint> attempt, Optional<Endpoint> hint, long nowNs) {
            failover.onRefused(attempt, hint, nowNs);
            attempt(nowNs);
        }

        private void giveUp() {
            final Response refusal = lastRefusal;
            final String within = within();
            final Optional<KeepAliveSender.Wait> atWork =
                owed.stream().filter(wait -> wait.vouchedNs(timers.nowNs()) > 0).findFirst();
            if (atWork.isPresent()) {
                unserved(atWork.get().port(), Kind.TIMEOUT, within,
                    " is still at work on it: it is overloaded, or the request is slow; allow more time");
            } else if (refusal == null && (wire.isTransferring(asked) || keepAlives.isServing(asked))) {
                unserved(asked, Kind.TIMEOUT, within,
                    " is busy with this client's requests: it is overloaded, or the path is narrow; allow more time");
            } else if (refusal == null) {
                finish(asked, Result.elsewhere("no port of " + (only.isPresent() ? List.of(asked) : ports.all())
                    + " answered" + within + " for group " + group
                    + unreachableReason().orElse("; check that members serve"
                        + " there, that they know this client's key, and that they have room for one more client")));
            } else if (refusal.result().status() != Result.Status.ELSEWHERE) {
                final boolean isFinal = only.isPresent() || noneIsLeft(refusal.result().status());
                finish(refusal.member(), refusal.result(), isFinal ? refusal.kind() : Kind.TIMEOUT);
            } else {
                unserved(refusal.member(), refusal.kind(), within,
                    " says: " + refusal.result().why() + unreachableReason().orElse(""));
            }
        }

        /** Returns the end of a message about a port whose answers cannot arrive. */
        private Optional<String> unreachableReason() {
            return (only.isPresent() ? List.of(asked) : ports.all()).stream()
                .flatMap(port -> wire.unreachableReason(port).stream()).findFirst().map("; "::concat);
        }

        private void unserved(Endpoint member, Kind kind, String within, String why) {
            finish(member,
                Result.elsewhere("no member of " + group + " served the request" + within + "; " + member + why), kind);
        }

        private void finish(Endpoint member, Result result) {
            finish(member, result, result.kind());
        }

        private void finish(Endpoint member, Result result, Kind kind) {
            release();
            response.complete(new Response(member, result, kind, unrefused > 0));
        }

        private void release() {
            if (!calls.remove(this)) {
                return;
            }
            heldBytes -= countedBytes();
            timer.cancel();
            if (ended == null || !operation.closesSession()) { // that one outlives its client
                attempts.forEach(sent -> sent.attempt.giveUp());
            }
            attempts.clear();
            owed.forEach(KeepAliveSender.Wait::leave);
            owed.clear();
            if (seat != null) {
                seat.leave();
            }
        }
    }
}
