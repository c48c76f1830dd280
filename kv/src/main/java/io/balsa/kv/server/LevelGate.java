package io.balsa.kv.server;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.Reading;

/**
 * Keeps the commands of level 2 out of a group of level 1, whose older programs would stop at them. A time in the state
 * proves level 2: only then a leader writes one, and every later entry follows it. For any thread.
 */
final class LevelGate {
    private static final KvReply AT_LEVEL_1 = KvReply.Failure.error("this command needs level 2, and the group is at "
        + "level 1; not executed. When all nodes are up and run this program, run 'balsa member upgrade'");
    private static final KvReply NOT_KNOWN = new KvReply.Failure(KvReply.Code.UNAVAILABLE,
        "no leader has told this node the group's level and time yet; not executed");
    /** A new group raises its level by itself, a moment after its first election. */
    private static final long FOUNDING_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(2);

    private final KvStateMachine machine;
    private final Supplier<RaftStatus> status;
    private final AtomicReference<Long> firstLeaderNs = new AtomicReference<>();

    LevelGate(KvStateMachine machine, Supplier<RaftStatus> status) {
        this.machine = machine;
        this.status = status;
    }

    /** Tells whether all slots may be submitted. Does not wait. */
    boolean passes(List<Slot> slots) {
        return machine.view().knowsTime() || slots.stream().noneMatch(LevelGate::isHeld);
    }

    /** Waits until all slots may be submitted, or refuses those of level 2. */
    void await(List<Slot> slots, Reading reading, long deadlineNs) {
        while (!passes(slots)) {
            final RaftStatus now = status.get();
            final long nowNs = System.nanoTime();
            final boolean hasLeader = now.leaderId() != Outcome.Rejected.NO_LEADER;
            final boolean isAtLevel1 = hasLeader && now.members().membership().level() == 1;
            if (hasLeader && !isAtLevel1 && now.leaderId() != now.nodeId() && reading.equals(Reading.LEADER)) {
                return; // this node may load a snapshot for long; the leader has a gate of its own
            }
            if (isAtLevel1) {
                firstLeaderNs.compareAndSet(null, nowNs);
            }
            if (nowNs - deadlineNs >= 0 || Thread.currentThread().isInterrupted()
                || (isAtLevel1 && nowNs - firstLeaderNs.get() >= FOUNDING_NS)) {
                slots.stream().filter(LevelGate::isHeld)
                    .forEach(slot -> slot.reply = isAtLevel1 ? AT_LEVEL_1 : NOT_KNOWN);
            } else {
                LockSupport.parkNanos(POLL_NS);
            }
        }
    }

    private static boolean isHeld(Slot slot) {
        return slot.reply == null && slot.call.isOfLevel2();
    }
}
