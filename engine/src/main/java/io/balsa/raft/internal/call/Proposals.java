package io.balsa.raft.internal.call;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.balsa.raft.Completion;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.ReadCompletion;
import io.balsa.raft.Reading;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.internal.status.Stages;
import io.balsa.raft.spi.BufferGrowth;
import io.balsa.raft.spi.MemoryBudget;
import io.balsa.raft.spi.RaftLog;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.ControlledMessageHandler;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Carries commands and reads from any thread to the loop thread, and the results back to their callers. The ring bounds
 * them in bytes, the slots in number; when either is full, the caller is refused at once. Both start small,
 * and grow to their limits as the load needs it.
 *
 * <pre>
 *   ring record   type COMMAND | 0: slot (int) | 8: when it was offered (long)       | 16: command bytes
 *                 type LONG    | as COMMAND, with the bytes in {@link LongCommands}
 *                 type READ    | 0: slot (int) | 8: how old the state may be (long)
 *   pending       FIFO of (index, slot) of this leadership's entries that are not applied yet
 * </pre>
 */
public class Proposals<R> {
    // What an offer answers; RaftNode shows these to callers and describes them.
    public static final int ACCEPTED = 1;
    public static final int OVERLOADED = -1;
    public static final int TOO_LARGE = -2;
    public static final int STOPPED = -3;

    /** The first ring of a member that has its process to itself. */
    public static final int FIRST_RING_BYTES = 1 << 20;

    private static final int COMMAND = 1;
    private static final int READ = 2;
    private static final int LONG = 3;
    private static final int OFFERED = 8;
    private static final int COMMAND_OFFSET = 16;

    private final RaftCore core;
    private final RaftLog log;
    private final Reads reads;
    private final Slots slots;
    private final Callers callers;
    private final Stages stages;
    private final ProposalRing rings;
    private final LongCommands longCommands;
    private final int maxCommandBytes;
    private final ControlledMessageHandler onRecord = this::onRecord;
    private final ControlledMessageHandler refuse = this::refuse;

    private long[] pendingIndex = new long[1];
    private int[] pendingSlot = new int[1];
    private int mask;
    /** The queues of commands and reads have room for all slots below this one. */
    private int queuedSlots;
    private long head;
    private long tail;

    private volatile boolean stopped;
    private volatile boolean isRefusing;
    /** Where the ring ended when commands began to be refused. */
    private volatile long refusedFrom;
    private boolean drained;
    private @Nullable BooleanSupplier admission;
    /** How long a new command would wait for those before it; 0 while the machine keeps up. */
    private volatile long waitNs;

    public Proposals(RaftConfig config, RaftCore core, RaftLog log, Reads reads, Slots slots, Callers callers,
                     Stages stages, BufferGrowth growth, int firstRingBytes) {
        this.core = core;
        this.log = log;
        this.reads = reads;
        this.slots = slots;
        this.callers = callers;
        this.stages = stages;
        maxCommandBytes = config.maxCommandBytes();
        rings = new ProposalRing(firstRingBytes, config.proposalBytes(), growth, ByteBuffer::allocateDirect);
        longCommands = new LongCommands(maxCommandBytes);
    }

    // ---- any thread ------------------------------------------------------------------------------------------------

    /** Returns why an offer with this answer was refused. */
    public static Outcome.Reason reasonOf(int code) {
        return switch (code) {
            case TOO_LARGE -> Outcome.Reason.TOO_LARGE;
            case STOPPED -> Outcome.Reason.STOPPED;
            default -> Outcome.Reason.OVERLOADED;
        };
    }

    public int offer(DirectBuffer buffer, int offset, int length, Completion<R> completion) {
        Objects.requireNonNull(completion, "completion");
        buffer.boundsCheck(offset, length); // before the claim: one that is not committed blocks the ring
        if (length > maxCommandBytes) {
            callers.meters().rejected(Outcome.Reason.TOO_LARGE);
            return TOO_LARGE;
        }
        final int code = isRefusing ? STOPPED : publish(COMMAND, completion, 0, buffer, offset, length);
        if (code == OVERLOADED) {
            callers.meters().rejected(Outcome.Reason.OVERLOADED);
        }
        return code;
    }

    /** Returns whether a command with this timeout would wait too long, and counts it as refused if so. */
    public boolean refuses(Duration timeout) {
        final long expectedNs = waitNs;
        if (expectedNs == 0 || stopped || !Backlog.isTooLong(expectedNs, TimeUnit.NANOSECONDS.convert(timeout))) {
            return false;
        }
        callers.meters().rejected(Outcome.Reason.OVERLOADED);
        return true;
    }

    public int offerRead(Reading reading, ReadCompletion completion) {
        Objects.requireNonNull(completion, "completion");
        final int code = publish(READ, completion, reading.maxAgeNs(), null, 0, 0);
        if (code == OVERLOADED) {
            callers.meters().readRefused();
        }
        return code;
    }

    /** Refuses commands from now on. Those that were accepted go on, and so do reads. */
    public void refuseCommands() {
        refusedFrom = rings.producerPosition();
        isRefusing = true;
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
        ProposalRing.Link link = rings.newest();
        int record = link.claim(type, COMMAND_OFFSET + length);
        while (record < 0) {
            link = rings.after(link);
            if (link == null && type == COMMAND && rings.isOverBudget()) {
                return publishLong(slot, buffer, offset, length);
            }
            if (link == null) {
                slots.free(slot);
                return OVERLOADED;
            }
            record = link.claim(type, COMMAND_OFFSET + length);
        }
        final ManyToOneRingBuffer ring = link.ring;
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

    private int publishLong(int slot, DirectBuffer buffer, int offset, int length) {
        int record = -1;
        try {
            if (longCommands.add(slot, buffer, offset, length)) {
                ProposalRing.Link link = rings.newest();
                while (link != null && record < 0) {
                    record = link.claim(LONG, COMMAND_OFFSET);
                    link = record < 0 ? rings.after(link) : link;
                }
                if (link != null) {
                    link.ring.buffer().putInt(record, slot);
                    link.ring.buffer().putLong(record + OFFERED, stages.stamp());
                    link.ring.commit(record);
                }
            }
        } finally {
            if (record < 0) {
                longCommands.remove(slot);
                slots.free(slot);
            }
        }
        return record < 0 ? OVERLOADED : ACCEPTED;
    }

    // ---- the loop thread -------------------------------------------------------------------------------------------

    /** Has commands wait as for a busy log, whenever {@code host} answers false. Called before the first cycle. */
    public void admitBy(BooleanSupplier host) {
        admission = host;
    }

    /** Returns how many commands and reads were taken from the ring. */
    public int drain(int limit) {
        return rings.read(onRecord, limit);
    }

    /** Has the ring grow only as far as {@code share} allows. Called before the first offer. */
    public void borrowFrom(MemoryBudget.Share share) {
        rings.borrowFrom(share);
    }

    /** Gives a grown ring back if it is empty. In an orderly stop the positions stay near {@link #refusedFrom}. */
    public void shrinkRing() {
        if (!isRefusing) {
            rings.shrink();
        }
    }

    /** Lets callers know how long they would wait, at so much for each command that is not applied yet. */
    public void publishWait(long entryNs) {
        final long expectedNs = (tail - head) * entryNs;
        if (expectedNs != waitNs) {
            waitNs = expectedNs;
        }
    }

    boolean isIdle() {
        return head == tail && !isWaitedFor();
    }

    /**
     * Returns whether all commands from before {@link #refuseCommands} are answered. From the first true on, one whose
     * offer raced with that call is rejected, so that the log gets none whose outcome would be unknown.
     */
    public boolean finishCommands() {
        drained = head == tail && (!isRefusing || rings.consumerPosition() - refusedFrom >= 0);
        return drained;
    }

    /** When {@link #drain} has something to do although nothing was offered. */
    public long dueNs() {
        return Long.MAX_VALUE;
    }

    /** Whether something was offered that has not been drained. */
    public boolean isWaitedFor() {
        return !rings.isEmpty();
    }

    private ControlledMessageHandler.Action onRecord(int type, MutableDirectBuffer buffer, int offset, int length) {
        final int slot = buffer.getInt(offset);
        if (slot >= queuedSlots && !widenFor(slot)) {
            refuse(type, slot, Outcome.Reason.OVERLOADED);
            return ControlledMessageHandler.Action.CONTINUE;
        }
        if (type == READ) {
            reads.ask(slot, buffer.getLong(offset + OFFERED));
            return ControlledMessageHandler.Action.CONTINUE;
        }
        if (drained) {
            return refuse(type, buffer, offset, length);
        }
        if (!core.takesCommands()) {
            release(type, slot);
            callers.rejected(slot, Outcome.Reason.NOT_LEADER, core.leaderHint());
            return ControlledMessageHandler.Action.CONTINUE;
        }
        final DirectBuffer command = type == LONG ? longCommands.get(slot) : buffer;
        final int commandLength = type == LONG ? command.capacity() : length - COMMAND_OFFSET;
        final RaftLog.Room room = roomFor(commandLength, slot);
        if (room != RaftLog.Room.BUSY) {
            release(type, slot);
        }
        switch (room) {
            case BUSY -> {
                return ControlledMessageHandler.Action.ABORT; // it stays in the ring, which pushes back on its callers
            }
            case null -> callers.rejected(slot, Outcome.Reason.OVERLOADED, core.leaderId());
            case DISK_FULL -> callers.rejected(slot, Outcome.Reason.DISK_FULL, core.leaderId());
            case YES -> {
                final long index = core.propose();
                pendingIndex[(int) tail & mask] = index;
                pendingSlot[(int) tail++ & mask] = slot; // first, so that it is answered even if the log fails now
                AppendCheck.requireAt(index, log.append(core.currentTerm(), RaftLog.COMMAND, command,
                    type == LONG ? 0 : offset + COMMAND_OFFSET, commandLength));
                stages.appended(index, buffer.getLong(offset + OFFERED));
            }
        }
        return ControlledMessageHandler.Action.CONTINUE;
    }

    private void release(int type, int slot) {
        if (type == LONG) {
            longCommands.remove(slot);
        }
    }

    /** A slot waits in one queue at a time, so no queue overflows that has a row for each slot seen so far. */
    private boolean widenFor(int slot) {
        final int capacity = BitUtil.findNextPositivePowerOfTwo(Math.max(slots.firstCount, slot + 1));
        try {
            reads.widen(capacity);
            final long[] widerIndex = RingBuffers.widen(pendingIndex, capacity);
            pendingSlot = RingBuffers.widen(pendingSlot, capacity);
            pendingIndex = widerIndex;
        } catch (OutOfMemoryError e) {
            return false;
        }
        mask = capacity - 1;
        queuedSlots = capacity;
        return true;
    }

    /** The ring drops a record whose handling throws, so its caller is answered first: nobody else knows the slot. */
    private RaftLog.@Nullable Room roomFor(int commandLength, int slot) {
        try {
            return roomFor(commandLength);
        } catch (Throwable e) {
            callers.rejected(slot, Outcome.Reason.STOPPED, Outcome.Rejected.NO_LEADER);
            throw e;
        }
    }

    /** Says whether the leader can append a command of this length now; null where the log lacks the memory for it. */
    public RaftLog.@Nullable Room roomFor(int commandLength) {
        try {
            final RaftLog.Room room = log.roomFor(commandLength);
            return admission == null || room != RaftLog.Room.YES || admission.getAsBoolean() ? room : RaftLog.Room.BUSY;
        } catch (OutOfMemoryError e) { // nothing is appended yet, so a leader can refuse what a follower must take
            return null;
        }
    }

    /** Answers the caller that proposed this entry, if that was here and in this leadership. */
    public void applied(long index, R reply) {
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

    /** Answers the caller of an entry that was committed and passed over: no reply will ever come. */
    public void passedOver(long index) {
        if (head != tail && pendingIndex[(int) head & mask] == index) {
            callers.indeterminate(pendingSlot[(int) head++ & mask], Outcome.Cause.TIMEOUT);
        }
        if (stages.follows(index)) {
            stages.end();
        }
    }

    /** What was under way may still be committed by the next leader: this node cannot tell. */
    public void leadershipLost() {
        stages.end();
        abandon(Outcome.Cause.LEADERSHIP_LOST);
    }

    private void abandon(Outcome.Cause cause) {
        while (head != tail) {
            callers.indeterminate(pendingSlot[(int) head++ & mask], cause);
        }
    }

    /** Takes nothing more and answers everything that was taken. A caller in the midst of an offer is waited for. */
    public void stop() {
        stopped = true;
        do {
            try {
                abandon(Outcome.Cause.STOPPED);
                reads.stop();
                rings.read(refuse, Integer.MAX_VALUE);
            } catch (Throwable e) {
                // A completion threw. It was answered; the others still wait.
            }
            Thread.onSpinWait();
        } while (!slots.allAreFree());
    }

    private ControlledMessageHandler.Action refuse(int type, MutableDirectBuffer buffer, int offset, int length) {
        refuse(type, buffer.getInt(offset), Outcome.Reason.STOPPED);
        return ControlledMessageHandler.Action.CONTINUE;
    }

    private void refuse(int type, int slot, Outcome.Reason reason) {
        release(type, slot);
        if (type == READ) {
            callers.notReadable(slot, reason, Outcome.Rejected.NO_LEADER);
        } else {
            callers.rejected(slot, reason, Outcome.Rejected.NO_LEADER);
        }
    }
}
