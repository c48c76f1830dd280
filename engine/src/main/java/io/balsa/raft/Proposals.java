package io.balsa.raft;

import java.nio.ByteBuffer;
import java.util.Objects;

import io.balsa.raft.core.RaftCore;
import io.balsa.raft.spi.RaftLog;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.ControlledMessageHandler;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/**
 * Carries commands and reads from any thread to the loop thread, and the results back to their callers. The ring bounds
 * them in bytes, the slots in number; when either is full, the caller is refused at once.
 *
 * <pre>
 *   ring record   type COMMAND | 0: slot (int) | 8: when it was offered (long)       | 16: command bytes
 *                 type READ    | 0: slot (int) | 8: how old the state may be (long)
 *   pending       FIFO of (index, slot) of this leadership's entries that are not applied yet
 * </pre>
 */
class Proposals<R> {
    // What an offer answers; RaftNode shows these to callers and describes them.
    static final int ACCEPTED = 1;
    static final int OVERLOADED = -1;
    static final int TOO_LARGE = -2;
    static final int STOPPED = -3;

    private static final int COMMAND = 1;
    private static final int READ = 2;
    private static final int OFFERED = 8;
    private static final int COMMAND_OFFSET = 16;

    private final RaftCore core;
    private final RaftLog log;
    private final Reads reads;
    private final Slots slots;
    private final Callers callers;
    private final Stages stages;
    private final ManyToOneRingBuffer ring;
    private final int maxCommandBytes;
    private final ControlledMessageHandler onRecord = this::onRecord;
    private final ControlledMessageHandler refuse = this::refuse;

    private final long[] pendingIndex;
    private final int[] pendingSlot;
    private final int mask;
    private long head;
    private long tail;

    private volatile boolean stopped;

    Proposals(RaftConfig config, RaftCore core, RaftLog log, Reads reads, Slots slots, Callers callers,
              Stages stages) {
        this.core = core;
        this.log = log;
        this.reads = reads;
        this.slots = slots;
        this.callers = callers;
        this.stages = stages;
        maxCommandBytes = config.maxCommandBytes();
        ring = new ManyToOneRingBuffer(new UnsafeBuffer(
            ByteBuffer.allocateDirect(config.proposalBytes() + RingBufferDescriptor.TRAILER_LENGTH)));
        final int capacity = BitUtil.findNextPositivePowerOfTwo(config.maxPending());
        pendingIndex = new long[capacity];
        pendingSlot = new int[capacity];
        mask = capacity - 1;
    }

    // ---- any thread ------------------------------------------------------------------------------------------------

    int offer(DirectBuffer buffer, int offset, int length, Completion<R> completion) {
        Objects.requireNonNull(completion, "completion");
        buffer.boundsCheck(offset, length); // before the claim: one that is not committed blocks the ring
        if (length > maxCommandBytes) {
            callers.meters().rejected(Outcome.Reason.TOO_LARGE);
            return TOO_LARGE;
        }
        final int code = publish(COMMAND, completion, 0, buffer, offset, length);
        if (code == OVERLOADED) {
            callers.meters().rejected(Outcome.Reason.OVERLOADED);
        }
        return code;
    }

    int offerRead(Reading reading, ReadCompletion completion) {
        Objects.requireNonNull(completion, "completion");
        final int code = publish(READ, completion, reading.maxAgeNs(), null, 0, 0);
        if (code == OVERLOADED) {
            callers.meters().readRefused();
        }
        return code;
    }

    private int publish(int type, Object waiter, long maxAgeNs, DirectBuffer buffer, int offset, int length) {
        if (stopped) {
            return STOPPED;
        }
        final int slot = slots.take(waiter);
        if (slot == Slots.NONE) {
            return OVERLOADED;
        }
        if (stopped) { // looked at again now that stop() can see the slot: it either waits for us or is seen here
            slots.free(slot);
            return STOPPED;
        }
        final int record = ring.tryClaim(type, COMMAND_OFFSET + length);
        if (record < 0) {
            slots.free(slot);
            return OVERLOADED;
        }
        try {
            ring.buffer().putInt(record, slot);
            if (type == READ) {
                ring.buffer().putLong(record + OFFERED, maxAgeNs);
            } else {
                ring.buffer().putLong(record + OFFERED, stages.stamp());
                ring.buffer().putBytes(record + COMMAND_OFFSET, buffer, offset, length);
            }
        } catch (Throwable e) { // another thread has changed the caller's buffer; a claim left open blocks the ring
            ring.abort(record);
            slots.free(slot);
            throw e;
        }
        ring.commit(record);
        return ACCEPTED;
    }

    // ---- the loop thread -------------------------------------------------------------------------------------------

    /** Returns how many commands and reads were taken from the ring. */
    int drain(int limit) {
        return ring.controlledRead(onRecord, limit);
    }

    boolean isIdle() {
        return head == tail && !isWaitedFor();
    }

    /** When {@link #drain} has something to do although nothing was offered. */
    long dueNs() {
        return Long.MAX_VALUE;
    }

    /** Whether something was offered that has not been drained. */
    boolean isWaitedFor() {
        return ring.size() > 0;
    }

    private ControlledMessageHandler.Action onRecord(int type, MutableDirectBuffer buffer, int offset, int length) {
        final int slot = buffer.getInt(offset);
        if (type == READ) {
            reads.ask(slot, buffer.getLong(offset + OFFERED));
            return ControlledMessageHandler.Action.CONTINUE;
        }
        if (!core.takesCommands()) {
            callers.rejected(slot, Outcome.Reason.NOT_LEADER, core.leaderHint());
            return ControlledMessageHandler.Action.CONTINUE;
        }
        final int commandLength = length - COMMAND_OFFSET;
        switch (roomFor(commandLength, slot)) {
            case BUSY -> {
                return ControlledMessageHandler.Action.ABORT; // it stays in the ring, which pushes back on its callers
            }
            case DISK_FULL -> callers.rejected(slot, Outcome.Reason.DISK_FULL, core.leaderId());
            case YES -> {
                final long index = core.propose();
                pendingIndex[(int) tail & mask] = index;
                pendingSlot[(int) tail++ & mask] = slot; // first, so that it is answered even if the log fails now
                AppendCheck.requireAt(index, log.append(core.currentTerm(), RaftLog.COMMAND, buffer,
                    offset + COMMAND_OFFSET, commandLength));
                stages.appended(index, buffer.getLong(offset + OFFERED));
            }
        }
        return ControlledMessageHandler.Action.CONTINUE;
    }

    /** The ring drops a record whose handling throws, so its caller is answered first: nobody else knows the slot. */
    private RaftLog.Room roomFor(int commandLength, int slot) {
        try {
            return roomFor(commandLength);
        } catch (Throwable e) {
            callers.rejected(slot, Outcome.Reason.STOPPED, Outcome.Rejected.NO_LEADER);
            throw e;
        }
    }

    /** Says whether the leader can append a command of this length now. */
    RaftLog.Room roomFor(int commandLength) {
        return log.roomFor(commandLength);
    }

    /** Answers the caller that proposed this entry, if that was here and in this leadership. */
    void applied(long index, R reply) {
        if (head != tail && pendingIndex[(int) head & mask] == index) {
            final int slot = pendingSlot[(int) head++ & mask];
            if (stages.follows(index)) {
                final long appliedNs = stages.applied();
                callers.committed(slot, index, reply);
                stages.answered(appliedNs);
            } else {
                callers.committed(slot, index, reply);
            }
        }
    }

    /** What was under way may still be committed by the next leader: this node cannot tell. */
    void leadershipLost() {
        stages.end();
        abandon(Outcome.Cause.LEADERSHIP_LOST);
    }

    private void abandon(Outcome.Cause cause) {
        while (head != tail) {
            callers.indeterminate(pendingSlot[(int) head++ & mask], cause);
        }
    }

    /** Takes nothing more and answers everything that was taken. A caller in the midst of an offer is waited for. */
    void stop() {
        stopped = true;
        do {
            try {
                abandon(Outcome.Cause.STOPPED);
                reads.stop();
                ring.controlledRead(refuse, Integer.MAX_VALUE);
            } catch (Throwable e) {
                // A completion threw. It was answered; the others still wait.
            }
            Thread.onSpinWait();
        } while (!slots.allAreFree());
    }

    private ControlledMessageHandler.Action refuse(int type, MutableDirectBuffer buffer, int offset, int length) {
        if (type == READ) {
            callers.notReadable(buffer.getInt(offset), Outcome.Reason.STOPPED, Outcome.Rejected.NO_LEADER);
        } else {
            callers.rejected(buffer.getInt(offset), Outcome.Reason.STOPPED, Outcome.Rejected.NO_LEADER);
        }
        return ControlledMessageHandler.Action.CONTINUE;
    }
}
