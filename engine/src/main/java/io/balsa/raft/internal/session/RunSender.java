package io.balsa.raft.internal.session;

import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.internal.call.Backlog;

/**
 * Sends the pending runs of {@link Submissions} to the leader until they are answered or abandoned. Repeating an entry
 * is always safe, so each is sent again to a new leader, and when it is overdue. While the state machine lags, the
 * {@link Backlog} limits the entries in flight. Only the loop thread calls a method, unless its comment says otherwise.
 *
 * <p>With assertions enabled, {@link #checkTimers} checks these invariants:
 * <ol>
 *   <li>A pending run is in {@code unsent} exactly if it is not sent. All other runs there are empty.
 *   <li>The counts of {@code pending} are those of its runs.
 * </ol>
 */
final class RunSender {
    private static final int MAX_PER_CYCLE = 1024;
    /** The wait before an entry is sent again doubles at most this many times. */
    private static final int MAX_DOUBLINGS = 3;

    private final PendingRuns pending;
    private final LeaderRoute route;
    private final Backlog backlog;
    /** A sent entry first becomes overdue after this time plus a round trip. */
    private final long resendNs;
    /** Ends a submission that has left {@code pending} without its answer. */
    private final Consumer<Submission<?>> timeOut;
    /** Holds the pending runs that are to be sent, or sent again. */
    private final Queue<SubmissionRun> unsent = new ArrayDeque<>();
    private long cycleNs;
    /**
     * Counts the sent entries whose callers have given up. They occupy the backlog's window until
     * {@code abandonedIndex} is applied.
     */
    private int abandoned;
    private long abandonedIndex;
    /** True while {@code unsent} waits for the backlog's window, although a leader is known. */
    private volatile boolean isHoldingBack;
    private boolean isStopped;

    RunSender(PendingRuns pending, LeaderRoute route, Backlog backlog, long resendNs, Consumer<Submission<?>> timeOut) {
        this.pending = pending;
        this.route = route;
        this.backlog = backlog;
        this.resendNs = resendNs;
        this.timeOut = timeOut;
    }

    /** Brings the route, the backlog and {@link #sentCount} up to date, since admission depends on them. */
    void beginCycle(long nowNs) {
        assert pending.sent() >= 0 && pending.sent() <= pending.size() : "only pending submissions count as sent";
        cycleNs = nowNs;
        route.poll();
        backlog.follow(route.leaderIndex());
        if (abandoned > 0 && backlog.appliedIndex() >= abandonedIndex) {
            abandoned = 0;
        }
    }

    /**
     * Sends as much as the route and the backlog allow, and returns the work count. After a change of the route, all
     * pending entries are sent again.
     */
    int sendUnsent() {
        if (pending.isEmpty()) {
            unsent.clear();
            route.dropGathered();
            setHoldingBack(false);
            return 0;
        }
        if (route.update()) {
            abandoned = 0;
            unsent.clear();
            for (SubmissionRun run = pending.first(); run != null; run = run.later) {
                run.repeats = 0;
                schedule(run);
            }
        }
        int work = 0;
        while (work < MAX_PER_CYCLE && route.isOpen() && !unsent.isEmpty()) {
            final SubmissionRun run = unsent.element();
            work += run.isEmpty() ? 0 : send(run, Math.min(MAX_PER_CYCLE - work, requestRoomFor(run)));
            if (!run.isSent && !run.isEmpty()) {
                break;
            }
            unsent.remove();
        }
        setHoldingBack(route.isOpen() && !unsent.isEmpty() && requestRoomFor(unsent.element()) == 0);
        return work + (route.hasGathered() && route.flush() ? 1 : 0);
    }

    /**
     * Returns how many entries the backlog's window lets go. A partly sent entry may always continue, so that the
     * leader can reassemble it. After a refusal {@code backlog} remembers that its window was full, which lets the
     * window grow.
     */
    private int requestRoomFor(SubmissionRun next) {
        return Math.max(route.hasBegun(next) ? 1 : 0, backlog.requestRoom(sentCount()));
    }

    /** Returns the number of entries in flight, including abandoned ones. */
    int sentCount() {
        return pending.sent() + abandoned;
    }

    /** Avoids the volatile write if the value is unchanged. */
    private void setHoldingBack(boolean holdsBack) {
        if (isHoldingBack != holdsBack) {
            isHoldingBack = holdsBack;
        }
    }

    /** Returns whether entries wait for the backlog's window. Any thread may call it. */
    boolean isHoldingBack() {
        return isHoldingBack;
    }

    void schedule(SubmissionRun run) {
        pending.countAsSent(run, false);
        run.backlogIndex = Long.MAX_VALUE;
        unsent.add(run);
    }

    /**
     * Passes up to {@code room} entries of an unsent run to the route, and ends the submissions among them that are
     * over or cannot meet their timeouts. Returns how many it sent or ended. If some have to wait, the sent ones become
     * a run of their own.
     */
    private int send(SubmissionRun run, int room) {
        run.isSealed = true;
        final boolean mayBeLate = cycleNs > run.deadlineNs || backlog.entryNs() > 0;
        final IntPredicate claims = next -> run.has(next) && claim(run, next, mayBeLate);
        int sent = 0;
        int ended = 0;
        int place = run.next(0);
        while (place < SubmissionRun.END && sent < room && !isStopped) {
            if (!claims.test(place)) {
                abandon(run, place);
                ended++;
            } else {
                final int taken = route.send(run, place, room - sent, claims);
                if (taken == 0) {
                    break;
                }
                claimCopies(run, place, taken);
                sent += taken;
                place += taken;
            }
            place = run.next(place);
        }
        if (sent > 0) {
            final SubmissionRun gone = place == SubmissionRun.END ? run : pending.splitBefore(run, place);
            gone.routeBytes = route.forwardedBytes();
            gone.sentNs = cycleNs;
            gone.copies++;
            pending.countAsSent(gone, true);
        }
        return sent + ended;
    }

    /** Claims the submission at {@code place} for sending, and returns false if it is to be abandoned instead. */
    private boolean claim(SubmissionRun run, int place, boolean mayBeLate) {
        if (run.header.stream() != null) {
            return !run.isOver(place);
        }
        final Submission<?> submission = run.at(place);
        if (mayBeLate) {
            if (cycleNs > submission.deadlineNs()) {
                return false;
            }
            final int ahead = run.sizeBefore(place); // they have left, and pending has yet to count them as sent
            if (!submission.isClaimed() && submission.operation != SessionEntry.CLOSE
                && backlog.waitNs(sentCount() + ahead, 0) > submission.deadlineNs() - cycleNs) {
                submission.giveUp(SubmitOutcome.Reason.OVERLOADED, SubmitOutcome.Cause.TIMEOUT);
            }
        }
        return submission.claimForSending();
    }

    /** Claims the copies of sent commands, since those entries may answer them. */
    private void claimCopies(SubmissionRun run, int from, int count) {
        if (run.at(from).isNamed()) {
            for (int place = from; place < from + count; place++) {
                pending.claimCopies(run.header.session(), run.firstSequence + place);
            }
        }
    }

    /**
     * Returns when to retry the entries in {@code unsent} or gathered in the route, or {@code Long.MAX_VALUE} if there
     * are none. A transport that delivers earlier entries wakes the node sooner.
     */
    long dueNs(long nowNs) {
        if (unsent.isEmpty() && !route.hasGathered()) {
            return Long.MAX_VALUE;
        }
        // The backlog may widen its window in any cycle.
        final long retryNs = route.isDelivering() && !isHoldingBack ? nowNs + route.roundTripNs() / 4 : nowNs;
        return Math.min(retryNs, nextDeadlineNs());
    }

    /** Returns when the next entry to send times out and makes way for the others, or {@code Long.MAX_VALUE}. */
    private long nextDeadlineNs() {
        final SubmissionRun run = unsent.peek();
        return run == null || run.isEmpty() || run.header.stream() != null ? Long.MAX_VALUE
            : run.at(run.next(0)).deadlineNs();
    }

    /** Abandons the submissions that are over, and schedules overdue runs again. */
    void checkTimers(long nowNs, long appliedIndex) {
        assert checkRuns();
        final long settledBytes = route.settledBytes();
        final long overdueNs = resendNs + route.roundTripNs();
        for (final SubmissionRun run : pending.toList()) {
            abandonWhatIsOver(run, nowNs);
            if (run.routeBytes > settledBytes) {
                run.sentNs = nowNs;
            } else if (run.isSent && nowNs - run.sentNs >= overdueNs << Math.min(run.repeats, MAX_DOUBLINGS)) {
                // Its entries may be among those that the leader had by then, and only wait to arrive and be applied.
                run.backlogIndex = Math.min(run.backlogIndex, route.leaderIndex());
                if (appliedIndex >= run.backlogIndex) {
                    run.repeats++;
                    schedule(run);
                }
            }
        }
        unsent.removeIf(SubmissionRun::isEmpty);
    }

    private void abandonWhatIsOver(SubmissionRun run, long nowNs) {
        final boolean isDue = nowNs >= run.deadlineNs;
        for (int place = run.next(0); place < SubmissionRun.END; place = run.next(place + 1)) {
            if (run.isOver(place) || (isDue && nowNs >= run.at(place).deadlineNs())) {
                abandon(run, place);
            }
        }
    }

    /** Removes a pending submission without its answer. */
    private void abandon(SubmissionRun run, int place) {
        if (run.copies > 0) {
            abandoned++;
            abandonedIndex = route.leaderIndex();
        }
        final Submission<?> submission = pending.remove(run, place);
        if (run.header.stream() == null) {
            timeOut.accept(submission);
        }
    }

    /** Ends the sending, even within a run: an action that is chained to a timeout may stop the member. */
    void stop() {
        isStopped = true;
    }

    /** Asserts the invariants in linear time. Returns true, so that the call can stand in an assertion. */
    private boolean checkRuns() {
        final Set<SubmissionRun> toSend = new HashSet<>(unsent);
        int size = 0;
        int sent = 0;
        for (SubmissionRun run = pending.first(); run != null; run = run.later) {
            final boolean waits = toSend.remove(run);
            assert run.isSent != waits : "a pending run is sent, or waits to be sent";
            size += run.size();
            sent += run.isSent ? run.size() : 0;
        }
        assert toSend.stream().allMatch(SubmissionRun::isEmpty) : "an unsent submission is pending";
        assert size == pending.size() && sent == pending.sent() : "the counts of pending submissions are exact";
        return true;
    }
}
