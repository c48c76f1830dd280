package io.balsa.raft.internal;

import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.host.CommandWindow;
import io.balsa.raft.internal.host.HostLoop;
import io.balsa.raft.internal.host.Visits;

/**
 * Fits a member's duty cycle to its host: commands need a permit, called a place, from the {@link CommandWindow}, and
 * heartbeats go in step with those of other groups. Belongs to the thread that {@linkplain Visits visits} the member. A
 * <i>rest</i> is the time until the next visit.
 *
 * <p>A <i>beat</i> is a multiple of the heartbeat interval on the host's clock. The first cycle after it sends the
 * heartbeats and does the periodic checks, so idle groups share one wake-up and a few datagrams. A beat only brings
 * these forward: the member's own timers stay in force. A follower needs no visit at the beat, since its leader's
 * heartbeat brings one in each interval.
 */
public final class HostedCycle {
    /**
     * Each further batch of this many members has its beats shifted by a fraction of the heartbeat interval, so that a
     * burst of heartbeats fits the transport's window.
     */
    private static final int MEMBERS_PER_BEAT = 128;
    /** Beats are shifted in steps of the heartbeat interval divided by 2 to this power. */
    private static final int PHASE_BITS = 4;
    /** A follower prolongs a long rest by at most this, so that the next heartbeat comes before its own timer. */
    private static final long MAX_SLACK_NS = 16_000_000;
    /** A follower prolongs a long rest by its length divided by this, up to {@code MAX_SLACK_NS}. */
    private static final int SLACKS_PER_REST = 8;
    /** A leader's majority counts as silent when the answers to a heartbeat are overdue by this time. */
    private static final long MAX_SILENCE_NS = 1_000_000_000;
    /** A leader's visit that follows its beat by more than this shows that the host has stalled or lacks CPU. */
    private static final long LATE_BEAT_NS = 100_000_000;

    private final DutyCycle cycle;
    private final RaftCore core;
    private final Visits visits;
    private final CommandWindow window;
    private final CommandWindow.Place place;
    private final long heartbeatNs;
    private final long electionTimeoutNs;
    private long nextBeatNs;
    /** The host's time at the start of the last cycle, from which {@code restNs} counts. */
    private long begunNs;
    private long restNs;
    /** Is true while the member leads and its majority is silent, so that a place would only hold up other groups. */
    private boolean lacksMajority;

    /** Creates the cycle, and makes the member's proposals depend on a place in the host's command window. */
    public HostedCycle(Wiring<?> parts, DutyCycle cycle, HostLoop<?> loop, Visits visits) {
        this.cycle = cycle;
        this.visits = visits;
        cycle.orderForces(false);
        core = parts.core;
        window = loop.commandWindow();
        place = window.newPlace(visits::wake);
        parts.proposals.admitBy(() -> lacksMajority ? place.takeIfUncontended() : place.take());
        parts.freshCheck.admitBy(loop.noOpBudget()::take);
        heartbeatNs = parts.config.heartbeatInterval().toNanos();
        electionTimeoutNs = parts.config.electionTimeout().toNanos();
        // Reversed bits give the phases 0, 1/2, 1/4, 3/4 and so on.
        final int phase = Integer.reverse(loop.members().size() / MEMBERS_PER_BEAT) >>> (Integer.SIZE - PHASE_BITS);
        nextBeatNs = phase * (heartbeatNs >> PHASE_BITS);
    }

    /**
     * Runs one cycle. A late beat is reported to the core, so that CheckQuorum does not count the host's delay as the
     * followers' silence.
     *
     * @param hostNs   the time on the host's clock
     * @param memberNs the time on the member's clock
     * @return false if another thread took over the member during a slow call of the state machine
     */
    public boolean run(long hostNs, long memberNs) {
        begunNs = hostNs;
        final boolean isBeat = hostNs >= nextBeatNs;
        if (isBeat) {
            if (hostNs - nextBeatNs > LATE_BEAT_NS) {
                core.administration().onLateHeartbeat(hostNs - nextBeatNs);
            }
            nextBeatNs = hostNs + heartbeatNs - (hostNs - nextBeatNs) % heartbeatNs;
            cycle.hastenPeriodicWork();
        }
        final int work = cycle.doWork(memberNs);
        if (work == DutyCycle.LOOP_IS_GONE) {
            return false;
        }
        final boolean leads = core.role() == Role.LEADER;
        // A leader that has lost its majority for good says nothing of the other hosts' CPU.
        if (isBeat && core.administration().isHeardSince(memberNs - 2 * electionTimeoutNs)) {
            window.onHeartbeat(core.administration().isHeardSince(memberNs - heartbeatNs - heartbeatNs / 2));
        }
        if (isBeat || lacksMajority) {
            lacksMajority = leads && !core.administration().isHeardSince(memberNs - heartbeatNs - MAX_SILENCE_NS);
        }
        final boolean areCommandsHeld = place.endCycle(leads && !lacksMajority, core.lastIndex(), core.commitIndex());
        restNs = work > 0 ? 0 : areCommandsHeld ? cycle.restWithoutCommandsNs() : cycle.restNs();
        return true;
    }

    /** Ends the visit and schedules the next one, after a {@link #run} that returned true. */
    public void endVisit() {
        if (core.role() != Role.FOLLOWER || core.leaderId() < 0) {
            visits.end(begunNs, restNs, nextBeatNs);
        } else if (restNs > heartbeatNs / 2) {
            final long longerNs = restNs + Math.min(MAX_SLACK_NS, restNs / SLACKS_PER_REST);
            visits.end(begunNs, longerNs, begunNs + longerNs);
        } else {
            visits.end(begunNs, restNs);
        }
    }

    /** Frees the place of a member that has ended. */
    void close() {
        place.release();
    }
}
