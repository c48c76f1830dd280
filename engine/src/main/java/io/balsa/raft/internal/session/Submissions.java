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
 *                                                                   held, if ownSession has expired (onExpired)
 *   done     nowhere           nothing; a stream's attempt may go to attemptPool, to be used again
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
 *   <li>{@code unsent} is long enough to hold all pending submissions that are not sent, done or withdrawn.
 *   <li>{@code queue} still counts each early, held or pending submission that came through it.
 * </ol>
 *
 * <p>A <i>ticket</i> numbers an entry within this run of the member. The entry's <i>origin</i> names that run, or
 * {@code ownSession} in a short header. A <i>level</i> is one of the group's feature {@code Levels}. To <i>abandon</i>
 * a submission is to end it without its answer. If it was <i>claimed</i> for sending, its outcome is then unknown;
 * otherwise it is <i>withdrawn</i>, and rejected.
 */
public final class Submissions {
    private static final long NO_SESSION = 0;
    private static final int MAX_PER_CYCLE = 1024;
    /** The wait before an entry is sent again doubles at most this many times. */
    private static final int MAX_DOUBLINGS = 3;
    /** A session of this member may make the group keep at most {@code limits.replies() / SHARES} replies. */
    private static final int SHARES = 16;
    private static final long WARNING_INTERVAL_NS = 10_000_000_000L;

    private final SubmissionQueue queue;
    private final LeaderRoute route;
    private final Backlog backlog;
    private final SessionLimits limits;
    /** Measures how long a sampled command spends in each stage. */
    private final Stages stages;
    private final Alarm alarm;
    private final Supplier<Leadership> leadership;
    private final int nodeId;
    private final long origin;
    /** A sent entry first becomes overdue after this time plus a round trip. */
    private final long resendNs;
    /** Holds the submissions whose feature level is not committed yet. They begin in order of arrival. */
    private final Queue<Submission<?>> early = new ArrayDeque<>();
    /** Holds the commands that wait for {@code ownSession} to open, or for room in it. */
    private final Queue<Submission<?>> held = new ArrayDeque<>();
    /** Holds the submissions that have a ticket and an entry, by rising ticket. */
    private final PendingSubmissions pending = new PendingSubmissions();
    /** Holds the pending submissions that are to be sent, or sent again. */
    private final Queue<Submission<?>> unsent = new ArrayDeque<>();
    /**
     * Holds the tickets of the own session's commands, from the oldest pending one on. The group may still keep their
     * replies.
     */
    private final LongArrayQueue ownTickets = new LongArrayQueue();
    /**
     * Pools the attempts that streams can use again, at most as many as were in flight. {@link #checkTimers} empties
     * the pool, so an idle member holds none, and few reach the old generation, where storing a reference costs more.
     */
    private final Queue<Submission<?>> attemptPool = new ArrayDeque<>();
    private long lastTicket;
    /** The session for commands that come without a {@code CommandId}, or {@code NO_SESSION}. */
    private long ownSession = NO_SESSION;
    /** The request for the member's own session while it is under way, else null. */
    private Submission<Long> opening;
    /** The time that the latest {@code doWork} was given. */
    private long cycleNs;
    /**
     * Counts the sent entries whose callers have given up. They occupy the backlog's window until
     * {@code abandonedIndex} is applied.
     */
    private int abandoned;
    private long abandonedIndex;
    /** True while {@code unsent} waits for the backlog's window, although a leader is known. */
    private volatile boolean isHoldingBack;
    private volatile Refusal refusal;

    /** Records that another member, as leader, had no memory for a command of {@code commandBytes}. */
    public record Refusal(int leaderId, int commandBytes, long atNs) {
        /** Returns the warning for the operator, with advice. */
        public String describe() {
            return "the leader, node " + leaderId + ", has no memory for a submitted command of " + commandBytes
                + " bytes, which ends at once as Unknown(TIMEOUT). Pause before repeating it, and give that node's JVM"
                + " more direct memory (-XX:MaxDirectMemorySize, by default as much as -Xmx)";
        }
    }

    /** Creates the submissions of one run of a member. Its {@code origin} must differ from that of every other run. */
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

    /** Queues {@code submission} for the loop or completes it as rejected, and returns it. Any thread may call it. */
    public <T> Submission<T> offer(Submission<T> submission) {
        queue.offer(submission);
        return submission;
    }

    /**
     * Blocks the calling thread until an offered submission has an outcome, and returns that. A timeout or an interrupt
     * abandons the submission. It is for callers' threads, not for the loop.
     */
    public <T> SubmitOutcome<T> await(Submission<T> submission) {
        return submission.await(alarm, () -> rejectionReason(submission));
    }

    /**
     * Admits a submission of one of this member's streams, and returns it. It bypasses {@code queue}, so it is admitted
     * during an orderly stop too.
     */
    <T> Submission<T> attempt(Submission<T> submission) {
        submission.bypassesQueue = true;
        admit(submission, cycleNs);
        return submission;
    }

    /** Returns an unused attempt for a stream's command, from {@code attemptPool} if that pool has one. */
    @SuppressWarnings("unchecked") // an empty attempt holds nothing of its type
    <T> Submission<T> acquireAttempt() {
        return attemptPool.isEmpty() ? Submission.ofStream() : (Submission<T>) attemptPool.remove();
    }

    /** Returns how many replies one session of this member may make the group keep. Any thread may call it. */
    int shareOfReplies() {
        return limits.replies() / SHARES;
    }

    /** Returns whether this member is permanently out of its group. */
    boolean isOut() {
        return route.isOut();
    }

    /**
     * Rejects later offers. Accepted submissions continue, and {@code attempt} still admits new ones. Any thread may
     * call it.
     */
    public void refuseMore() {
        queue.refuseMore();
    }

    /**
     * Submits the request to close {@code ownSession}, and forgets that session without waiting for the outcome. It
     * runs {@code doWork} once to send the request, which may send other entries too. The whole call does nothing
     * unless the session is open, another member leads, and the group's level can close sessions.
     */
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

    /**
     * Returns the reason with which {@code submission} is rejected if it times out unsent. If its level is not
     * committed, that is {@code NOT_UPGRADED}, or {@code NO_LEADER} while this member knows no leader or has never
     * caught up. Otherwise it is {@code OVERLOADED} while {@code isHoldingBack}, and else the route's reason. Any
     * thread may call it.
     */
    private SubmitOutcome.Reason rejectionReason(Submission<?> submission) {
        final Leadership known = leadership.get();
        if (known.level() < submission.level()) {
            return known.hasLeader() ? route.lackOfLevel() : SubmitOutcome.Reason.NO_LEADER;
        }
        return isHoldingBack ? SubmitOutcome.Reason.OVERLOADED : route.rejectionReason();
    }

    /**
     * Admits new submissions, and sends unsent ones as far as the route and the backlog allow. Returns the work count.
     * After a change of the route, all pending entries are sent again. The call also polls and flushes the route,
     * updates {@code backlog} and {@code abandoned}, and begins the early and held submissions whose wait is over.
     */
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
        final int taken = admitQueued(nowNs);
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
        while (sent < MAX_PER_CYCLE && route.isOpen() && !unsent.isEmpty() && requestRoomFor(unsent.peek())
            && send(unsent.peek(), nowNs)) {
            unsent.remove();
            sent++;
        }
        setHoldingBack(route.isOpen() && !unsent.isEmpty() && !requestRoomFor(unsent.peek()));
        return taken + sent + (route.hasGathered() && route.flush() ? 1 : 0);
    }

    /**
     * Returns whether the backlog's window lets {@code next} be sent. A partly sent entry may always continue, so that
     * the leader can reassemble it. After a refusal {@code backlog} remembers that its window was full, which lets the
     * window grow.
     */
    private boolean requestRoomFor(Submission<?> next) {
        return next.sentBytes > 0 || backlog.requestRoom(sentCount());
    }

    /** Returns the number of entries in flight, including abandoned ones. */
    private int sentCount() {
        return pending.sent() + abandoned;
    }

    /** Sets {@code isHoldingBack}, and avoids the volatile write if the value is unchanged. */
    private void setHoldingBack(boolean holdsBack) {
        if (isHoldingBack != holdsBack) {
            isHoldingBack = holdsBack;
        }
    }

    /** Admits up to {@code MAX_PER_CYCLE} submissions from {@code queue}, and returns their number. */
    private int admitQueued(long nowNs) {
        for (int taken = 0; taken < MAX_PER_CYCLE; taken++) {
            final Submission<?> submission = queue.poll();
            if (submission == null) {
                return taken;
            }
            admit(submission, nowNs);
        }
        return MAX_PER_CYCLE;
    }

    /**
     * Starts the timeout of a new submission, and then rejects it or makes it early, held or unsent. It rejects with
     * {@code NO_LEADER} if this member is out of its group, with {@code OVERLOADED} if the wait would be too long, and
     * with {@code NOT_UPGRADED} a close that the group's level does not allow.
     */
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

    /**
     * Returns whether {@code submission} is to be rejected because the expected wait is too long for its timeout. A
     * close is exempt, since it frees memory. So is a duplicate of a pending command, which adds no work and may take
     * effect.
     */
    private boolean wouldWaitTooLong(Submission<?> submission) {
        return backlog.entryNs() > 0 && submission.operation != SessionEntry.CLOSE
            && !(submission.isNamed() && pending.get(submission.id) != null)
            && Backlog.isTooLong(backlog.waitNs(sentCount(), unsent.size() + held.size()), submission.timeoutNs);
    }

    /**
     * Requests {@code ownSession} if held commands need it, and begins as many of them as the session has room for. It
     * makes room by dropping the oldest {@code ownTickets} that are no longer pending.
     */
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

    /**
     * Gives {@code submission} a ticket, encodes its entry, and adds it to {@code pending} and {@code unsent}. If a
     * pending duplicate was sent, this one is claimed for sending at once, since that entry may answer it.
     */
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

    /**
     * Writes the shortest header that the committed level allows in front of the command. In the own session,
     * {@code ticket} is the command's sequence and is added to {@code ownTickets}.
     */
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

    /** Returns the pending submission with this origin and ticket, or null. */
    private Submission<?> findPending(long itsOrigin, long ticket) {
        final Submission<?> submission = pending.get(ticket);
        return submission != null && submission.origin == itsOrigin ? submission : null;
    }

    /** Queues a pending submission in {@code unsent}, to be sent from its first byte. */
    private void schedule(Submission<?> submission) {
        submission.sentBytes = 0;
        pending.countAsSent(submission, false);
        submission.backlogIndex = Long.MAX_VALUE;
        unsent.add(submission);
    }

    /**
     * Passes the entry to the route, unless the submission is done or cannot meet its timeout. Returns true if it can
     * leave {@code unsent}, and false if the rest of its entry has to wait for room. A submission that cannot meet its
     * timeout is abandoned here. Sending a whole entry also claims its pending duplicates for sending.
     */
    private boolean send(Submission<?> submission, long nowNs) {
        if (nowNs - submission.takenNs > submission.timeoutNs) { // checkTimers removes it later
            submission.abandon(rejectionReason(submission), SubmitOutcome.Cause.TIMEOUT);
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

    /**
     * Ends the submission that the leader has no memory for, since it would hold back later ones. The outcome is a
     * rejection only if this member is that leader and no copy can be in any log; otherwise it is unknown. A refusal by
     * another member may update {@code warningToLog}. Does nothing for {@code opening}, or for a ticket that is not
     * pending.
     */
    public void refused(long itsOrigin, long ticket, int leaderId) {
        final Submission<?> submission = findPending(itsOrigin, ticket);
        if (submission != null && submission != opening) {
            pending.remove(submission);
            final boolean isOwnLog = leaderId == nodeId;
            if (!isOwnLog && (refusal == null || cycleNs - refusal.atNs >= WARNING_INTERVAL_NS)) {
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

    /**
     * Returns the last recorded refusal, or null if there was none. Reading does not clear it, and it changes at most
     * once in ten seconds. Any thread may call it.
     */
    public Refusal warningToLog() {
        return refusal;
    }

    /** Returns how many offered submissions are still outstanding. Those of streams do not count. */
    public int size() {
        return queue.size();
    }

    /**
     * Returns when to retry the entries in {@code unsent} or gathered in the route, or {@code Long.MAX_VALUE} if there
     * are none. That is {@code nowNs}, or a quarter of a round trip later if the route is delivering and the backlog
     * holds nothing back. A transport that delivers earlier entries wakes the node sooner.
     */
    public long dueNs(long nowNs) {
        if (unsent.isEmpty() && !route.hasGathered()) {
            return Long.MAX_VALUE;
        }
        // The backlog may widen its window in any cycle.
        return route.isDelivering() && !isHoldingBack ? nowNs + route.roundTripNs() / 4 : nowNs;
    }

    /**
     * Removes the submissions that are done or have timed out, and schedules overdue entries again, with exponential
     * backoff. It is called once in a heartbeat interval. An overdue entry is repeated only once {@code appliedIndex}
     * reaches its {@code backlogIndex}, the leader's last index when it became overdue. The call also empties
     * {@code attemptPool}, and drops {@code opening} if no held command needs it.
     */
    public void checkTimers(long nowNs, long appliedIndex) {
        attemptPool.clear();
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

    /**
     * Ends {@code submission} if it is done or has timed out, and returns whether it did; the caller must then remove
     * it. Ending releases its room in {@code queue}, abandons it unless it is done, and counts its outcome in the
     * metrics. An entry that was ever sent in full then counts in {@code abandoned}.
     */
    private boolean endIfOver(Submission<?> submission, long nowNs) {
        if (!submission.isDone() && nowNs - submission.takenNs < submission.timeoutNs) {
            return false;
        }
        if (submission.copies > 0) {
            abandoned++;
            abandonedIndex = route.leaderIndex();
        }
        queue.release(submission);
        submission.abandon(rejectionReason(submission), SubmitOutcome.Cause.TIMEOUT);
        queue.count(submission);
        return true;
    }

    /**
     * Completes the local submissions that the session entry at {@code index} answers. It is called for each applied
     * session entry, whichever member sent it. If {@code stages} samples that index, it also records the timing.
     */
    public void applied(long index, SessionMachine.Answer answer) {
        if (stages.follows(index)) {
            final long appliedNs = stages.applied();
            deliver(answer);
            stages.answered(appliedNs);
        } else {
            deliver(answer);
        }
    }

    /**
     * Delivers {@code answer} to the submission with its origin and ticket, and to all pending submissions with the
     * same command id.
     */
    private void deliver(SessionMachine.Answer answer) {
        final Submission<?> named = findPending(answer.origin(), answer.ticket());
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

    /**
     * Removes {@code submission} from {@code pending} and completes it, unless {@link #onExpired} moves it to a new
     * session. The answer to {@code opening} sets {@code ownSession}, and a stream's attempt may go to
     * {@code attemptPool}.
     */
    private void deliver(Submission<?> submission, SessionMachine.Answer answer) {
        pending.remove(submission);
        if (submission == opening) {
            opening.answer(answer.outcome());
            adoptOwnSession(opening.outcome.join());
        } else if (submission.usesOwnSession() && answer.outcome() instanceof SubmitOutcome.Unknown<?> unknown
            && unknown.cause() == SubmitOutcome.Cause.SESSION_EXPIRED) {
            onExpired(submission, unknown);
        } else {
            submission.replyBytes = answer.replyBytes();
            finish(submission, answer.outcome());
            if (submission.tryReset()) {
                attemptPool.add(submission);
            }
        }
    }

    /**
     * Sets {@code ownSession} to the reply in {@code outcome}, which must be {@code Applied}, and clears
     * {@code opening}.
     */
    private void adoptOwnSession(SubmitOutcome<Long> outcome) {
        ownSession = ((SubmitOutcome.Applied<Long>) outcome).reply();
        opening = null;
    }

    /**
     * Handles a command whose entry found the own session expired. A member that saw every entry knows that the command
     * was never applied, and holds it for a new session. If a snapshot may cover it, it ends with {@code unknown}. In
     * both cases {@code ownSession} is forgotten if it is still the expired one.
     */
    private void onExpired(Submission<?> submission, SubmitOutcome<?> unknown) {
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

    /**
     * Releases the submission's room in {@code queue}, completes it with {@code outcome}, and counts it in the metrics.
     */
    private void finish(Submission<?> submission, SubmitOutcome<?> outcome) {
        queue.release(submission);
        submission.answer(outcome);
        queue.count(submission);
    }

    /** Notes that a snapshot has replaced the state, so any pending entry may have been applied unseen. */
    public void restored() {
        pending.forEach(submission -> submission.mayBeInSnapshot = true);
    }

    /**
     * Rejects new submissions, and completes all outstanding ones as stopped. It also closes this member's share of
     * {@code alarm}, so call it only once.
     */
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
        assert pending.count(one -> !one.isCountedAsSent && !one.isDone() && !one.isWithdrawn()) <= unsent.size()
            : "a pending submission is sent, or waits to be sent";
        assert fromQueue <= queue.size() : "a submission keeps its room in the queue until it leaves";
        return true;
    }

    private boolean isPending(Submission<?> submission) {
        return pending.get(submission.ticket) == submission;
    }
}
