package io.balsa.kv.server.route;

import java.util.concurrent.atomic.AtomicLong;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.store.Command;
import io.balsa.kv.store.Footprint;
import io.balsa.kv.store.HeapShare;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.raft.shared.GuardedLogger;

/**
 * Refuses commands by which the state would outgrow the heap of this member or of a follower. The gate is asked before
 * a command is proposed, since every member must execute what is in the log. Reads and deletes always pass, as do
 * writes of level 1 that shorten a value. The class is thread-safe.
 */
public final class GrowthGate {
    /** The answer of {@link #admit} to a command that may not be proposed. */
    static final long REFUSED = -1;

    private final KvStateMachine machine;
    /** The bytes of growth that are reserved for commands in flight. */
    private final AtomicLong reservedBytes = new AtomicLong();
    private final Fullness fullness = new Fullness(GuardedLogger.of("io.balsa.kv.server.GrowthGate")::log);
    private volatile long followersLimit = Long.MAX_VALUE;

    public GrowthGate(KvStateMachine machine) {
        this.machine = machine;
    }

    /** Replaces the followers' limit on the state's size. The caller passes the smallest of their limits. */
    public void followersLimit(long bytes) {
        followersLimit = bytes;
    }

    /** Returns the size in bytes to which the state may grow: the lower of this member's and the followers' limit. */
    public long limit() {
        return Math.min(machine.share().growth(), followersLimit);
    }

    /**
     * Tells whether the store is full, and logs a change of that. Call it every few seconds at least. A store that is
     * close to its limit counts as full, and stays so until it has shrunk by a margin.
     */
    public boolean isFull() {
        return fullness.update(machine.heapBytes(), limit(), false, System.nanoTime());
    }

    /**
     * Reserves the bytes by which {@code command} may grow the state and returns them, or returns {@link #REFUSED}. The
     * caller passes the bytes to {@link #settled} when the outcome is known. A cheap upper bound is tried first, and if
     * that does not fit, the growth given the current values.
     */
    long admit(Command command) {
        final long unpacking = Footprint.unpacking(machine.view(), command);
        final long maxGrowth = Footprint.growthAtMost(command) + unpacking;
        if (maxGrowth == 0 || tryReserve(maxGrowth)) {
            return maxGrowth;
        }
        final long growth = Footprint.growth(machine.view(), command) + unpacking;
        return growth == 0 || tryReserve(growth) ? growth : REFUSED;
    }

    /** Returns {@code limit()} minus the state's size, at least 0. The {@code reservedBytes} are not subtracted. */
    public long room() {
        return Math.max(0, limit() - machine.heapBytes());
    }

    /**
     * Returns the memory that one request may take beside the state, at every member. {@code HeapShare.allowance}
     * derives these bytes from the state's size and the unreserved part of {@code room()}.
     */
    public long allowance() {
        return HeapShare.allowance(machine.heapBytes(), Math.max(0, room() - reservedBytes.get()));
    }

    /**
     * Reserves {@code growth} bytes until {@link #settled}, and returns false if they would exceed the limit. In that
     * case nothing stays reserved.
     */
    boolean tryReserve(long growth) {
        if (machine.heapBytes() + reservedBytes.addAndGet(growth) <= limit()) {
            return true;
        }
        reservedBytes.addAndGet(-growth);
        return false;
    }

    /** Releases the growth of a command that was applied or refused, or is left to another leader. */
    void settled(long growth) {
        if (growth != 0) {
            reservedBytes.addAndGet(-growth);
        }
    }

    /** Reports a refused write to {@code fullness}, and returns its OOM error. */
    public KvReply.Failure refusal() {
        fullness.update(machine.heapBytes(), limit(), true, System.nanoTime());
        return new KvReply.Failure(KvReply.Code.OOM, "command not allowed: the state takes "
            + HeapShare.mebibytes(machine.heapBytes()) + " of the " + HeapShare.mebibytes(limit())
            + " that the heap of "
            + "each node has for it; delete keys, or start the nodes with more heap (-Xmx); not executed");
    }
}
