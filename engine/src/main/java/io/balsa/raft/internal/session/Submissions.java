package io.balsa.raft.internal.session;

import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.balsa.raft.CommandId;
import io.balsa.raft.Leadership;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.SessionLimits;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.internal.call.Backlog;
import io.balsa.raft.internal.call.CallMeters;
import io.balsa.raft.internal.status.Stages;
import io.balsa.raft.internal.thread.Alarm;
import io.balsa.raft.spi.Levels;
import org.agrona.collections.LongArrayQueue;

/**
 * Sends this member's submissions to the leader until they are applied here. The leader sends no reply: the member
 * recognises its entries in the log, and its own state machine computes the reply. Repeating an entry is always safe,
 * so each is sent again to a new leader, and when it is overdue. While the state machine lags, the {@link Backlog}
 * limits the entries in flight and decides which callers are rejected. Only the loop thread calls a method, unless its
 * comment says otherwise.
 *
 * <pre>
 *   state    kept in           waits for                            next state
 *   queued   queue             the loop                             early, held or unsent (admit)
 *   early    early             its level to be committed            unsent (begin)
 *   held     held              ownSession to open or to have room   unsent (releaseHeld)
 *   unsent   pending, unsent   a leader, and room to send           sent (send)
 *   sent     pending           its entry to be applied here         done (deliver, refused)
 *                                                                   unsent, if overdue or the route changes (schedule)
 *                                                                   held, if ownSession has expired (expired)
 *   done     nowhere           nothing; a stream's attempt may go to blanks, to be used again
 * </pre>
 *
 * <p>An unsent submission is delivered like a sent one if an earlier copy of its entry is applied. A rejection, a
 * timeout, an interrupt or a stop can end a submission early. A done submission may stay in its collections until the
 * next {@link #checkTimers}, but is never sent again.
 *
 * <p>With assertions enabled, each cycle checks the first three invariants, and {@link #checkTimers} checks the rest:
 * <ol>
 *   <li>{@code pending.sent()} lies between 0 and {@code pending.size()}.
 *   <li>While {@code opening} is set, it is pending and there is no {@code ownSession}.
 *   <li>{@code ownTickets} stays within one session's share of the replies.
 *   <li>No submission in {@code early} or {@code held} is pending.
 *   <li>Each submission in {@code unsent} is done, or is pending and not counted as sent.
 *   <li>A pending submission counts as sent exactly if the route has taken its whole entry.
 *   <li>{@code unsent} is long enough to hold all pending submissions that are neither sent nor done.
 *   <li>{@code queue} still counts each early, held or pending submission that came through it.
 * </ol>
 */
public final class Submissions {
    private static final long NO_SESSION = 0;
    private static final int PER_CYCLE = 1024;
    private static final int MAX_DOUBLINGS = 3;
    /** A session of this member keeps at most one in so many of the replies that the limits allow. */
    private static final int SHARES = 16;
    private static final long TELL_EVERY_NS = 10_000_000_000L;

    private final SubmissionQueue queue;
    private final LeaderRoute route;
    private final Backlog backlog;
    private final SessionLimits limits;
    private final Stages stages;
    private final Alarm alarm;
    private final Supplier<Leadership> leadership;
    private final int nodeId;
    private final long origin;
    private final long resendNs;
    /** Those that wait until their level is committed. */
    private final Queue<Submission<?>> early = new ArrayDeque<>();
    /** Those that wait for the member's own session, or for room in it. */
    private final Queue<Submission<?>> held = new ArrayDeque<>();
    /** Those that have an entry, by rising ticket. */
    private final PendingSubmissions pending = new PendingSubmissions();
    /** Those of them that are to be sent, or sent again. */
    private final Queue<Submission<?>> unsent = new ArrayDeque<>();
    /** The tickets of the own session's commands from the first pending one on: the group may keep their replies. */
    private final LongArrayQueue ownTickets = new LongArrayQueue();
    /**
     * The attempts that streams can use again, at most as many as were under way. Each heartbeat drops them, so an idle
     * member holds none, and few reach the old generation, where storing a reference costs more.
     */
    private final Queue<Submission<?>> blanks = new ArrayDeque<>();
    private long lastTicket;
    private long ownSession = NO_SESSION;
    /** The request for the member's own session while it is under way, else null. */
    private Submission<Long> opening;
    private long cycleNs;
    /** The entries whose callers have left after they were sent. They take room until that index is applied. */
    private int abandoned;
    private long abandonedIndex;
    /** Whether unsent ones wait for the machine, and not for a leader. */
    private volatile boolean isHoldingBack;
    private volatile Refusal refusal;

    /** Another member's refusal, as leader, of a command of so many bytes. */
    public record Refusal(int leaderId, int commandBytes, long atNs) {
        public String describe() {
            return "the leader, node " + leaderId + ", has no memory for a submitted command of " + commandBytes
                + " bytes, which ends at once as Unknown(TIMEOUT). Pause before repeating it, and give that node's JVM"
                + " more direct memory (-XX:MaxDirectMemorySize, by default as much as -Xmx)";
        }
    }

    /** Makes the submissions of one incarnation, whose {@code origin} differs from that of all others. */
    public Submissions(RaftConfig config, LeaderRoute route, SessionLimits limits, long origin, CallMeters meters,
                       Stages stages, Supplier<Leadership> leadership, Alarm alarm, Backlog backlog) {
        this.backlog = backlog;
        this.alarm = alarm;
        this.leadership = leadership;
        this.stages = stages;
        this.route = route;
        this.limits = limits;
        this.origin = origin;
        nodeId = config.nodeId();
        queue = new SubmissionQueue(config, meters);
        resendNs = config.electionTimeout().toNanos();
    }

    /** Takes a submission or rejects it, and returns it. Any thread. */
    public <T> Submission<T> offer(Submission<T> submission) {
        queue.offer(submission);
        return submission;
    }

    /** Waits for the outcome of a submission that was offered, in the caller's thread. */
    public <T> SubmitOutcome<T> await(Submission<T> submission) {
        return submission.await(alarm, () -> obstacle(submission));
    }

    /** Begins an attempt of one of this member's streams, also during an orderly stop, and returns it. */
    <T> Submission<T> attempt(Submission<T> submission) {
        submission.bypassesQueue = true;
        admit(submission, cycleNs);
        return submission;
    }

    /** Returns a blank attempt for a stream's command. */
    @SuppressWarnings("unchecked") // a blank attempt holds nothing of its type
    <T> Submission<T> blankAttempt() {
        return blanks.isEmpty() ? Submission.ofStream() : (Submission<T>) blanks.remove();
    }

    /** How many replies one session of this member may make the group keep. Any thread. */
    int shareOfReplies() {
        return limits.replies() / SHARES;
    }

    /** Whether this member is out of its group for good. */
    boolean isOut() {
        return route.isOut();
    }

    /** Rejects new submissions from now on. Those that were taken go on. Any thread. */
    public void refuseMore() {
        queue.refuseMore();
    }

    /** Sends the request to close this member's own session, if it follows. Nobody waits for the answer. */
    public void closeOwnSession() {
        final Leadership known = leadership.get();
        if (ownSession != NO_SESSION && known.level() >= Levels.CLOSED_SESSIONS && known.hasLeader()
            && !known.leads()) {
            final Submission<Long> close = Submission.ofClose(ownSession, ChronoUnit.FOREVER.getDuration());
            close.bypassesQueue = true;
            admit(close, cycleNs);
            ownSession = NO_SESSION;
            doWork(cycleNs); // this may be the last cycle
        }
    }

    /** Why a submission that is still unsent has had to wait. Any thread. */
    private SubmitOutcome.Reason obstacle(Submission<?> submission) {
        final Leadership known = leadership.get();
        if (known.level() < submission.level()) {
            return known.hasLeader() ? route.lackOfLevel() : SubmitOutcome.Reason.NO_LEADER;
        }
        return isHoldingBack ? SubmitOutcome.Reason.OVERLOADED : route.obstacle();
    }

    /** Takes new submissions and sends what is due. Returns how much was done. */
    public int doWork(long nowNs) {
        assert checkCounts();
        cycleNs = nowNs;
        route.poll();
        backlog.follow(route.leaderIndex());
        if (abandoned > 0 && backlog.appliedIndex() >= abandonedIndex) {
            abandoned = 0;
        }
        while (!early.isEmpty() && early.peek().level() <= leadership.get().level()) {
            begin(early.remove());
        }
        final int taken = take(nowNs);
        releaseHeld();
        if (pending.isEmpty()) {
            unsent.clear();
            route.dropGathered();
            setHoldingBack(false);
            return taken;
        }
        if (route.update()) {
            abandoned = 0;
            unsent.clear();
            pending.forEach(submission -> {
                submission.attempts = 0;
                schedule(submission);
            });
        }
        int sent = 0;
        while (sent < PER_CYCLE && route.isOpen() && !unsent.isEmpty() && hasRoomFor(unsent.peek())
            && send(unsent.peek(), nowNs)) {
            unsent.remove();
            sent++;
        }
        setHoldingBack(route.isOpen() && !unsent.isEmpty() && !hasRoomFor(unsent.peek()));
        return taken + sent + (route.hasGathered() && route.flush() ? 1 : 0);
    }

    /** An entry that was begun is finished, so that the leader can put it together. */
    private boolean hasRoomFor(Submission<?> next) {
        return next.sentBytes > 0 || backlog.hasRoom(sentCount());
    }

    private int sentCount() {
        return pending.sent() + abandoned;
    }

    private void setHoldingBack(boolean holdsBack) {
        if (isHoldingBack != holdsBack) {
            isHoldingBack = holdsBack;
        }
    }

    private int take(long nowNs) {
        for (int taken = 0; taken < PER_CYCLE; taken++) {
            final Submission<?> submission = queue.poll();
            if (submission == null) {
                return taken;
            }
            admit(submission, nowNs);
        }
        return PER_CYCLE;
    }

    private void admit(Submission<?> submission, long nowNs) {
        submission.takenNs = nowNs;
        if (route.isOut()) {
            queue.release(submission);
            submission.abandon(SubmitOutcome.Reason.NO_LEADER, SubmitOutcome.Cause.TIMEOUT);
            queue.count(submission);
        } else if (wouldWaitTooLong(submission)) {
            finish(submission, new SubmitOutcome.Rejected<>(SubmitOutcome.Reason.OVERLOADED));
        } else if (submission.usesOwnSession()) {
            held.add(submission);
        } else if (submission.operation == SessionEntry.CLOSE && submission.level() > leadership.get().level()) {
            finish(submission, new SubmitOutcome.Rejected<>(SubmitOutcome.Reason.NOT_UPGRADED));
        } else if (submission.level() > leadership.get().level()) {
            early.add(submission);
        } else {
            begin(submission);
        }
    }

    /** A close frees memory. A copy of a command that is under way here adds no work, and may have an effect. */
    private boolean wouldWaitTooLong(Submission<?> submission) {
        return backlog.entryNs() > 0 && submission.operation != SessionEntry.CLOSE
            && !(submission.isNamed() && pending.get(submission.id) != null)
            && Backlog.isTooLong(backlog.waitNs(sentCount(), unsent.size() + held.size()), submission.timeoutNs);
    }

    private void releaseHeld() {
        if (!held.isEmpty() && ownSession == NO_SESSION && opening == null) {
            opening = Submission.ofSession(ChronoUnit.FOREVER.getDuration());
            begin(opening);
        }
        while (!ownTickets.isEmpty() && pending.get(ownTickets.peekLong()) == null) {
            ownTickets.removeLong();
        }
        while (!held.isEmpty() && ownSession != NO_SESSION && ownTickets.size() < Math.max(1, shareOfReplies())) {
            begin(held.remove());
        }
    }

    private void begin(Submission<?> submission) {
        final long ticket = ++lastTicket;
        submission.ticket = ticket;
        pending.add(submission);
        if (PendingSubmissions.hasSentCopy(submission)) {
            submission.claimForSending(); // the original's entry may answer it
        }
        submission.origin = origin;
        submission.session = ownSession;
        if (submission.operation == SessionEntry.OPEN) {
            submission.entry = SessionEntry.open(origin, ticket, limits);
        } else if (submission.operation == SessionEntry.FEED) {
            submission.entry = SessionEntry.feed(origin, ticket);
        } else if (submission.operation == SessionEntry.CLOSE) {
            submission.entry = SessionEntry.close(origin, ticket, submission.id.session());
        } else {
            writeHeader(submission, ticket);
        }
        schedule(submission);
    }

    private void writeHeader(Submission<?> submission, long ticket) {
        if (submission.usesOwnSession()) {
            ownTickets.addLong(ticket);
        }
        final CommandId id = submission.usesOwnSession()
            ? new CommandId(ownSession, ticket, ownTickets.elementLong()) : submission.id;
        final byte[] entry = submission.command;
        submission.entry = entry;
        if (leadership.get().level() < Levels.SHORT_HEADERS) {
            SessionEntry.writeHeader(entry, submission.operation, origin, ticket, id);
            submission.entryStart = 0;
        } else if (submission.usesOwnSession()) {
            submission.origin = ownSession;
            submission.entryStart = SessionEntry.writeOwnSessionHeader(entry, id);
        } else {
            submission.entryStart = SessionEntry.writeCompactHeader(entry, submission.operation, origin, ticket, id);
        }
    }

    /** Returns the pending submission that an entry names, or null. */
    private Submission<?> namedBy(long itsOrigin, long ticket) {
        final Submission<?> submission = pending.get(ticket);
        return submission != null && submission.origin == itsOrigin ? submission : null;
    }

    private void schedule(Submission<?> submission) {
        submission.sentBytes = 0;
        pending.countAsSent(submission, false);
        submission.backlogIndex = Long.MAX_VALUE;
        unsent.add(submission);
    }

    /** Returns false when the rest of the entry has to wait for room. */
    private boolean send(Submission<?> submission, long nowNs) {
        if (nowNs - submission.takenNs > submission.timeoutNs) { // the next heartbeat removes it
            submission.abandon(obstacle(submission), SubmitOutcome.Cause.TIMEOUT);
        }
        if (!submission.isSent() && submission.operation != SessionEntry.CLOSE
            && backlog.waitNs(sentCount(), 0) > submission.timeoutNs - (nowNs - submission.takenNs)) {
            submission.abandon(SubmitOutcome.Reason.OVERLOADED, SubmitOutcome.Cause.TIMEOUT);
        }
        if (!submission.claimForSending()) {
            return true;
        }
        submission.sentBytes = route.send(submission);
        submission.routeBytes = route.forwardedBytes();
        submission.sentNs = nowNs;
        if (submission.sentBytes < submission.entryLength()) {
            return false;
        }
        submission.copies++;
        pending.countAsSent(submission, true);
        if (submission.isNamed()) { // this entry may answer its copies, so none can be rejected any more
            for (Submission<?> copy = pending.get(submission.id); copy != null; copy = copy.nextCopy) {
                copy.claimForSending();
            }
        }
        return true;
    }

    /** Ends a command that the leader has no memory for: it would hold back the later ones. */
    public void refused(long itsOrigin, long ticket, int leaderId) {
        final Submission<?> submission = namedBy(itsOrigin, ticket);
        if (submission != null && submission != opening) {
            pending.remove(submission);
            final boolean isOwnLog = leaderId == nodeId;
            if (!isOwnLog && (refusal == null || cycleNs - refusal.atNs >= TELL_EVERY_NS)) {
                refusal = new Refusal(leaderId, (int) submission.bytes() - SessionEntry.COMMAND_HEADER, cycleNs);
            }
            // Another copy may be in a log, and a network may have made one.
            final boolean isOnly = submission.copies == 1
                && !(submission.isNamed() && pending.get(submission.id) != null);
            finish(submission, isOwnLog && isOnly
                ? new SubmitOutcome.Rejected<>(SubmitOutcome.Reason.OVERLOADED)
                : new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.TIMEOUT));
        }
    }

    /** Returns the refusal to warn of, or null. It changes once in ten seconds at most. Any thread. */
    public Refusal worthTelling() {
        return refusal;
    }

    /** How many have no outcome yet. */
    public int size() {
        return queue.size();
    }

    /** When to offer unsent entries again. A transport that delivers earlier ones wakes the node sooner. */
    public long dueNs(long nowNs) {
        if (unsent.isEmpty() && !route.hasGathered()) {
            return Long.MAX_VALUE;
        }
        // The backlog may widen its window in any cycle.
        return route.isDelivering() && !isHoldingBack ? nowNs + route.roundTripNs() / 4 : nowNs;
    }

    /** Ends the submissions whose time is over, and repeats those that may be lost. Called once a heartbeat. */
    public void checkTimers(long nowNs, long appliedIndex) {
        blanks.clear();
        if (pending.isEmpty() && held.isEmpty() && early.isEmpty()) {
            return;
        }
        assert checkStates();
        early.removeIf(submission -> endIfOver(submission, nowNs));
        held.removeIf(submission -> endIfOver(submission, nowNs));
        if (opening != null && held.isEmpty()) {
            pending.remove(opening);
            unsent.remove(opening);
            opening = null;
        }
        pending.removeIf(submission -> endIfOver(submission, nowNs));
        unsent.removeIf(submission -> submission.isDone());
        final long settledBytes = route.settledBytes();
        final long overdueNs = resendNs + route.roundTripNs();
        pending.forEach(submission -> {
            if (submission.routeBytes > settledBytes) {
                submission.sentNs = nowNs;
            } else if (submission.sentBytes == submission.entryLength()
                && nowNs - submission.sentNs >= overdueNs << Math.min(submission.attempts, MAX_DOUBLINGS)) {
                // Its entry may be among those that the leader had by then, and only wait to arrive and be applied.
                submission.backlogIndex = Math.min(submission.backlogIndex, route.leaderIndex());
                if (appliedIndex >= submission.backlogIndex) {
                    submission.attempts++;
                    schedule(submission);
                }
            }
        });
    }

    private boolean endIfOver(Submission<?> submission, long nowNs) {
        if (!submission.isDone() && nowNs - submission.takenNs < submission.timeoutNs) {
            return false;
        }
        if (submission.copies > 0) {
            abandoned++;
            abandonedIndex = route.leaderIndex();
        }
        queue.release(submission);
        submission.abandon(obstacle(submission), SubmitOutcome.Cause.TIMEOUT);
        queue.count(submission);
        return true;
    }

    /** An entry of any member's submission was applied. */
    public void applied(long index, SessionMachine.Answer answer) {
        if (stages.follows(index)) {
            final long appliedNs = stages.applied();
            deliver(answer);
            stages.answered(appliedNs);
        } else {
            deliver(answer);
        }
    }

    /** An entry answers the submission that it names, and all copies of its command, wherever it came from. */
    private void deliver(SessionMachine.Answer answer) {
        final Submission<?> named = namedBy(answer.origin(), answer.ticket());
        if (named != null) {
            deliver(named, answer);
        }
        if (pending.hasNamed() && answer.entry().isCommand()) {
            final CommandId id = answer.entry().id();
            for (Submission<?> copy = pending.get(id); copy != null; copy = pending.get(id)) {
                deliver(copy, answer);
            }
        }
    }

    private void deliver(Submission<?> submission, SessionMachine.Answer answer) {
        pending.remove(submission);
        if (submission == opening) {
            opening.answer(answer.outcome());
            opened(opening.outcome.join());
        } else if (submission.usesOwnSession() && answer.outcome() instanceof SubmitOutcome.Unknown<?> unknown
            && unknown.cause() == SubmitOutcome.Cause.SESSION_EXPIRED) {
            expired(submission, unknown);
        } else {
            submission.replyBytes = answer.replyBytes();
            finish(submission, answer.outcome());
            if (submission.blank()) {
                blanks.add(submission);
            }
        }
    }

    private void opened(SubmitOutcome<Long> outcome) {
        ownSession = ((SubmitOutcome.Applied<Long>) outcome).reply();
        opening = null;
    }

    /** A member that saw every entry knows that the command was never applied, and moves it to a new session. */
    private void expired(Submission<?> submission, SubmitOutcome<?> unknown) {
        if (submission.session == ownSession) {
            ownSession = NO_SESSION;
        }
        if (submission.mayBeInSnapshot) {
            finish(submission, unknown);
        } else {
            if (submission.sentBytes < submission.entryLength()) {
                unsent.remove(submission);
            }
            held.add(submission);
        }
    }

    private void finish(Submission<?> submission, SubmitOutcome<?> outcome) {
        queue.release(submission);
        submission.answer(outcome);
        queue.count(submission);
    }

    /** The state was replaced by a snapshot's. */
    public void restored() {
        pending.forEach(submission -> submission.mayBeInSnapshot = true);
    }

    /** Takes nothing more, and answers all callers. */
    public void stop() {
        queue.stop();
        final Consumer<Submission<?>> abandon =
            submission -> submission.abandon(SubmitOutcome.Reason.STOPPED, SubmitOutcome.Cause.STOPPED);
        early.forEach(abandon);
        held.forEach(abandon);
        pending.forEach(abandon);
        alarm.close();
    }

    /** Asserts invariants 1 to 3 in constant time. Returns true, so that the call can stand in an assertion. */
    private boolean checkCounts() {
        assert pending.sent() >= 0 && pending.sent() <= pending.size() : "only pending submissions count as sent";
        assert opening == null || isPending(opening) : "the request for the own session is pending";
        assert opening == null || ownSession == NO_SESSION : "a member opens a session only while it has none";
        assert ownTickets.size() <= Math.max(1, shareOfReplies()) : "the own session keeps to its share of replies";
        return true;
    }

    /** Asserts invariants 4 to 8 in linear time. Returns true, so that the call can stand in an assertion. */
    private boolean checkStates() {
        int fromQueue = pending.count(submission -> !submission.bypassesQueue && submission != opening);
        for (final Submission<?> submission : early) {
            assert !isPending(submission) : "an early submission is not pending";
            fromQueue += submission.bypassesQueue ? 0 : 1;
        }
        for (final Submission<?> submission : held) {
            assert !isPending(submission) : "a held submission is not pending";
            fromQueue++;
        }
        for (final Submission<?> submission : unsent) {
            assert submission.isDone() || (isPending(submission) && !submission.isCountedAsSent)
                : "an unsent submission is pending, and does not count as sent";
        }
        assert pending.count(one -> one.isCountedAsSent != (one.sentBytes == one.entryLength())) == 0
            : "a submission counts as sent once the route has its whole entry";
        assert pending.count(one -> one.isCountedAsSent) == pending.sent() : "the count of sent submissions is exact";
        assert pending.count(one -> !one.isCountedAsSent && !one.isDone()) <= unsent.size()
            : "a pending submission is sent, or waits to be sent";
        assert fromQueue <= queue.size() : "a submission keeps its room in the queue until it leaves";
        return true;
    }

    private boolean isPending(Submission<?> submission) {
        return pending.get(submission.ticket) == submission;
    }
}
