package io.balsa.raft.internal.status;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

import io.balsa.raft.Outcome;
import io.balsa.raft.RaftMetrics;
import io.balsa.raft.core.Role;

/** Counts elections by a node's changes of role, and reports them to Flight Recorder. Belongs to the loop. */
public final class ElectionMeters {
    private final AtomicReference<EarlyElection> unlogged = new AtomicReference<>();
    private long timeouts;
    private long started;
    private long leaderChanges;
    private long startedEarly;
    private long ledTerm = -1;
    /** The event of the election under way; null while there is a leader, or without Flight Recorder. */
    private FlightEvents.Election event;

    /** Describes a campaign in {@code term} that a crash hint about the former leader has caused. */
    public record EarlyElection(int leaderId, long term) {
        public String describe() {
            return "leader " + leaderId + " seems to have ended, since its port is closed: the election for term "
                + term + " began before the timeout. If that node still runs, look for a firewall that rejects its"
                + " traffic";
        }
    }

    public void campaignsEarly(int leaderId, long term) {
        startedEarly++;
        unlogged.set(new EarlyElection(leaderId, term));
    }

    /** Returns the newest early election, once. Any thread may call it. */
    public Optional<EarlyElection> takeEarlyElection() {
        return Optional.ofNullable(unlogged.getAndSet(null));
    }

    public long startedEarly() {
        return startedEarly;
    }

    public void roleChanged(Role role, long term, int leaderId) {
        timeouts += role == Role.PRE_CANDIDATE ? 1 : 0;
        started += role == Role.CANDIDATE ? 1 : 0;
        if (event == null && FlightEvents.areWanted()) {
            event = new FlightEvents.Election();
            event.begin();
        }
        if (leaderId != Outcome.Rejected.NO_LEADER) {
            if (term != ledTerm) {
                ledTerm = term;
                leaderChanges++;
                if (event != null) {
                    event.report(term, leaderId);
                }
            }
            event = null;
        }
    }

    public RaftMetrics.Elections read() {
        return new RaftMetrics.Elections(timeouts, started, leaderChanges);
    }
}
