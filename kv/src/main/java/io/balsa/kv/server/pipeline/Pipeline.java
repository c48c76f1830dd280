package io.balsa.kv.server.pipeline;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.KvReply.Code;
import io.balsa.kv.resp.Call;
import io.balsa.kv.resp.CallClock;
import io.balsa.kv.server.forward.Forwarder.LastRound;
import io.balsa.kv.server.route.ConnectionReads;
import io.balsa.kv.server.route.ReplicaCall;
import io.balsa.kv.server.route.ReplyRoom;
import io.balsa.kv.server.route.Route;
import io.balsa.kv.server.route.Route.Attempt;
import io.balsa.kv.server.route.Route.Result;
import io.balsa.kv.server.route.SharedReads;
import io.balsa.kv.server.route.Slot;
import io.balsa.kv.store.Caller;
import io.balsa.kv.store.Effects;
import io.balsa.raft.Reading;

/**
 * Brings one connection's requests to the leader and its answers back, in order, whoever leads meanwhile. It serves
 * each batch of {@linkplain Slot slots} in {@linkplain io.balsa.kv.server.route rounds}. A follower serves a batch of
 * reads itself if their consistency allows that. This member <i>numbers</i> a slot, by giving it a session and a
 * sequence number, if its command goes through the log and the client has no session of its own. A read that goes
 * through the log counts as a write here.
 *
 * <p>All requests of a batch are submitted before the first answer is awaited, as far as their order allows. When one
 * must be retried, it and all later ones are submitted again, under the same session and sequence numbers. A command
 * that was executed already gives its stored reply (thesis §6.3). These invariants follow:
 * <ul>
 * <li>no number is submitted after one before it was refused, until that one was submitted again;
 * <li>a client's writes under two sessions are never under way at once, since no number keeps them in order;
 * <li>a number gets another command only when no attempt of it, nor of a later one, can be in the log;
 * <li>when time runs out, what certainly was not executed is refused as such, and all else is {@code UNKNOWN}; the
 * session is then <i>abandoned</i>, since it could not tell the next number;
 * <li>no later write or linearizable read is answered by the store until the abandoned session is closed in the log.
 * An attempt that arrives after that has no effect. A client's own session stays open for its retries.
 * </ul>
 * A socket loop drives a batch without blocking, by {@link #begin} and {@link #advance}. A thread that may block drives
 * it, or finishes it, by {@link #run}. The class is not thread-safe.
 */
public final class Pipeline {
    /** Takes the answers in order. */
    @FunctionalInterface
    public interface Answers {
        /**
         * Takes the reply to the slot at {@code position}. Returns false to ask for a pause before the next reply. Only
         * {@code advance} heeds that, by returning {@code STUCK}; {@code run} goes on.
         */
        boolean add(int position, KvReply reply) throws IOException;
    }

    /** Says how far a batch has come on a thread that must not wait. */
    public enum Progress {
        /** Every slot is answered. */
        DONE,
        /** An answer is outstanding, and the wake-up callback runs when it arrives. */
        PENDING,
        /** The batch cannot go on without blocking, so {@link #run} must finish it. */
        STUCK
    }

    private static final long FIRST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long MAX_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(16);
    /** A longer reply is left to {@link #run}, since the loop would have to copy what the socket does not take. */
    private static final long MAX_COPIED_REPLY_BYTES = 128 << 10;
    private static final Result NO_LEADER = new Result.Refused(
        new KvReply.Failure(Code.UNAVAILABLE, "no leader is known here; not executed"), true);

    private static final KvReply NOT_KEPT = new KvReply.Failure(Code.UNKNOWN,
        "it was executed, but its result is no longer kept; read before doing it again");

    /** Says what the result of an attempt means for its slot. */
    private enum Verdict {
        /** The slot has its answer from the state machine. */
        ANSWERED,
        /** The command was certainly not executed, and the slot's reply says so. */
        REFUSED,
        /** The command is not retried any more, and may have been executed. */
        UNKNOWN,
        /** The command was not executed: its session is gone or expects another number. It gets a new session. */
        EXPIRED,
        /** The command is to be submitted again, unchanged. */
        AGAIN
    }

    /** Names an abandoned session, and the caller of its last commands. Only that user can close it. */
    private record Abandoned(long client, Caller caller) {
    }

    private final Router router;
    /** The route to the local replica that {@link #run} uses. */
    private final Route blockingRoute;
    /** The route to the local replica that {@link #begin} uses, on a thread that must not block. */
    private final Route nonBlockingRoute;
    private final ConnectionReads reads;
    private final SessionPool sessions;
    private final ScriptSupply scripts;
    /** The time that a batch may take. It is a duration, from which {@code deadlineNs} is computed. */
    private final long requestTimeoutNs;
    private final CallClock clock;
    private Caller caller = Caller.ANONYMOUS;
    /** The session under which this member numbers slots; null until one is needed, and after it is given up. */
    private NodeSession session;
    /** The abandoned session until it is closed, or null. Meanwhile {@code session} is null. */
    private Abandoned abandoned;
    /** Whether a batch has started and has not ended. */
    private boolean running;
    private boolean direct;
    /** How the last round ended, which the router is told when it picks the next route. */
    private LastRound lastRound = LastRound.FINE;
    private long pauseNs;
    private long deadlineNs;
    /** The first slot whose answer was not handed out. */
    private int next;
    /** Whether attempts that {@link #begin} submitted are in flight. */
    private boolean begun;
    /** The shared route to which {@link #begin} gave this batch, and which counts its replies; or null. */
    private Route sharedRoute;
    /** The batch gets one shared round with each leader after this term. Only {@link #begin} allows that. */
    private long sharedTerm;
    /** Whether memory is reserved for the replies that this member's log will give to the batch. */
    private boolean hasRoom;
    /**
     * Whether the effects of a script in this batch were rejected as outdated. The leader has then applied an entry of
     * this batch, so its cluster time is recent enough for the later scripts too. Later submissions tell the route so
     * by an {@code outdated} count of at least 1.
     */
    private boolean wasOutdated;

    /** Creates a pipeline for a blocking thread, which reads at the leader and has no budget for replies. */
    public Pipeline(Router router, SessionPool sessions, long requestTimeoutNs) {
        this(router, new ConnectionReads(), null, sessions, requestTimeoutNs, CallClock.SYSTEM);
    }

    /** Creates the pipeline of a connection; {@code shared} batches the read index requests of its socket loop. */
    public Pipeline(Router router, ConnectionReads reads, SharedReads shared, SessionPool sessions,
                    long requestTimeoutNs, CallClock clock) {
        this.router = router;
        this.blockingRoute = router.local(reads);
        this.nonBlockingRoute = router.local(reads, shared);
        this.reads = reads;
        this.sessions = sessions;
        this.scripts = router.newScriptSupply();
        this.requestTimeoutNs = requestTimeoutNs;
        this.clock = clock;
    }

    /** Turns forwarding off for good: later requests that need the leader get NOTLEADER at a follower. */
    public void disableForwarding() {
        direct = true;
    }

    /** Sets the caller of the next batch. If the user changes, the former user's session returns to the pool. */
    public void actFor(Caller next) {
        if (next.owner() != caller.owner()) {
            release();
        }
        caller = next;
        nonBlockingRoute.actFor(next);
    }

    /**
     * Starts a batch, and submits its slots if that is possible without blocking. It submits nothing if the batch has
     * to wait for a feature level, a session to open or close, or reply memory, or has to be forwarded and gets no
     * shared route. Such a route forwards the batch together with other clients' calls.
     */
    public void begin(List<Slot> slots) {
        start();
        sharedTerm = 0;
        if (waitsForAbandoned() || !router.levels().passes(slots)) {
            return;
        }
        boolean asks = false;
        for (final Slot slot : slots) {
            asks |= slot.reply == null;
            if (slot.needsNumber() && session == null) {
                session = sessions.take(caller.owner());
                if (session == null) {
                    return; // run() has to open a session
                }
            }
        }
        if (!asks) {
            return;
        }
        sharedTerm = router.forwarder().leaderTerm();
        final Route route = direct || router.servesHere(reads.needed()) ? nonBlockingRoute
            : router.forwarder().shared(slots, caller, systemDeadlineNs());
        if (route != null && (!route.equals(nonBlockingRoute) || tryReserveOnce(slots, false))) {
            sharedRoute = route.equals(nonBlockingRoute) ? null : route;
            numberFrom(slots, 0);
            submit(route, slots, 0);
            route.flush();
            begun = true;
        }
    }

    /**
     * Passes the replies that have arrived to {@code answers}, in order. Does not block. It returns {@code STUCK} for a
     * slot that was not submitted, a refused or lost attempt, a session error, a reply above
     * {@code MAX_COPIED_REPLY_BYTES}, scripts that are still to be cached, or a pause that the receiver asked for.
     *
     * @param wake runs after {@link Progress#PENDING} when the batch can go on, perhaps more than once
     */
    public Progress advance(List<Slot> slots, Answers answers, Runnable wake) throws IOException {
        boolean goesOn = true;
        while (next < slots.size()) {
            final Slot slot = slots.get(next);
            if (!goesOn || (slot.reply == null && slot.attempt == null)) {
                return Progress.STUCK;
            }
            if (slot.reply == null) {
                if (slot.attempt.wakeWhenDone(wake)) {
                    return Progress.PENDING;
                }
                if (!(slot.attempt.await(systemDeadlineNs()) instanceof Result.Answered answered)
                    || answered.isSessionError()) {
                    return Progress.STUCK;
                }
                slot.attempt = null;
                updateSession(judge(slot, answered), slots, next);
            }
            if (slot.reply.keptBytes() > MAX_COPIED_REPLY_BYTES || ScriptSupply.isCutShort(slot)) {
                return Progress.STUCK;
            }
            goesOn = handOut(slots, answers);
        }
        end();
        return Progress.DONE;
    }

    /**
     * Blocks until every slot is answered, retrying until the deadline. Continues a batch that was begun. The deadline
     * starts anew after each answered script, and an interrupt counts as its end. Unless {@code begin} has submitted
     * the batch, it first spends up to half of the timeout waiting for the feature level that the batch needs.
     */
    public void run(List<Slot> slots, Answers answers) throws IOException {
        if (!running) {
            start();
        }
        if (!begun) {
            // Half of the timeout is kept for the requests themselves.
            router.levels().await(slots, reads.needed(), clock.toSystemNs(deadlineNs - requestTimeoutNs / 2));
        }
        while (next < slots.size()) {
            if (waitsForAbandoned()) {
                closeAbandonedOrRefuse(slots);
            }
            numberFrom(slots, next);
            final int before = next;
            runRound(slots, answers);
            if (next < slots.size() && next == before && slots.get(next).reply == null) {
                pause();
            }
        }
        end();
    }

    /** Resets the position, deadline and backoff for a new batch. */
    private void start() {
        running = true;
        wasOutdated = false;
        scripts.beginBatch();
        hasRoom = false;
        sharedTerm = Long.MAX_VALUE;
        next = 0;
        deadlineNs = clock.nowNs() + requestTimeoutNs;
        pauseNs = FIRST_PAUSE_NS;
    }

    /** Ends the batch, and releases the memory that was reserved for its replies. */
    private void end() {
        running = false;
        if (reads.room() != null) {
            reads.room().releaseReplies();
        }
        begun = false;
        closeSharedRoute();
    }

    private void closeSharedRoute() {
        if (sharedRoute != null) {
            sharedRoute.close();
            sharedRoute = null;
        }
    }

    /**
     * Releases the shared route and the session, and has an abandoned session closed in the background, since the
     * client may go on over a new connection. Does not block.
     */
    public void close() {
        release();
        if (abandoned != null) {
            router.closer().add(closing(router, abandoned, requestTimeoutNs, clock));
            abandoned = null;
        }
    }

    /** Releases the shared route, and returns the session to the pool. An unfinished batch abandons it instead. */
    private void release() {
        closeSharedRoute();
        if (session != null && running) {
            abandonSession();
        } else if (session != null) {
            sessions.giveBack(session);
            session = null;
        }
    }

    private void abandonSession() {
        abandoned = new Abandoned(session.client, caller);
        session = null;
    }

    /** Tells whether an abandoned session is open, and this batch holds anything but reads that may be stale. */
    private boolean waitsForAbandoned() {
        return abandoned != null && !reads.needed().equals(Reading.STALE) && reads.needed().maxAge().isEmpty();
    }

    /**
     * Closes the abandoned session if a slot is unanswered. It blocks, and retries until the deadline. If that fails,
     * each unanswered slot is refused. None of them is under way, and none has been executed.
     */
    private void closeAbandonedOrRefuse(List<Slot> slots) {
        final List<Slot> waiting = slots.stream().skip(next).filter(slot -> slot.reply == null).toList();
        if (waiting.isEmpty()) {
            return;
        }
        final long leftNs = deadlineNs - clock.nowNs();
        final Optional<String> obstacle =
            leftNs > 0 ? tryClose(router, abandoned, leftNs, clock) : Optional.of("no time was left");
        if (obstacle.isEmpty()) {
            abandoned = null;
            return;
        }
        final KvReply refusal = new KvReply.Failure(Code.UNAVAILABLE, "an earlier command of this connection may yet "
            + "run, and could not be cancelled (" + obstacle.orElseThrow() + "); not executed. Try again");
        waiting.forEach(slot -> slot.reply = refusal);
    }

    /** Returns one try to close a session. It is static, so that it keeps none of the connection's memory. */
    private static SessionCloser.Try closing(Router router, Abandoned target, long timeoutNs, CallClock clock) {
        return () -> tryClose(router, target, timeoutNs, clock).isEmpty();
    }

    /**
     * Closes a session, and returns empty or why that failed. A pipeline of its own takes the call to the leader,
     * however the connection reads and whoever is logged in by now. A denial counts as success: the store denies that
     * caller's late commands too.
     */
    private static Optional<String> tryClose(Router router, Abandoned target, long timeoutNs, CallClock clock) {
        final KvReply reply = new Pipeline(router, new ConnectionReads(), null, new SessionPool(0), timeoutNs, clock)
            .ask(Slot.of(new Call.CloseSession(target.client)), target.caller);
        if (!(reply instanceof KvReply.Failure failure) || failure.code() == Code.NOAUTH
            || failure.code() == Code.NOPERM) {
            return Optional.empty();
        }
        return Optional.of(failure.code() == Code.UNKNOWN ? "no answer came in time" : failure.reason());
    }

    /** Runs a batch of one slot for {@code asking}, and returns the reply. It blocks as {@link #run} does. */
    public KvReply ask(Slot slot, Caller asking) {
        final List<KvReply> replies = new ArrayList<>(1);
        actFor(asking);
        try {
            run(List.of(slot), (position, reply) -> replies.add(reply));
        } catch (IOException e) {
            throw new IllegalStateException("a list takes every answer", e);
        }
        return replies.getFirst();
    }

    /**
     * Assigns sequence numbers to the writes from {@code first} on that lack one. Blocks if a session has to be opened;
     * if that fails, the write gets the failure as its reply.
     */
    private void numberFrom(List<Slot> slots, int first) {
        for (int i = first; i < slots.size(); i++) {
            final Slot slot = slots.get(i);
            if (slot.needsNumber()) {
                if (session == null) {
                    session = sessions.take(caller.owner());
                }
                if (session == null) {
                    slot.reply = openSession();
                }
                if (session != null) {
                    slot.client = session.client;
                    slot.sequence = session.assign();
                }
            }
        }
    }

    /**
     * Opens {@code session} and returns null, or returns the failure. It blocks, and retries until the deadline. The
     * first attempt with each leader is shared, since the clients of a pool all open their sessions at once.
     */
    private KvReply openSession() {
        final Slot open = Slot.of(new Call.OpenSession());
        pauseNs = FIRST_PAUSE_NS;
        long triedTerm = 0;
        while (open.reply == null) {
            final long term = router.forwarder().leaderTerm();
            final Optional<Route> shared = term > triedTerm ? share(List.of(open)) : Optional.empty();
            triedTerm = Math.max(triedTerm, term);
            final Optional<Route> chosen = shared.or(this::chooseRoute);
            if (chosen.isPresent()) {
                try (Route route = chosen.get()) {
                    open.attempt = route.submit(open.call);
                    route.flush();
                    if (shared.isPresent()) {
                        router.forwarder().dispatch();
                    }
                    judge(open, open.attempt.await(systemDeadlineNs()));
                }
            } else {
                judge(open, NO_LEADER);
            }
            if (open.reply == null) {
                pause();
            }
        }
        if (open.reply instanceof KvReply.Int client) {
            session = new NodeSession(client.value(), caller.owner());
            return null;
        }
        return open.reply;
    }

    /** Returns {@code deadlineNs}, which is a time of {@code clock}, as a value of {@code System.nanoTime}. */
    private long systemDeadlineNs() {
        return clock.toSystemNs(deadlineNs);
    }

    /**
     * Sleeps before a retry, but not beyond the deadline. Each call lengthens the next sleep by an eighth, up to
     * {@code MAX_PAUSE_NS}. A {@code lastRound} of {@code FINE} becomes {@code REFUSED}.
     */
    private void pause() {
        clock.pause(Math.min(pauseNs, deadlineNs - clock.nowNs()));
        pauseNs = Math.min(pauseNs + pauseNs / 8, MAX_PAUSE_NS); // a leadership transfer is short
        if (lastRound == LastRound.FINE) {
            lastRound = LastRound.REFUSED;
        }
    }

    /**
     * Returns the route for the next round, or empty if the batch needs a leader and none is known. A {@code direct}
     * pipeline always gets the local route. This method sets the route's caller, and resets {@code lastRound}.
     */
    private Optional<Route> chooseRoute() {
        final Optional<Route> chosen =
            direct ? Optional.of(blockingRoute) : router.route(blockingRoute, reads, lastRound, systemDeadlineNs());
        chosen.ifPresent(route -> route.actFor(caller));
        lastRound = LastRound.FINE;
        return chosen;
    }

    /**
     * Returns a shared route if this is the batch's first round with this leader, and the batch may share one. Crowds
     * come here: all waiting clients after an election, and new ones with their new sessions. A handshake for each
     * would take seconds.
     */
    private Optional<Route> shareFirstRound(List<Slot> slots) {
        final long term = router.forwarder().leaderTerm();
        if (term <= sharedTerm) {
            return Optional.empty();
        }
        sharedTerm = term;
        return share(slots);
    }

    /** Returns a shared route, if {@code slots} are forwarded and may share one. The caller must dispatch it. */
    private Optional<Route> share(List<Slot> slots) {
        if (direct || router.servesHere(reads.needed())) {
            return Optional.empty();
        }
        // The sender applies this deadline to other clients' calls too, so it is that of a new batch.
        final Route route =
            router.forwarder().shared(slots, caller, clock.toSystemNs(clock.nowNs() + requestTimeoutNs));
        if (route != null) {
            lastRound = LastRound.FINE;
        }
        return Optional.ofNullable(route);
    }

    /**
     * Submits the unanswered slots, unless {@link #begin} has done so, and awaits their results in order. The round
     * ends at the first slot that was not submitted or has to be retried. In the second case it briefly awaits the
     * later attempts, to mark the writes that may have been executed. It hands out the replies and updates the session.
     * Without a route, or without memory for local replies, it submits nothing and judges the first unanswered slot as
     * refused. Of these two refusals, only the missing route allows a retry.
     */
    private void runRound(List<Slot> slots, Answers answers) throws IOException {
        answerKnown(slots, answers);
        if (next == slots.size()) {
            return;
        }
        final boolean underWay = begun && slots.get(next).attempt != null;
        begun = false;
        final Optional<Route> preferred = underWay ? Optional.of(nonBlockingRoute) : shareFirstRound(slots);
        final Optional<Route> chosen = preferred.isPresent() ? preferred : chooseRoute();
        if (chosen.isEmpty()) {
            updateSession(judge(slots.get(next), NO_LEADER), slots, next);
            return;
        }
        try (Route route = chosen.get()) {
            if (!underWay) {
                if (route.equals(blockingRoute) && !tryReserveOnce(slots, true)) {
                    updateSession(judge(slots.get(next), new Result.Refused(ReplyRoom.NO_ROOM, false)), slots, next);
                    return;
                }
                submit(route, slots, next);
                route.flush();
                if (preferred.isPresent()) {
                    router.forwarder().dispatch(); // no socket loop does that for this thread
                }
            }
            while (next < slots.size() && slots.get(next).attempt != null) {
                final Slot slot = slots.get(next);
                final Result result = slot.attempt.await(systemDeadlineNs());
                slot.attempt = null;
                final Verdict verdict = judge(slot, result);
                if (slot.reply == null) {
                    Settlement.settleFrom(slots, next + 1, clock); // before these attempts' numbers are forgotten
                    updateSession(verdict, slots, next);
                    break;
                }
                updateSession(verdict, slots, next);
                answerKnown(slots, answers);
            }
        }
    }

    /**
     * Reserves memory for the replies, and tells whether it succeeded. A wait extends the deadline by its length. After
     * one success it reserves no more for this batch.
     */
    private boolean tryReserveOnce(List<Slot> slots, boolean mayWait) {
        if (!hasRoom) {
            final long sinceNs = mayWait ? clock.nowNs() : 0;
            hasRoom = reads.room() == null || router.tryReserveReplies(slots, next, reads.room(), mayWait);
            deadlineNs += mayWait ? clock.nowNs() - sinceNs : 0;
        }
        return hasRoom;
    }

    /** Hands out replies from {@code next} on, up to the first slot that has none. */
    private void answerKnown(List<Slot> slots, Answers answers) throws IOException {
        while (next < slots.size() && slots.get(next).reply != null) {
            scripts.answered(slots.get(next));
            handOut(slots, answers);
        }
    }

    /**
     * Passes the reply of slot {@code next} to {@code answers}, advances {@code next}, and returns what {@code answers}
     * returned. The slot's reply is then overwritten with OK, so that a long value can be collected. Before all that it
     * ends the slot's {@code ReplyRoom.watch}, if it has one.
     */
    private boolean handOut(List<Slot> slots, Answers answers) throws IOException {
        final Slot slot = slots.get(next);
        if (slot.isWatched) {
            reads.room().unwatch(slot);
        }
        final boolean goesOn = answers.add(next, slot.reply);
        slot.reply = KvReply.Ok.OK; // a long value must not stay for as long as its batch lasts
        next++;
        return goesOn;
    }

    /**
     * Submits the unanswered slots from {@code first} on, and stops where a slot could overtake an earlier one. If the
     * group's entries cannot bound their memory yet, a local route also stops before a costly command behind a write.
     * The stops for order are after an attempt that is refused at once, and before a slot that lacks its number or may
     * not follow the last write. Each submitted slot gets its {@code attempt}; the caller flushes the route. A call to
     * the local replica for a slot after {@code first} with {@code expectedBytes} is watched, so that its reply is
     * charged on arrival.
     */
    private void submit(Route route, List<Slot> slots, int first) {
        final boolean isLocal = route.equals(nonBlockingRoute) || route.equals(blockingRoute);
        Slot lastWrite = null;
        scripts.beginRound();
        for (int i = first; i < slots.size(); i++) {
            final Slot slot = slots.get(i);
            if (slot.reply != null) {
                continue;
            }
            if (slot.needsNumber()) {
                return; // its session was lost on the way: it gets its number in the next round
            }
            if (!slot.mayFollow(lastWrite)) {
                return;
            }
            lastWrite = slot.isHarmless() ? lastWrite : slot;
            slot.runsElsewhere |= !isLocal && slot.runsAtLeader();
            slot.attempt = switch (slot.call) {
                case Call.Update update -> {
                    final long acknowledged = slot.numberedHere ? session.acknowledged() : slot.acknowledged;
                    yield scripts.submit(route, slot, acknowledged, update.command(),
                        Math.max(slot.outdated, wasOutdated ? 1 : 0));
                }
                case Call.Look look -> route.submit(look);
                case Call.OpenSession open -> route.submit(open);
                case Call.CloseSession close -> route.submit(close);
                case Call.ChangeUsers change -> route.submit(change);
            };
            if (isLocal && i > first && slot.expectedBytes > 0 && slot.attempt instanceof ReplicaCall call) {
                reads.room().watch(slot, call);
            }
            if (slot.attempt.isRefused()) {
                return; // what comes later must not overtake it
            }
            if (scripts.endsRound()) {
                return;
            }
        }
    }

    /**
     * Returns what {@code result} means for {@code slot}, and sets the slot's reply if the result is final. A lost
     * attempt marks a write as {@code unknown}, and outdated effects of a script are counted in the slot. Until the
     * deadline or an interrupt, a lost attempt gives {@code AGAIN} and sets {@code lastRound} to {@code LOST}. A
     * refusal that allows a retry gives {@code AGAIN} for as long, except for NOTLEADER on a {@code direct} pipeline.
     */
    private Verdict judge(Slot slot, Result result) {
        final boolean late = clock.nowNs() >= deadlineNs || Thread.currentThread().isInterrupted();
        return switch (result) {
            case Result.Answered answered -> judge(slot, answered, late);
            case Result.Refused refused -> {
                if (refused.failure().equals(Effects.OUTDATED)) {
                    slot.outdated++;
                    wasOutdated = true;
                }
                scripts.refused(refused.failure());
                final boolean elsewhereOnly = direct && refused.failure().code() == Code.NOTLEADER;
                yield refused.mayRetry() && !late && !elsewhereOnly ? Verdict.AGAIN : refuse(slot, refused.failure());
            }
            case Result.Lost lost -> {
                slot.unknown = !slot.isHarmless();
                lastRound = late ? lastRound : LastRound.LOST;
                yield late
                    ? refuse(slot, new KvReply.Failure(Code.UNAVAILABLE, lost.why() + "; not executed"))
                    : Verdict.AGAIN;
            }
        };
    }

    /**
     * Judges a reply of the state machine. Unless it is a session error, it becomes the slot's reply, with
     * {@code NOT_KEPT} in place of STALE if this member numbers the slot. An answered script restarts the batch's
     * deadline. For a slot that this member numbers, a session error gives {@code EXPIRED} unless an attempt may have
     * been executed; in that case a SEQUENCE error is retried while there is time. Any other session error ends the
     * slot.
     *
     * @param late whether the deadline has passed or the thread is interrupted
     */
    private Verdict judge(Slot slot, Result.Answered answered, boolean late) {
        final KvReply reply = answered.reply();
        final Code code = reply instanceof KvReply.Failure failure ? failure.code() : null;
        if (!answered.isSessionError()) {
            slot.reply = slot.numberedHere && code == Code.STALE ? NOT_KEPT : reply;
            if (slot.runsAtLeader()) {
                deadlineNs = clock.nowNs() + requestTimeoutNs; // each script of a batch may take seconds
            }
            return Verdict.ANSWERED;
        }
        if (slot.numberedHere && !slot.unknown) {
            return Verdict.EXPIRED;
        }
        if (slot.numberedHere && code == Code.SEQUENCE && !late) {
            return Verdict.AGAIN;
        }
        return refuse(slot, (KvReply.Failure) reply);
    }

    /**
     * Ends a slot that has no answer: as refused, or as unknown if any attempt may have been executed. It sets the
     * slot's reply. In a refusal, {@code notLeader} replaces NOTLEADER.
     */
    private Verdict refuse(Slot slot, KvReply.Failure failure) {
        if (slot.unknown) {
            slot.reply = new KvReply.Failure(Code.UNKNOWN, "it may have been executed, or may yet be: "
                + failure.reason());
            return Verdict.UNKNOWN;
        }
        slot.reply = router.levels().explain(failure.code() == Code.NOTLEADER ? notLeader() : failure);
        return Verdict.REFUSED;
    }

    /** Returns a redirect to the leader for a direct connection, and UNAVAILABLE for any other. */
    private KvReply.Failure notLeader() {
        return direct ? router.notLeader()
            : new KvReply.Failure(Code.UNAVAILABLE, "no leader took it in time; not executed");
    }

    /**
     * Updates the session, and the later writes under it, after a verdict. It does nothing unless this member numbers
     * the slot at {@code position}. {@code ANSWERED} acknowledges the number. {@code REFUSED} frees it, or gives up the
     * session and refuses the later writes if they have numbers; a script or an OOM goes to {@code renumberAfter}
     * instead. {@code UNKNOWN} abandons the session and settles the later writes. {@code EXPIRED} gives it up, clears
     * the numbers from this slot on, and empties the pool of idle sessions. A later write may get its final reply here,
     * and the call may briefly wait for its attempt.
     */
    private void updateSession(Verdict verdict, List<Slot> slots, int position) {
        final Slot slot = slots.get(position);
        if (!slot.numberedHere) {
            return;
        }
        switch (verdict) {
            case ANSWERED -> session.answered(slot.sequence);
            case REFUSED -> {
                if (slot.runsAtLeader()
                    || (slot.reply instanceof KvReply.Failure failure && failure.code() == Code.OOM)) {
                    renumberAfter(slots, position);
                } else if (!session.rollBack(slot.sequence)) {
                    session = null;
                    Settlement.refuseAfter(slots, position);
                }
            }
            case UNKNOWN -> {
                abandonSession();
                settleAfter(slots, position);
            }
            case EXPIRED -> {
                session = null;
                sessions.forget();
                slots.subList(position, slots.size()).stream().filter(Slot::isNumberedHere).forEach(Slot::forgetNumber);
            }
            case AGAIN -> {
                // the session stands as it is
            }
        }
    }

    /**
     * Clears the numbers of the writes behind one that was refused for lack of memory or as a script, since that reason
     * need not hold for them. None of them was executed: a session executes its numbers in order. It briefly awaits
     * their attempts, and a write with a final refusal of its own keeps that as its reply. The session is given up if
     * an attempt may yet reach the log; otherwise it is rolled back, so that the refused number is assigned next.
     */
    private void renumberAfter(List<Slot> slots, int position) {
        final long untilNs = Settlement.deadlineNs(clock);
        boolean settled = true;
        for (final Slot later : slots.subList(position + 1, slots.size())) {
            if (!later.isNumberedHere()) {
                continue;
            }
            final Attempt attempt = later.attempt;
            later.attempt = null;
            final Result result = attempt == null ? NO_LEADER : attempt.await(untilNs);
            settled &= !later.unknown && !(result instanceof Result.Lost);
            if (result instanceof Result.Refused(KvReply.Failure why, boolean mayRetry) && !mayRetry) {
                later.reply = why;
            } else {
                later.forgetNumber();
            }
        }
        if (settled) {
            session.rollBackFrom(slots.get(position).sequence);
        } else {
            session = null; // a later number may yet reach the log, where the gap before it keeps it from running
        }
    }

    /**
     * Settles each write behind one whose outcome is unknown, by the result of its own attempt, which it briefly
     * awaits. A write gets its reply or UNKNOWN; if it certainly was not executed, it is left to be numbered anew. The
     * attempts of reads are dropped, since the unknown write may take effect after them.
     */
    private void settleAfter(List<Slot> slots, int position) {
        final long untilNs = Settlement.deadlineNs(clock);
        for (final Slot later : slots.subList(position + 1, slots.size())) {
            if (!later.isNumberedHere()) {
                later.attempt = null;
                continue;
            }
            final KvReply reply = Settlement.settle(later, untilNs);
            if (reply != null) {
                later.reply = reply;
            } else if (later.unknown) {
                refuse(later, new KvReply.Failure(Code.UNKNOWN, "so may an earlier write of this pipeline"));
            } else {
                later.forgetNumber();
            }
        }
    }
}
