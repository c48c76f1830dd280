package io.balsa.raft;

import io.balsa.raft.core.RaftCore;
import io.balsa.raft.spi.RaftLog;

/** Commands for a state machine that is told the time: an entry that says it goes before those of a cycle. */
final class TimedProposals<R> extends Proposals<R> {
    private final ClusterTime time;
    private boolean cycleHasTime;

    TimedProposals(RaftConfig config, RaftCore core, RaftLog log, Reads reads, Slots slots, Callers callers,
                   Stages stages, ClusterTime time) {
        super(config, core, log, reads, slots, callers, stages);
        this.time = time;
    }

    @Override
    int drain(int limit) {
        cycleHasTime = false;
        return time.look() + super.drain(limit);
    }

    @Override
    RaftLog.Room roomFor(int commandLength) {
        final RaftLog.Room room = super.roomFor(commandLength);
        if (cycleHasTime || room != RaftLog.Room.YES) {
            return room;
        }
        cycleHasTime = time.precedeCommands();
        return cycleHasTime ? super.roomFor(commandLength) : RaftLog.Room.BUSY;
    }

    @Override
    long dueNs() {
        return time.dueNs();
    }
}
