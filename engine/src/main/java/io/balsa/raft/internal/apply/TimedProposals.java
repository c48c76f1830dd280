package io.balsa.raft.internal.apply;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.internal.call.Callers;
import io.balsa.raft.internal.call.Proposals;
import io.balsa.raft.internal.call.Reads;
import io.balsa.raft.internal.call.Slots;
import io.balsa.raft.internal.status.Stages;
import io.balsa.raft.shared.BufferGrowth;
import io.balsa.raft.spi.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * Appends commands for a {@link io.balsa.raft.spi.Timed} state machine, with a time entry before them whenever the time
 * has moved.
 */
public final class TimedProposals<R> extends Proposals<R> {
    private final ClusterTime time;
    /** Whether {@code ClusterTime} has let commands pass since the last {@code drain} began. */
    private boolean cycleHasTime;

    public TimedProposals(RaftConfig config, RaftCore core, RaftLog log, Reads reads, Slots slots, Callers callers,
                          Stages stages, BufferGrowth growth, int firstRingBytes, ClusterTime time) {
        super(config, core, log, reads, slots, callers, stages, growth, firstRingBytes);
        this.time = time;
    }

    /**
     * Polls {@link ClusterTime} for timers that are due, and then drains the commands. The result counts a time entry
     * of that poll too, so it may exceed {@code limit} by one.
     */
    @Override
    public int drain(int limit) {
        cycleHasTime = false;
        return time.poll() + super.drain(limit);
    }

    /**
     * Returns whether the log has room for a command, after appending the time entry that must precede it. The answer
     * is also {@code BUSY} while the leader waits to learn the time. It is null if the log lacks the memory. No time is
     * written unless the command had room before.
     */
    @Override
    public RaftLog.@Nullable Room roomFor(int commandLength) {
        final RaftLog.Room room = super.roomFor(commandLength);
        if ((cycleHasTime && !time.hasMoved()) || room != RaftLog.Room.YES) {
            return room;
        }
        cycleHasTime = time.precedeCommands();
        return cycleHasTime ? super.roomFor(commandLength) : RaftLog.Room.BUSY;
    }

    /**
     * Returns when {@code ClusterTime} next has work, such as a timer or a follower's clock reading, or
     * {@code Long.MAX_VALUE}.
     */
    @Override
    public long dueNs() {
        return time.dueNs();
    }
}
