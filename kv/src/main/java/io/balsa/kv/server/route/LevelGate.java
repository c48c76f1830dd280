package io.balsa.kv.server.route;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Call;
import io.balsa.kv.server.Replica;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.raft.Leadership;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.Reading;
import io.balsa.raft.spi.Levels;

/**
 * Holds back a command until the group has committed its level, since older members would stop at it. A command with
 * {@link io.balsa.kv.store.Needs} also waits for the first time in the state. For any thread.
 */
public final class LevelGate {
    private static final KvReply.Failure NOT_YET = new KvReply.Failure(KvReply.Code.UNAVAILABLE,
        "the group is starting or has no leader, and cannot take this command yet; not executed. Try again");
    /** Any group may rise by itself a moment after its first election. */
    private static final long FIRST_TERM_NS = TimeUnit.SECONDS.toNanos(2);
    /** Founders that hear each other and stay at level 1 for so long have an older program among them. */
    private static final long FOUNDING_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long TIME_POLL_NS = TimeUnit.MILLISECONDS.toNanos(2);
    /** Longer, since at level 1 each poll takes a turn of the node's loop. */
    private static final long LEVEL_POLL_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Says since when this node has seen its group at level 1 in the same way. */
    private record AtFirstLevel(boolean foundersHaveMet, long sinceNs) {
    }

    private final Replica replica;
    private final KvStateMachine machine;
    private final AtomicReference<AtFirstLevel> atFirstLevel = new AtomicReference<>();

    public LevelGate(Replica replica, KvStateMachine machine) {
        this.replica = replica;
        this.machine = machine;
    }

    /** Returns the highest level that this node knows to be committed. */
    public int level() {
        return replica.leadership().level();
    }

    /** Tells whether a call may be submitted. Does not wait. */
    public boolean passes(Call call) {
        final int needed = call.level();
        return needed == Levels.FIRST || (needed <= level() && (!call.hasNeeds() || machine.view().knowsTime()));
    }

    /** Tells whether all slots may be submitted. Does not wait. */
    public boolean passes(List<Slot> slots) {
        if (level() >= Levels.newest() && machine.view().knowsTime()) {
            return true; // every command does, and none need be parsed for its level
        }
        for (int i = 0; i < slots.size(); i++) {
            if (isHeld(slots.get(i))) {
                return false;
            }
        }
        return true;
    }

    private boolean isHeld(Slot slot) {
        return slot.reply == null && !passes(slot.call);
    }

    /** Waits until all slots may be submitted, or refuses those that may not. */
    public void await(List<Slot> slots, Reading reading, long deadlineNs) {
        final List<Slot> held = slots.stream().filter(this::isHeld).toList();
        if (held.isEmpty()) {
            return;
        }
        final int needed = held.stream().mapToInt(slot -> slot.call.level()).max().orElseThrow();
        if (needed == Levels.STORE_TYPES && reading.equals(Reading.LEADER) && followsLeader()
            && replica.status().members().membership().level() >= needed) {
            return; // a follower that awaits a snapshot learns of no commit; the leader has a gate of its own
        }
        final boolean isSettled = awaitLevel(needed, deadlineNs);
        held.forEach(slot -> slot.reply = refusal("this command", slot.call.level(), isSettled));
        // A follower may load a snapshot for long, and leaves the wait for the time to the leader's gate.
        while (!passes(held) && !(reading.equals(Reading.LEADER) && followsLeader())) {
            if (isLate(deadlineNs)) {
                held.stream().filter(this::isHeld).forEach(slot -> slot.reply = NOT_YET);
            } else {
                LockSupport.parkNanos(TIME_POLL_NS);
            }
        }
    }

    /** Waits until a level is committed and returns null, or returns the refusal of what needs it. */
    public KvReply.Failure await(String what, int needed, long deadlineNs) {
        return refusal(what, needed, awaitLevel(needed, deadlineNs));
    }

    /** Returns false when time is up and the group may have the level, or be about to reach it. */
    private boolean awaitLevel(int needed, long deadlineNs) {
        for (Leadership known = replica.leadership(); known.level() < needed; known = replica.leadership()) {
            final boolean isLate = isLate(deadlineNs);
            if (known.hasLeader()
                && (known.level() >= Levels.MEMBERS ? catchUp(deadlineNs) : staysAtFirstLevel(isLate))) {
                break;
            } else if (isLate) {
                return false;
            }
            LockSupport.parkNanos(LEVEL_POLL_NS);
        }
        return true;
    }

    /** A node that lags must not deny an upgrade that was acknowledged. */
    private boolean catchUp(long deadlineNs) {
        final ReadBarrier barrier = new ReadBarrier(Reading.ANYWHERE);
        barrier.ask(replica);
        return barrier.await(deadlineNs) instanceof Route.Result.Answered;
    }

    /** At level 1 a follower gets no read index, so the log and the time that has passed decide. */
    private boolean staysAtFirstLevel(boolean isLate) {
        final RaftStatus status = replica.status();
        if (status.members().membership().level() > Levels.FIRST) {
            return false; // a higher one is about to be committed
        }
        if (!status.voter() || status.snapshots().receiving() > 0) {
            return false; // this node lacks the group's log, and with it the level
        }
        final boolean haveMet =
            replica.upgradesByItself() && status.peers().stream().allMatch(RaftStatus.Peer::connected);
        final long nowNs = System.nanoTime();
        final long sinceNs = atFirstLevel.updateAndGet(
            seen -> seen != null && seen.foundersHaveMet == haveMet ? seen : new AtFirstLevel(haveMet, nowNs)).sinceNs;
        return haveMet ? nowNs - sinceNs >= FOUNDING_NS : isLate || nowNs - sinceNs >= FIRST_TERM_NS;
    }

    private KvReply.Failure refusal(String what, int needed, boolean isSettled) {
        final int level = level();
        if (needed <= level) {
            return null;
        }
        return !isSettled ? NOT_YET : KvReply.Failure.error(what + " needs level " + needed
            + ", and the group is at level " + level + "; not executed. "
            + (level == Levels.FIRST ? "If the group is new, start all its founders; otherwise run" : "Run")
            + " 'balsa member upgrade' when all nodes are up and run this program");
    }

    private boolean followsLeader() {
        final Leadership known = replica.leadership();
        return known.hasLeader() && !known.leads();
    }

    private static boolean isLate(long deadlineNs) {
        return System.nanoTime() - deadlineNs >= 0 || Thread.currentThread().isInterrupted();
    }
}
