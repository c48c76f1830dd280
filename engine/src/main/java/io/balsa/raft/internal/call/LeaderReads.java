package io.balsa.raft.internal.call;

import java.util.function.LongSupplier;

import io.balsa.raft.Outcome;
import io.balsa.raft.core.RaftCore;

/**
 * Queues a leader's reads, which wait first for a round (see {@code Rounds}) that confirms that this node still leads,
 * and then for the state machine to reach the read index (thesis §6.4). {@linkplain RaftCore#requestRead Tickets} and
 * read indexes only grow, so one FIFO queue serves both waits.
 */
final class LeaderReads {
    private final RaftCore core;
    private final Callers callers;
    /** See {@link Reads#raiseIndexesTo}. */
    private final LongSupplier leastIndex;
    private long[] ticket = new long[1];
    private long[] readIndex = new long[1];
    private int[] slot = new int[1];
    private int mask;
    private long head;
    private long tail;
    private long confirmedRound;

    LeaderReads(RaftCore core, Callers callers, LongSupplier leastIndex) {
        this.core = core;
        this.callers = callers;
        this.leastIndex = leastIndex;
    }

    /** Grows the ring buffer to hold {@code capacity} reads, which must be a power of two. */
    void widen(int capacity) {
        final long[] widerTicket = RingBuffers.widen(ticket, capacity);
        final long[] widerReadIndex = RingBuffers.widen(readIndex, capacity);
        slot = RingBuffers.widen(slot, capacity);
        ticket = widerTicket;
        readIndex = widerReadIndex;
        mask = slot.length - 1;
    }

    void ask(int aSlot) {
        final long aTicket = core.requestRead();
        if (aTicket == RaftCore.NOT_LEADER) {
            callers.notReadable(aSlot, Outcome.Reason.NOT_LEADER, core.leaderId());
            return;
        }
        add(aSlot, aTicket);
    }

    /** Queues a read that the lease has confirmed, so that it needs no round. */
    void admit(int aSlot) {
        add(aSlot, confirmedRound);
    }

    private void add(int aSlot, long aTicket) {
        final int at = (int) tail++ & mask;
        ticket[at] = aTicket;
        readIndex[at] = core.readIndex();
        slot[at] = aSlot;
    }

    /**
     * Records that a majority has answered heartbeat {@code round}. It leaves completing the reads to {@code serve}.
     */
    void confirm(long round) {
        confirmedRound = round;
    }

    /** Completes the confirmed reads whose read index is at most {@code appliedIndex}, and returns their number. */
    int serve(long appliedIndex) {
        int served = 0;
        final long least = head == tail ? 0 : leastIndex.getAsLong();
        while (head != tail && least <= appliedIndex) {
            final int at = (int) head & mask;
            if (ticket[at] > confirmedRound || readIndex[at] > appliedIndex) {
                break;
            }
            head++;
            served++;
            callers.readable(slot[at], Math.max(readIndex[at], least));
        }
        return served;
    }

    void stop() {
        refuse(Outcome.Reason.STOPPED, Outcome.Rejected.NO_LEADER);
    }

    /** Refuses all queued reads, even confirmed ones. */
    void refuse(Outcome.Reason reason, int leaderHint) {
        while (head != tail) {
            callers.notReadable(slot[(int) head++ & mask], reason, leaderHint);
        }
    }
}
