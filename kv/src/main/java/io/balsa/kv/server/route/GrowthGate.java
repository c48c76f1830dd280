package io.balsa.kv.server.route;

import java.util.concurrent.atomic.AtomicLong;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.store.Command;
import io.balsa.kv.store.Footprint;
import io.balsa.kv.store.HeapShare;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.raft.spi.GuardedLogger;

/**
 * Refuses commands by which the state would outgrow the heap of this member or of one that it leads. Asked before a
 * command is proposed: what is in the log is executed by all. Reads, deletes and writes that make a value shorter pass.
 * For any thread.
 */
public final class GrowthGate {
    /** The answer of {@link #admit} to a command that may not be proposed. */
    static final long REFUSED = -1;

    private final KvStateMachine machine;
    private final AtomicLong underWay = new AtomicLong();
    private final Fullness fullness = new Fullness(GuardedLogger.of("io.balsa.kv.server.GrowthGate")::log);
    private volatile long followersLimit = Long.MAX_VALUE;

    public GrowthGate(KvStateMachine machine) {
        this.machine = machine;
    }

    /** Sets the least that a follower's heap has for the state. */
    public void followersLimit(long bytes) {
        followersLimit = bytes;
    }

    /** Returns how large the state may grow. */
    public long limit() {
        return Math.min(machine.share().growth(), followersLimit);
    }

    /** Tells whether the store is full, and logs a change of that. Call it every few seconds at least. */
    public boolean isFull() {
        return fullness.update(machine.heapBytes(), limit(), false, System.nanoTime());
    }

    /** Returns what the command may add, for {@link #settled} when its fate is known, or {@link #REFUSED}. */
    long admit(Command command) {
        final long unpacking = Footprint.unpacking(machine.view(), command);
        final long maxGrowth = Footprint.growthAtMost(command) + unpacking;
        if (maxGrowth == 0 || tryReserve(maxGrowth)) {
            return maxGrowth;
        }
        final long growth = Footprint.growth(machine.view(), command) + unpacking;
        return growth == 0 || tryReserve(growth) ? growth : REFUSED;
    }

    /** Returns by how many bytes the state may still grow. */
    public long room() {
        return Math.max(0, limit() - machine.heapBytes());
    }

    /** Returns the memory that one request may take beside the state, at every member. */
    public long allowance() {
        return HeapShare.allowance(machine.heapBytes(), Math.max(0, room() - underWay.get()));
    }

    /** Admits this growth, for {@link #settled}, if there is room for it. */
    boolean tryReserve(long growth) {
        if (machine.heapBytes() + underWay.addAndGet(growth) <= limit()) {
            return true;
        }
        underWay.addAndGet(-growth);
        return false;
    }

    /** Releases the growth of a command that was applied or refused, or is left to another leader. */
    void settled(long growth) {
        if (growth != 0) {
            underWay.addAndGet(-growth);
        }
    }

    /** Notes that a write is refused, and returns its answer. */
    public KvReply.Failure refusal() {
        fullness.update(machine.heapBytes(), limit(), true, System.nanoTime());
        return new KvReply.Failure(KvReply.Code.OOM, "command not allowed: the state takes "
            + HeapShare.mebibytes(machine.heapBytes()) + " of the " + HeapShare.mebibytes(limit())
            + " that the heap of "
            + "each node has for it; delete keys, or start the nodes with more heap (-Xmx); not executed");
    }
}
