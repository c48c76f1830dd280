package io.balsa.kv.server.route;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

import io.balsa.admin.OptionNames;
import io.balsa.kv.command.CommandSpec;
import io.balsa.kv.command.CommandTable;
import io.balsa.kv.data.ErrorWords;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Call;
import io.balsa.kv.server.Replica;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.raft.Leadership;
import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome.Reason;
import io.balsa.raft.spi.Levels;

/**
 * Holds back a command until the group has committed the command's feature level, since older members would stop at it.
 * A command with {@link io.balsa.kv.store.Needs} also waits until the state has a cluster time. A {@code Slot} holds
 * one request and, once that is answered, its reply. The class is thread-safe.
 */
public final class LevelGate {
    private static final KvReply.Failure NOT_YET = new KvReply.Failure(KvReply.Code.UNAVAILABLE,
        "the group is starting or has no leader, and cannot take this command yet; not executed. Try again");
    private static final long TIME_POLL_NS = TimeUnit.MILLISECONDS.toNanos(2);
    /** The engine times out a wait for a level. A caller waits this much longer, in case the engine's loop hangs. */
    private static final long SLACK_NS = TimeUnit.SECONDS.toNanos(1);
    /** The level from which the store has all its commands. */
    private static final int FULL_LEVEL =
        CommandTable.all().stream().mapToInt(CommandSpec::level).reduce(Levels.FLOOR, Math::max);

    private final Replica replica;
    private final KvStateMachine machine;

    public LevelGate(Replica replica, KvStateMachine machine) {
        this.replica = replica;
        this.machine = machine;
    }

    /** Returns the highest level that this node knows to be committed. */
    public int level() {
        return replica.leadership().level();
    }

    /**
     * Tells whether the call's level is committed and, if the call has {@code Needs}, the state has a cluster time. A
     * call of level 1 always passes. Does not wait.
     */
    public boolean passes(Call call) {
        final int needed = call.level();
        return needed == Levels.FIRST || (needed <= level() && (!call.hasNeeds() || machine.view().knowsTime()));
    }

    /** Tells whether the calls of all unanswered slots may be submitted. Does not wait. */
    public boolean passes(List<Slot> slots) {
        if (level() >= FULL_LEVEL && machine.view().knowsTime()) {
            return true; // every command passes, so none need be parsed for its level
        }
        for (int i = 0; i < slots.size(); i++) {
            if (isHeld(slots.get(i))) {
                return false;
            }
        }
        return true;
    }

    /** Tells whether the slot is unanswered and its call may not be submitted yet. */
    private boolean isHeld(Slot slot) {
        return slot.reply == null && !passes(slot.call);
    }

    /**
     * Waits until all slots may be submitted, and sets an error as the reply of those that may not. A follower that
     * will forward the batch leaves the wait for the cluster time to the leader. Such a follower does not wait at all
     * if the highest level needed is {@code STORE_TYPES} and its membership has that level.
     *
     * @param reading the batch's consistency; {@code LEADER} means that a follower forwards it
     */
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
        final boolean isDefinite = awaitLevel(needed, deadlineNs);
        held.forEach(slot -> slot.reply = refusal("this command", slot.call.level(), isDefinite));
        // A follower may load a snapshot for long, and leaves the wait for the time to the leader's gate.
        while (!passes(held) && !(reading.equals(Reading.LEADER) && followsLeader())) {
            if (isLate(deadlineNs)) {
                held.stream().filter(this::isHeld).forEach(slot -> slot.reply = NOT_YET);
            } else {
                LockSupport.parkNanos(TIME_POLL_NS);
            }
        }
    }

    /**
     * Waits until level {@code needed} is committed and returns null. Otherwise returns a final error that names
     * {@code what} if the group lacks an upgrade, or else a temporary error.
     */
    public KvReply.Failure await(String what, int needed, long deadlineNs) {
        return refusal(what, needed, awaitLevel(needed, deadlineNs));
    }

    /**
     * Passes to {@code then} what {@link #await(String, int, long)} would return. It does not block, and {@code then}
     * runs on this thread or on the one that ends the wait.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the wait never fails
    public void ask(String what, int needed, Duration timeout, Consumer<KvReply.Failure> then) {
        replica.awaitLevel(needed, timeout)
            .thenAccept(obstacle -> then.accept(refusal(what, needed, isDefinite(obstacle))));
    }

    /**
     * Waits for level {@code needed}, and tells whether the answer is definite: the level is reached, or the group is
     * known to lack an upgrade. Returns false if the wait ended without either.
     */
    private boolean awaitLevel(int needed, long deadlineNs) {
        if (needed <= level()) {
            return true;
        }
        final long leftNs = Math.max(0, deadlineNs - System.nanoTime());
        try {
            return isDefinite(
                replica.awaitLevel(needed, Duration.ofNanos(leftNs)).get(leftNs + SLACK_NS, TimeUnit.NANOSECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (TimeoutException | ExecutionException e) {
            return false;
        }
    }

    /** Tells whether a wait ended definitely: with the level, or with the finding that the group lacks it. */
    private static boolean isDefinite(Optional<Reason> obstacle) {
        return obstacle.map(reason -> reason == Reason.NOT_UPGRADED).orElse(true);
    }

    /**
     * Returns null if level {@code needed} is committed; otherwise a final error if {@code isDefinite}, or a temporary
     * one.
     */
    private KvReply.Failure refusal(String what, int needed, boolean isDefinite) {
        final int level = level();
        if (needed <= level) {
            return null;
        }
        return !isDefinite ? explain(NOT_YET) : KvReply.Failure.error(what + ErrorWords.NEEDS_LEVEL + needed
            + ", and the group is at level " + level + "; not executed. "
            + (level == Levels.FIRST ? "Start all its founders with this program"
                : needed <= Levels.FLOOR ? "It rises by itself unless 'balsa status' names an obstacle"
                    : "Run 'balsa member upgrade' when all nodes are up and run this program"));
    }

    /**
     * Returns {@code failure} with its cause, where that is known: the founders for which this new cluster waits, or
     * what keeps an older one below the floor. Retries of the latter end as OVERLOADED, or at the deadline.
     */
    public KvReply.Failure explain(KvReply.Failure failure) {
        final Optional<String> cause = switch (failure.code()) {
            case UNAVAILABLE -> replica.foundingTrouble().or(this::findFloorTrouble);
            case OVERLOADED -> findFloorTrouble();
            default -> Optional.empty();
        };
        return cause
            .map(why -> new KvReply.Failure(failure.code(), OptionNames.translateForStore(why) + "; not executed"))
            .orElse(failure);
    }

    private Optional<String> findFloorTrouble() {
        return level() > Levels.FIRST && level() < Levels.FLOOR ? replica.status().quorumTrouble() : Optional.empty();
    }

    /** Tells whether another member is known to lead. */
    private boolean followsLeader() {
        final Leadership known = replica.leadership();
        return known.hasLeader() && !known.leads();
    }

    /** Tells whether the deadline has passed or this thread is interrupted. */
    private static boolean isLate(long deadlineNs) {
        return System.nanoTime() - deadlineNs >= 0 || Thread.currentThread().isInterrupted();
    }
}
