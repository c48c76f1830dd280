package io.balsa.raft.internal.apply;

import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.call.AppendCheck;
import io.balsa.raft.internal.identity.Upgrades;
import io.balsa.raft.internal.peer.FieldRanges;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.internal.time.ElapsedTime;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.Timed;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes the time that all members agree on into the leader's log, before commands and for timers: see {@link Timed}.
 * For a state machine that {@linkplain Timed#countsLifetimes counts lifetimes}, from {@link Levels#MONOTONIC_TIME} on,
 * it writes how much has elapsed. Otherwise it writes the {@linkplain Clocks#agreedMs agreed time}, if that is later
 * than what was written before.
 *
 * <p>A new leader writes none before the entry that opens its term is applied: only then has it seen all times that its
 * predecessors wrote. Commands wait for that, since the last time in the log of an idle group may be days old. The
 * leader counts elapsed time from the moment at which it applied its predecessors' last entry, so no span of time is
 * counted twice. Where the state machine asks for it, the leader counts the {@linkplain Gaps gap} since that entry
 * instead, if that is longer. Commands and reads wait for it.
 */
public final class ClusterTime {
    private static final long NS_PER_MS = 1_000_000;
    /**
     * While a timer runs, the time is written at least once in this many election timeouts, to bound what a restart
     * loses.
     */
    private static final int TIMEOUTS_UNWRITTEN = 10;

    private final RaftCore core;
    private final Configurations configurations;
    private final Upgrades upgrades;
    private final RaftLog log;
    private final Applier<?> applier;
    private final TimedCall<?> call;
    private final Clocks clocks;
    private final ClockWatch watch;
    private final Gaps gaps;
    /** Read anew for each command: the process may have been paused since its cycle began. */
    private final LongSupplier monotonicNs;
    private final long electionTimeoutNs;
    private final long heartbeatNs;
    private final UnsafeBuffer entry = new UnsafeBuffer(new byte[FieldRanges.ELAPSED_TIME_BYTES]);
    /** The last time written, or 0. Once entries hold elapsed times, it matters only that this is positive. */
    private long writtenMs;
    /** The index of the last time entry that this node appended in {@code writtenTerm}, or 0. */
    private long writtenIndex;
    /** The last term in which {@code tryAdoptLastTime} succeeded, even if no time entry was written in it. */
    private long writtenTerm;
    /** How far the agreed time was ahead of the monotonic clock at the last entry of this term. */
    private long writtenAheadMs = Clocks.UNKNOWN;
    /** The log accounts for the time up to this reading of the monotonic clock. */
    private long countedNs;
    /** The last value seen of {@link TimedCall#changes}, which was first seen at {@code seenNs}. */
    private long seenChanges = -1;
    private long seenNs;
    private long nextReviewNs;
    /**
     * Whether the last {@link #review} could not read the state machine's {@linkplain Timed#date date}, since a call
     * was {@linkplain Applier away}.
     */
    private boolean isReviewOwed;
    private BooleanSupplier isHeld = () -> false;
    /** Whether a running timer needs an entry early: none was written for long, or the date has leapt. */
    private boolean isOverdue;
    /** The term in which commands began to wait for other members, and when; 0 while the time is known. */
    private long waitTerm;
    private long waitStartNs;
    /** How far {@code writtenTerm} has got with the gap before it. */
    private Gap gap = Gap.COUNTED;
    /** The time entry of {@code writtenTerm} that reads wait for, or 0. */
    private long gapIndex;
    /** Whether a follower has reported, since the last {@link #review}, that it is no {@linkplain Gaps witness}. */
    private boolean hasNewcomer;

    private enum Gap {
        /** The leader waits for the members' clocks. */
        UNMEASURED,
        /** {@code countedNs} includes the gap, and a timer that ended in it waits for the next entry. */
        ENDS_A_TIMER,
        /** The gap is in the log, or it ends no timer. */
        COUNTED
    }

    public ClusterTime(RaftCore core, Configurations configurations, Upgrades upgrades, RaftLog log,
                       Applier<?> applier, TimedCall<?> call, Clocks clocks, LongSupplier monotonicNs,
                       RaftConfig config) {
        this.core = core;
        this.configurations = configurations;
        this.upgrades = upgrades;
        this.log = log;
        this.applier = applier;
        this.call = call;
        this.clocks = clocks;
        this.monotonicNs = monotonicNs;
        watch = new ClockWatch(clocks, call.countsLifetimes);
        gaps = new Gaps(core, clocks, config);
        electionTimeoutNs = config.electionTimeout().toNanos();
        heartbeatNs = config.heartbeatInterval().toNanos();
        nextReviewNs = clocks.nowNs();
    }

    /** Records that the wall clock of the follower in {@code row} shows {@code millis}. */
    public void onClock(int row, long millis) {
        clocks.onClock(row, millis);
    }

    /** Records a follower's reading of {@code term} in a group that counts gaps: see {@link Gaps#onReading}. */
    public void onClock(int row, long term, long millis, long countMs) {
        clocks.onClock(row, millis);
        gaps.onReading(row, term, millis, countMs);
        hasNewcomer |= countMs == Clocks.UNKNOWN;
    }

    /**
     * Returns the least read index that this leader may give, or {@code Long.MAX_VALUE} while it is unknown. A read at
     * a lower index could show a timer that ended in the gap before this term.
     */
    public long leastReadIndex() {
        if (!countsGaps()) {
            return 0;
        }
        return writtenTerm == core.currentTerm() && gap == Gap.COUNTED ? gapIndex : Long.MAX_VALUE;
    }

    /**
     * Returns whether this leader's reads wait for an entry while its disk is full, and no other leader would have
     * room. That entry is the time entry with the gap, or the no-op of its term, which full followers refuse.
     */
    public boolean lacksRoomForReads() {
        if (core.role() != Role.LEADER) {
            return false;
        }
        final boolean isWaiting = writtenTerm == core.currentTerm() ? gap == Gap.ENDS_A_TIMER && !gaps.hasWitness()
            : countsGaps() && core.commitIndex() < core.readIndex() && gaps.hasLedForATimeout();
        return isWaiting && log.roomFor(entry.capacity()) == RaftLog.Room.DISK_FULL && !core.aMajorityHasRoom();
    }

    /**
     * Returns whether this leader should raise its group from the floor to {@link Levels#GAPS}, which its state machine
     * needs. It first adopts the time, or its commands and reads would wait for the measurement of a gap.
     */
    public boolean wantsGapLevel() {
        final int level = ((Members) configurations.newest()).level();
        return call.countsGaps && level >= Levels.FLOOR && level < Levels.GAPS && writtenTerm == core.currentTerm();
    }

    /** Makes time entries wait while {@code lacksFirstState}. It is called before the first cycle. */
    public void holdWhile(BooleanSupplier lacksFirstState) {
        isHeld = lacksFirstState;
    }

    public ClockWatch watch() {
        return watch;
    }

    /**
     * Appends a time entry on a leader if a timer is due, and sends the clock's reading on a follower. The loop calls
     * it in every cycle, before it takes commands.
     *
     * @return how many entries were written
     */
    int poll() {
        pollChanges();
        gaps.poll(call, applier.isAway(), seenNs);
        final boolean tellsTime = core.role() == Role.LEADER && !lacksLevel() && tryAdoptLastTime() && tryCountGap();
        call.tellLag(!isMonotonic() && (!tellsTime || clocks.lags(writtenMs)));
        if (core.role() != Role.LEADER) {
            clocks.tellLeader(countsGaps(), gaps.ownCountMs());
            return 0;
        }
        if (clocks.nowNs() - nextReviewNs >= 0 || (isReviewOwed && !applier.isAway())) {
            review(tellsTime);
        }
        if (!tellsTime || !hasTimer() || !core.takesCommands()) {
            return 0;
        }
        final long agreedMs = clocks.agreedMs();
        if (!countsElapsed()) {
            return (isOverdue || call.wakeAt <= agreedMs) && agreedMs > writtenMs && write(agreedMs) ? 1 : 0;
        }
        return (isEntryOwed() || call.wakeAt - call.now <= elapsedMs()) && elapsedMs() > 0 && write(agreedMs) ? 1 : 0;
    }

    private boolean isEntryOwed() {
        return isOverdue || gap == Gap.ENDS_A_TIMER;
    }

    /** {@code tellsTime} says whether this leader may write time entries yet. */
    private void review(boolean tellsTime) {
        nextReviewNs = clocks.nowNs() + heartbeatNs;
        final long agreedMs = clocks.agreedMs();
        isOverdue = tellsTime
            && (monotonicNs.getAsLong() - countedNs >= TIMEOUTS_UNWRITTEN * electionTimeoutNs
                || dateHasLeapt(agreedMs) || (countsGaps() && (hasNewcomer || lacksStoredBound())));
        hasNewcomer = false;
        isReviewOwed = applier.isAway();
        if (!tellsTime || agreedMs == Clocks.UNKNOWN) {
            watch.poll(Clocks.UNKNOWN);
        } else if (!countsElapsed()) {
            watch.poll(Math.max(writtenMs, agreedMs) - clocks.ownMs());
        } else if (isReviewOwed) {
            watch.pollClocks();
        } else {
            final long latestMs = latestMs();
            watch.poll(latestMs == Clocks.UNBOUNDED ? Clocks.UNKNOWN
                : ElapsedTime.dateAfter(call.date, elapsedMs(), agreedMs, latestMs) - clocks.ownMs());
        }
    }

    /** Returns whether the state lacks a bound that an entry could give it, as after the raise of the level. */
    private boolean lacksStoredBound() {
        return !applier.isAway() && call.latestDate == Clocks.UNBOUNDED && latestMs() != Clocks.UNBOUNDED;
    }

    private long latestMs() {
        return countsGaps() ? gaps.latestMs(monotonicNs.getAsLong()) : clocks.latestMs();
    }

    /**
     * Appends a time entry ahead of the commands that the leader is about to append, if the time has moved. Commands
     * wait for the predecessors' entries to be applied, for room in the log, and after a leap of the date for a
     * millisecond to elapse. They wait up to an election timeout for missing clock readings, or for a new group to
     * reach the {@linkplain Levels level} of time entries. Apart from that wait, commands pass without a time entry
     * while the group is below that level. So does a command that has to open the term, because the log has no entry of
     * that term yet.
     *
     * @return false if the commands must wait
     */
    boolean precedeCommands() {
        if (lacksLevel()) {
            return checkWaitElapsed() || !upgrades.isJustFounded();
        }
        if (!tryAdoptLastTime()) {
            return core.lastTerm() != core.currentTerm(); // without no-ops, a command has to open the term
        }
        if (!tryCountGap()) {
            return false;
        }
        final long agreedMs = clocks.agreedMs();
        if (!clocks.mayLag(agreedMs)) {
            waitTerm = 0;
        } else if (!checkWaitElapsed()) {
            return false;
        }
        if (!countsElapsed()) {
            countedNs = monotonicNs.getAsLong(); // an upgrade counts from the last command
            return agreedMs <= writtenMs || write(agreedMs);
        }
        return elapsedMs() > 0 ? write(agreedMs) : !dateHasLeapt(agreedMs);
    }

    /** Gives a migration the time that a command would get, and returns false if its raise must wait. */
    public boolean precedeRaise() {
        return core.takesCommands() && precedeCommands();
    }

    /**
     * Writes the time of the wall clocks before the entry that raises the level to {@link Levels#MONOTONIC_TIME}. After
     * that entry the time no longer leaps to the date while a timer runs, so any lag that the time has there would
     * delay every running timer.
     *
     * @param waitedNs how long the upgrade has waited; missing clocks delay it by an election timeout at most
     * @return false if the upgrade is to wait
     */
    public boolean precedeUpgrade(long waitedNs) {
        if (!call.countsLifetimes || lacksLevel() || isMonotonic() || upgrades.target() < Levels.MONOTONIC_TIME) {
            return true;
        }
        if (!core.takesCommands() || !tryAdoptLastTime() || (waitedNs < electionTimeoutNs && clocks.lags(writtenMs))) {
            return false;
        }
        final long agreedMs = clocks.agreedMs();
        return agreedMs <= writtenMs || write(agreedMs);
    }

    /**
     * Tells whether the time that {@link #precedeCommands} wrote is too old for another command. That is so after a
     * millisecond, and only while the monotonic clock advances the time.
     */
    boolean hasMoved() {
        return writtenTerm == core.currentTerm() && countsElapsed() && elapsedMs() > 0;
    }

    /** Returns the whole milliseconds since {@code countedNs}, which the log has yet to account for. */
    private long elapsedMs() {
        return (monotonicNs.getAsLong() - countedNs) / NS_PER_MS;
    }

    /**
     * A known agreed time also counts as a leap while {@code writtenAheadMs} is unknown, as in a new term.
     */
    private boolean dateHasLeapt(long agreedMs) {
        return countsElapsed() && agreedMs != Clocks.UNKNOWN
            && (writtenAheadMs == Clocks.UNKNOWN || aheadMs(agreedMs) - writtenAheadMs > electionTimeoutNs / NS_PER_MS);
    }

    private long aheadMs(long agreedMs) {
        return agreedMs == Clocks.UNKNOWN ? Clocks.UNKNOWN : agreedMs - clocks.nowNs() / NS_PER_MS;
    }

    /**
     * Starts the wait for other members if necessary, and returns whether it has lasted an election timeout. The bound
     * is needed because a member whose state machine is not {@link Timed} never reports its clock.
     */
    private boolean checkWaitElapsed() {
        if (waitTerm != core.currentTerm()) {
            waitTerm = core.currentTerm();
            waitStartNs = clocks.nowNs();
        }
        return clocks.nowNs() - waitStartNs >= electionTimeoutNs;
    }

    /** Returns whether the group's level is too low for time entries. */
    private boolean lacksLevel() {
        return ((Members) configurations.newest()).level() < Levels.SESSIONS;
    }

    /**
     * Returns whether time entries take the elapsed form. The level may be uncommitted, since a later entry is
     * committed only together with the one that raises it.
     */
    private boolean isMonotonic() {
        return call.countsLifetimes && ((Members) configurations.newest()).level() >= Levels.MONOTONIC_TIME;
    }

    /** Returns whether the monotonic clock advances the time. A group's very first time comes from the wall clocks. */
    private boolean countsElapsed() {
        return writtenMs > 0 && isMonotonic();
    }

    private boolean countsGaps() {
        return call.countsGaps && ((Members) configurations.newest()).level() >= Levels.GAPS;
    }

    private void pollChanges() {
        if (!applier.isAway() && seenChanges != call.changes) {
            seenChanges = call.changes;
            seenNs = monotonicNs.getAsLong();
        }
    }

    /**
     * Returns whether this term has adopted the state machine's time. An entry of this term must be applied first, and
     * with it all time entries of earlier leaders.
     */
    private boolean tryAdoptLastTime() {
        if (writtenTerm != core.currentTerm()) {
            if (applier.isAway() || applier.appliedTerm() != core.currentTerm()) {
                return false;
            }
            pollChanges();
            writtenTerm = core.currentTerm();
            writtenMs = call.now;
            writtenIndex = 0;
            writtenAheadMs = Clocks.UNKNOWN;
            countedNs = seenNs;
            gap = countsGaps() && countsElapsed() && call.wakeAt != Timed.NEVER ? Gap.UNMEASURED : Gap.COUNTED;
            gapIndex = 0;
        }
        return true;
    }

    /** Adds the gap before this term to the time that the next entry counts. Returns false until it is measured. */
    private boolean tryCountGap() {
        if (gap != Gap.UNMEASURED) {
            return true;
        }
        final long gapMs = applier.isAway() ? Clocks.UNKNOWN : gaps.measureMs(call.latestDate);
        if (gapMs == Clocks.UNKNOWN) {
            return false;
        }
        countedNs -= Math.max(0, gapMs - elapsedMs()) * NS_PER_MS; // what has elapsed is part of the gap
        final long leapMs = Math.max(elapsedMs(), clocks.agreedMs() - call.date); // a timer may wait for a date
        gap = call.wakeAt - call.now <= leapMs ? Gap.ENDS_A_TIMER : Gap.COUNTED;
        return true;
    }

    /** Returns false if the log has no room now, or the group is not ready for commands. */
    private boolean write(long agreedMs) {
        if (isHeld.getAsBoolean()) {
            return false;
        }
        final RaftLog.Room room = log.roomFor(entry.capacity());
        if (room != RaftLog.Room.YES) {
            if (room == RaftLog.Room.DISK_FULL && gaps.hasWitness()) {
                gap = Gap.COUNTED; // a full disk stops the time, and an election must not stop the reads as well
            }
            return false;
        }
        final long elapsedMs = countsElapsed() ? elapsedMs() : 0;
        countedNs = countsElapsed() ? countedNs + elapsedMs * NS_PER_MS : monotonicNs.getAsLong();
        final int length = isMonotonic() ? TimeEntry.putElapsed(entry, elapsedMs, agreedMs, latestMs())
            : TimeEntry.putAbsolute(entry, agreedMs);
        writtenMs = Math.max(writtenMs, agreedMs);
        writtenAheadMs = isMonotonic() ? aheadMs(agreedMs) : Clocks.UNKNOWN;
        isOverdue = false;
        writtenIndex = core.propose();
        AppendCheck.requireAt(writtenIndex, log.append(core.currentTerm(), RaftLog.TIME, entry, 0, length));
        if (gap == Gap.ENDS_A_TIMER) {
            gap = Gap.COUNTED;
            gapIndex = writtenIndex;
        }
        return true;
    }

    /**
     * Returns whether the state machine is known to wait for a timer. That is false while the last time entry is
     * unapplied, since that entry may fire the timer. It is also false while a call is away.
     */
    private boolean hasTimer() {
        return !applier.isAway() && call.wakeAt != Timed.NEVER
            && (writtenTerm != core.currentTerm() || writtenIndex <= applier.appliedIndex());
    }

    /** Returns when {@link #poll} next has work if no input arrives, or {@code Long.MAX_VALUE} for never. */
    long dueNs() {
        if (core.role() != Role.LEADER) {
            return clocks.readingDueNs();
        }
        if (!hasTimer() || lacksLevel()) {
            return Long.MAX_VALUE;
        }
        if (writtenTerm != core.currentTerm() || !countsElapsed()) {
            return Math.min(nextReviewNs, clocks.dueNs(isOverdue ? writtenMs + 1 : call.wakeAt));
        }
        if (gap == Gap.UNMEASURED) {
            return nextReviewNs;
        }
        final long leftMs = isEntryOwed() ? 1 : Math.clamp(call.wakeAt - call.now, 1, Integer.MAX_VALUE);
        return Math.min(nextReviewNs, countedNs + leftMs * NS_PER_MS);
    }
}
