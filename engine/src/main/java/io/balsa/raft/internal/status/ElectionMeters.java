package io.balsa.raft.internal.status;

import io.balsa.raft.Outcome;
import io.balsa.raft.RaftMetrics;
import io.balsa.raft.core.Role;

/** Counts elections by a node's changes of role, and reports them to Flight Recorder. Belongs to the loop. */
public final class ElectionMeters {
    private long timeouts;
    private long started;
    private long leaderChanges;
    private long ledTerm = -1;
    /** The event of the election under way; null while there is a leader, or without Flight Recorder. */
    private FlightEvents.Election event;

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
