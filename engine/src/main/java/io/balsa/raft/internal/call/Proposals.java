package io.balsa.raft.internal.call;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.balsa.raft.Completion;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.ReadCompletion;
import io.balsa.raft.Reading;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.internal.identity.FirstVersion;
import io.balsa.raft.internal.status.Stages;
import io.balsa.raft.shared.BufferGrowth;
import io.balsa.raft.shared.HeapReserve;
import io.balsa.raft.shared.MemoryBudget;
import io.balsa.raft.shared.Threads;
import io.balsa.raft.shared.call.ReadAges;
import io.balsa.raft.spi.RaftLog;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.ControlledMessageHandler;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Carries commands and reads from any thread to the loop thread, and the results back to their callers. The ring bounds
 * them in bytes, the {@linkplain Slots slots} in number; when either is full and cannot grow, the caller is refused.
 * Both start small, and grow to their limits as the load needs it.
 *
 * <pre>
 *   ring record   type COMMAND | 0: slot (int) | 4: awaited version (int) | 8: when offered (long) | 16: command bytes
 *                 type LONG    | as COMMAND, with the bytes in {@link LongCommands}
 *                 type READ    | 0: slot (int) | 8: how old the state may be (long)
 *   pending       FIFO of (index, slot) of this leadership's entries that are not applied yet
 * </pre>
 */
public class Proposals<R> {
    // These are the result codes of an offer. RaftNode shows these to callers and describes them.
    public static final int ACCEPTED = 1;
    public static final int OVERLOADED = -1;
    public static final int TOO_LARGE = -2;
    public static final int STOPPED = -3;

    /** The initial size of the ring buffer of a member that has no host. */
    public static final int FIRST_RING_BYTES = 1 << 20;

    private static final int COMMAND = 1;
    private static final int READ = 2;
    private static final int LONG = 3;
    /** The offset in a command's record of what {@link VersionGate#checkOffer} has returned. */
    private static final int VERSION = 4;
    /** The offset in a record of the time of a command's offer, or of a read's {@code maxAgeNs}. */
    private static final int OFFERED = 8;
    private static final int COMMAND_OFFSET = 16;
    /** A member that has failed waits for this many pauses, about a second, for the offers under way. */
    private static final int STOP_ROUNDS = 10_000;
    private static final long STOP_PAUSE_NS = 50_000;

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
    private int queueCapacity;
    /** The pending commands lie from {@code head} up to {@code tail}, both masked with {@code mask}. */
    private long head;
    private long tail;
    private boolean wasLogBusy;

    private volatile boolean stopped;
    private volatile boolean isRefusing;
    /** The ring buffer's producer position when {@link #refuseCommands} was called. */
    private volatile long refusedFrom;
    /** The last result of {@code finishCommands}. While it is true, commands from the ring buffer are refused. */
    private boolean drained;
    private @Nullable BooleanSupplier admission;
    private @Nullable Supplier<FirstVersion.Admission> founding;
    private BooleanSupplier isHeld = () -> false;
    private @Nullable VersionGate gate;
    private @Nullable FloorRaise floor;
    /** How long a new command would wait for those before it; 0 while the state machine keeps up. */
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

    /** Converts the negative result {@code code} of an offer to the reason of its rejection. */
    public static Outcome.Reason reasonOf(int code) {
        return switch (code) {
            case TOO_LARGE -> Outcome.Reason.TOO_LARGE;
            case STOPPED -> Outcome.Reason.STOPPED;
            default -> Outcome.Reason.OVERLOADED;
        };
    }

    /**
     * Copies a command for the loop. Returns {@code ACCEPTED}, after which {@code completion} is called once; or
     * {@code OVERLOADED}, {@code TOO_LARGE} or {@code STOPPED}, after which it is never called. It may block while the
     * ring buffer grows. A refusal counts in the metrics, except {@code STOPPED}. It throws if the range lies outside
     * {@code buffer}, or the {@link VersionGate} refuses the command.
     */
    public int offer(DirectBuffer buffer, int offset, int length, Completion<R> completion) {
        Objects.requireNonNull(completion, "completion");
        buffer.boundsCheck(offset, length); // before the claim: one that is not committed blocks the ring
        if (length > maxCommandBytes) {
            callers.meters().rejected(Outcome.Reason.TOO_LARGE);
            return TOO_LARGE;
        }
        final int version = gate == null || isRefusing ? 0 : gate.checkOffer(buffer, offset, length);
        final int code = isRefusing ? STOPPED : publish(COMMAND, completion, 0, version, buffer, offset, length);
        if (code == OVERLOADED) {
            callers.meters().rejected(Outcome.Reason.OVERLOADED);
        }
        return code;
    }

    /** Returns whether a command with this timeout would wait too long, and counts it as refused if so. */
    public boolean rejectIfOverloaded(Duration timeout) {
        final long expectedNs = waitNs;
        if (expectedNs == 0 || stopped || !Backlog.isTooLong(expectedNs, TimeUnit.NANOSECONDS.convert(timeout))) {
            return false;
        }
        callers.meters().rejected(Outcome.Reason.OVERLOADED);
        return true;
    }

    /**
     * Queues a read for the loop. Returns {@code ACCEPTED}, after which {@code completion} is called once; or
     * {@code OVERLOADED} or {@code STOPPED}. It may block while the ring buffer grows. {@code OVERLOADED} counts in the
     * metrics.
     */
    public int offerRead(Reading reading, ReadCompletion completion) {
        Objects.requireNonNull(completion, "completion");
        final int code = publish(READ, completion, ReadAges.of(reading), 0, null, 0, 0);
        if (code == OVERLOADED) {
            callers.meters().readRefused();
        }
        return code;
    }

    /**
     * Makes {@code offer} refuse commands as {@code STOPPED} from now on. Accepted commands go on, and reads are still
     * taken.
     */
    public void refuseCommands() {
        refusedFrom = rings.producerPosition();
        isRefusing = true;
    }

    /**
     * Returns the offer's result code. {@code maxAgeNs} matters only for a read, and the rest only for a command.
     */
    private int publish(int type, Object waiter, long maxAgeNs, int version, DirectBuffer buffer, int offset,
                        int length) {
        if (stopped) {
            return STOPPED;
        }
        final int slot = slots.take(waiter);
        if (slot == Slots.NONE) {
            return OVERLOADED;
        }
        if (stopped) { // checked again now that stop() can see the slot: it either waits for us or is seen here
            return withdraw(slot, STOPPED);
        }
        ProposalRing.Link link = rings.newest();
        int record = link.claim(type, COMMAND_OFFSET + length);
        while (record < 0) {
            try {
                link = rings.after(link);
            } catch (Throwable e) { // a shutdown would wait for the slot
                slots.reclaim(slot);
                throw e;
            }
            if (link == null && type == COMMAND && rings.isOverBudget()) {
                return publishLong(slot, version, buffer, offset, length);
            }
            if (link == null) {
                return withdraw(slot, OVERLOADED);
            }
            record = link.claim(type, COMMAND_OFFSET + length);
        }
        final ManyToOneRingBuffer ring = link.ring;
        try {
            ring.buffer().putInt(record, slot);
            if (type == READ) {
                ring.buffer().putLong(record + OFFERED, maxAgeNs);
            } else {
                ring.buffer().putInt(record + VERSION, version);
                ring.buffer().putLong(record + OFFERED, stages.stamp());
                ring.buffer().putBytes(record + COMMAND_OFFSET, buffer, offset, length);
            }
        } catch (Throwable e) { // another thread has changed the caller's buffer; a claim left open blocks the ring
            ring.abort(record);
            slots.reclaim(slot);
            throw e;
        }
        ring.commit(record);
        return ACCEPTED;
    }

    /** Returns {@code ACCEPTED}, or frees the slot and returns {@code OVERLOADED}. */
    private int publishLong(int slot, int version, DirectBuffer buffer, int offset, int length) {
        int code = ACCEPTED;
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
                    link.ring.buffer().putInt(record + VERSION, version);
                    link.ring.buffer().putLong(record + OFFERED, stages.stamp());
                    link.ring.commit(record);
                }
            }
        } finally {
            if (record < 0) {
                longCommands.remove(slot);
                code = withdraw(slot, OVERLOADED);
            }
        }
        return code;
    }

    /** Frees the slot and returns {@code refusal}, or {@code ACCEPTED} if a shutdown has answered the caller. */
    private int withdraw(int slot, int refusal) {
        return slots.reclaim(slot) == null ? ACCEPTED : refusal;
    }

    // ---- the loop thread -------------------------------------------------------------------------------------------

    /**
     * Sets the host's admission control: while {@code host} returns false, commands wait as if the log were busy. It is
     * called before the first cycle.
     */
    public void admitBy(BooleanSupplier host) {
        admission = host;
    }

    /** Lets {@code verdicts} hold back or refuse the commands of a new group. It is called before the first cycle. */
    public void awaitFirstVersion(Supplier<FirstVersion.Admission> verdicts) {
        founding = verdicts;
    }

    /** Lets {@code raise} hold back or refuse the commands of an older group. It is called before the first cycle. */
    public void awaitFloor(FloorRaise raise) {
        floor = raise;
    }

    /** Makes commands wait while {@code lacksFirstState}. It is called before the first cycle. */
    public void holdWhile(BooleanSupplier lacksFirstState) {
        isHeld = lacksFirstState;
    }

    /** Lets {@code versions} refuse the commands of later versions. It is called before the first offer. */
    public void guardBy(VersionGate versions) {
        gate = versions;
    }

    /**
     * Handles up to {@code limit} commands and reads from the ring buffer, and returns their number. A command that
     * finds the log busy stays there, and holds up the reads behind it too.
     */
    public int drain(int limit) {
        return rings.read(onRecord, limit);
    }

    /** Limits the growth of the ring buffer to what {@code share} allows. It is called before the first offer. */
    public void borrowFrom(MemoryBudget.Share share) {
        rings.borrowFrom(share);
    }

    /**
     * Frees a grown ring buffer if it is empty. Does nothing during an orderly stop, when positions must stay
     * comparable with {@link #refusedFrom}. It has an effect only after {@code borrowFrom}.
     */
    public void shrinkRing() {
        if (!isRefusing) {
            rings.shrink();
        }
    }

    /**
     * Publishes the expected wait for {@link #rejectIfOverloaded}: {@code entryNs} for each proposed command that is
     * not applied yet.
     */
    public void publishWait(long entryNs) {
        final long expectedNs = (tail - head) * entryNs;
        if (expectedNs != waitNs) {
            waitNs = expectedNs;
        }
    }

    /**
     * Returns whether all commands from before {@link #refuseCommands} are answered. Before that call, only the
     * appended commands count. While its last result is true, {@code drain} rejects all commands, such as one whose
     * offer raced with that call, so that the log gets no entry whose outcome would be unknown.
     */
    public boolean finishCommands() {
        drained = head == tail && (!isRefusing || rings.consumerPosition() - refusedFrom >= 0);
        return drained;
    }

    /**
     * Returns the time at which {@link #drain} has work without a new offer. Here that is never,
     * {@code Long.MAX_VALUE}; a subclass has timers.
     */
    public long dueNs() {
        return Long.MAX_VALUE;
    }

    /** Returns whether the ring buffer holds records that wait for {@link #drain}. */
    public boolean isWaitedFor() {
        return !rings.isEmpty();
    }

    private ControlledMessageHandler.Action onRecord(int type, MutableDirectBuffer buffer, int offset, int length) {
        final int slot = buffer.getInt(offset);
        if (slot >= queueCapacity && !widenFor(slot)) {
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
            freeHeapCopy(type, slot);
            callers.rejected(slot, Outcome.Reason.NOT_LEADER, core.leaderHint());
            return ControlledMessageHandler.Action.CONTINUE;
        }
        final DirectBuffer command = type == LONG ? longCommands.get(slot) : buffer;
        final int commandLength = type == LONG ? command.capacity() : length - COMMAND_OFFSET;
        final RaftLog.Room room = roomFor(commandLength, slot);
        if (room != RaftLog.Room.BUSY) {
            freeHeapCopy(type, slot);
        }
        // With "case null", a new leader's first command would wait for a generated class.
        if (room == null || (room == RaftLog.Room.YES && lacksVersion(buffer.getInt(offset + VERSION)))) {
            callers.rejected(slot, Outcome.Reason.OVERLOADED, core.leaderId());
            return ControlledMessageHandler.Action.CONTINUE;
        }
        switch (room) {
            case BUSY -> {
                return ControlledMessageHandler.Action.ABORT; // it stays in the ring, which pushes back on its callers
            }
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

    /** This member may have become leader, or founded its group, since the offer. A repeated offer then throws. */
    private boolean lacksVersion(int awaited) {
        return awaited > 0 && gate != null && !gate.mayAppend(awaited);
    }

    /** The slot itself stays taken. */
    private void freeHeapCopy(int type, int slot) {
        if (type == LONG) {
            longCommands.remove(slot);
        }
    }

    /**
     * Returns false if memory is lacking. A slot waits in one queue at a time, so a queue with room for every slot
     * never overflows.
     */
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
        queueCapacity = capacity;
        return true;
    }

    /**
     * Rejects the caller after a failure: the ring buffer drops a record whose handling throws, so nobody could answer
     * it later.
     */
    private RaftLog.@Nullable Room roomFor(int commandLength, int slot) {
        try {
            return roomFor(commandLength);
        } catch (Throwable e) {
            callers.rejected(slot, Outcome.Reason.STOPPED, Outcome.Rejected.NO_LEADER);
            throw e;
        }
    }

    /**
     * Returns whether the leader can append a command of this length now, or null if the log lacks the memory or the
     * group a version or level. If the log has room, it asks {@code admission}, whose refusal gives {@code BUSY}.
     */
    public RaftLog.@Nullable Room roomFor(int commandLength) {
        final FirstVersion.Admission verdict = founding == null ? FirstVersion.Admission.TAKE : founding.get();
        if (verdict != FirstVersion.Admission.TAKE) {
            return verdict == FirstVersion.Admission.HOLD ? RaftLog.Room.BUSY : null;
        }
        if (isHeld.getAsBoolean()) {
            return RaftLog.Room.BUSY;
        }
        try {
            final RaftLog.Room room = log.roomFor(commandLength);
            if (room != RaftLog.Room.DISK_FULL && floor != null && floor.holdsCommands()) {
                return floor.isImminent() ? RaftLog.Room.BUSY : null; // a command that waits holds up the reads
            }
            wasLogBusy |= room == RaftLog.Room.BUSY;
            return admission == null || room != RaftLog.Room.YES || admission.getAsBoolean() ? room : RaftLog.Room.BUSY;
        } catch (OutOfMemoryError e) { // nothing is appended yet, so a leader can refuse what a follower must take
            return null;
        }
    }

    /** Returns whether the log has kept a command waiting since the last call. */
    public boolean takeLogBusyFlag() {
        final boolean wasBusy = wasLogBusy;
        wasLogBusy = false;
        return wasBusy;
    }

    /**
     * Answers the caller of the entry at {@code index} as committed, with {@code reply}. It does nothing unless this
     * node appended the entry for a local caller during its present leadership.
     */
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

    /**
     * Answers the local caller of an entry that was committed but not applied, as indeterminate: no reply will come.
     * The cause is given as {@code TIMEOUT}.
     */
    public void passedOver(long index) {
        if (head != tail && pendingIndex[(int) head & mask] == index) {
            callers.indeterminate(pendingSlot[(int) head++ & mask], Outcome.Cause.TIMEOUT);
        }
        if (stages.follows(index)) {
            stages.end();
        }
    }

    /** Answers all appended, unapplied commands as indeterminate, since the next leader may still commit them. */
    public void leadershipLost() {
        stages.end();
        abandon(Outcome.Cause.LEADERSHIP_LOST);
    }

    private void abandon(Outcome.Cause cause) {
        while (head != tail) {
            callers.indeterminate(pendingSlot[(int) head++ & mask], cause);
        }
    }

    /**
     * Refuses new offers, and answers all accepted ones. It waits until concurrent offers have finished. Appended
     * commands become indeterminate, and the rest are refused. Exceptions of completions are swallowed. A member that
     * {@code hasFailed} may have lost track of a slot, so its wait is bounded.
     */
    public void stop(boolean hasFailed) {
        stopped = true;
        for (int round = 0; round < STOP_ROUNDS || !hasFailed; round++) {
            try {
                callers.repeatFailedAnswer();
                abandon(Outcome.Cause.STOPPED);
                reads.stop();
                rings.read(refuse, Integer.MAX_VALUE);
                if (slots.allAreFree()) {
                    return;
                }
                Threads.pause(STOP_PAUSE_NS);
            } catch (Throwable e) {
                HeapReserve.awaitRoomAfter(e); // A completion threw, and the others still wait.
            }
        }
        callers.abandonAll(); // the failure has struck while the loop moved a slot from one queue to the next
    }

    private ControlledMessageHandler.Action refuse(int type, MutableDirectBuffer buffer, int offset, int length) {
        refuse(type, buffer.getInt(offset), Outcome.Reason.STOPPED);
        return ControlledMessageHandler.Action.CONTINUE;
    }

    private void refuse(int type, int slot, Outcome.Reason reason) {
        freeHeapCopy(type, slot);
        if (type == READ) {
            callers.notReadable(slot, reason, Outcome.Rejected.NO_LEADER);
        } else {
            callers.rejected(slot, reason, Outcome.Rejected.NO_LEADER);
        }
    }
}
