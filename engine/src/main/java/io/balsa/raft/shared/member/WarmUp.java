package io.balsa.raft.shared.member;

import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.internal.session.SessionMachine;
import io.balsa.raft.internal.status.FlightEvents;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.shared.ThreadGuard;
import io.balsa.raft.shared.Threads;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.StateMachine;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Lets the JIT compile a command's code while the JVM's first member with sessions starts. A second thread commits
 * sample commands and takes snapshots in a {@link ScratchGroup}; it calls no code of the program, and shares no state
 * with the member.
 *
 * <p>A command of a session passes several hundred methods. Under load the interpreter falls behind, and the busy
 * threads then take the CPU from the compiler that would relieve them.
 *
 * <p>The warm-up commits some 3,000 commands. It takes snapshots because the members of a real group would all run that
 * code for the first time at the same entry.
 */
@NullMarked
public final class WarmUp {
    /** The system property that turns the warm-up off if its value is {@code false}. */
    static final String PROPERTY = "balsa.warmUp";
    /** HotSpot first compiles a method after some 200 calls. Three times as many rounds gain nothing more. */
    private static final int ROUNDS = 400;
    /** One round in this many submits its commands at a follower, and the others at the leader. */
    private static final int ROUNDS_PER_FOLLOWER_ROUND = 4;
    /** A pair is one command that is submitted singly and one that is submitted through a stream. */
    private static final int MAX_PAIRS_PER_ROUND = 7;
    private static final int SAMPLE_BYTES = 64;
    /** The scratch group takes about 3 MiB. The rest is a margin for the starting member, which allocates meanwhile. */
    private static final long MIN_FREE_HEAP_BYTES = 32 << 20;
    private static final long MAX_DELAY_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_STOP_NS = TimeUnit.SECONDS.toNanos(5);
    private static final System.Logger LOGGER = GuardedLogger.of(WarmUp.class);
    private static final WarmUp OF_JVM = new WarmUp(
        Thread.ofPlatform().name(FlightEvents.WARM_UP_THREAD).daemon().factory(), MAX_DELAY_NS, WarmUp::jvmFreeBytes);

    private final ThreadFactory threads;
    private final long maxDelayNs;
    private final LongSupplier freeHeapBytes;
    private final AtomicBoolean hasBegun = new AtomicBoolean();
    private volatile boolean isCancelled;

    /** Creates a warm-up that may go on for {@code maxDelayNs} after the member has started. */
    WarmUp(ThreadFactory threads, long maxDelayNs, LongSupplier freeHeapBytes) {
        this.threads = threads;
        this.maxDelayNs = maxDelayNs;
        this.freeHeapBytes = freeHeapBytes;
    }

    /**
     * Returns the result of {@code start}. If {@code machine} has sessions, the JVM's one warm-up runs meanwhile, with
     * commands of plain bytes. It never calls {@code machine}.
     */
    public static <T> T during(Supplier<T> start, StateMachine<?> machine) {
        return machine instanceof SessionMachine
            ? during(start, WarmUp::byteMachine, number -> new byte[SAMPLE_BYTES])
            : start.get();
    }

    /**
     * Returns the result of {@code start}, and runs the warm-up meanwhile, unless it is turned off, the heap is short,
     * or this is not the JVM's first call. A failure of the warm-up is only logged. Once {@code start} has returned,
     * this waits up to a second for the warm-up to finish, and then up to five more for it to stop.
     *
     * @param machines makes throw-away state machines with sessions
     * @param commands encodes a sample command for each number from 0 on
     */
    public static <T> T during(Supplier<T> start, Supplier<StateMachine<Long>> machines, IntFunction<byte[]> commands) {
        return OF_JVM.runOnceBeside(start, machines, commands);
    }

    /** Returns a throw-away state machine with sessions, which takes any bytes as a command. */
    static StateMachine<Long> byteMachine() {
        return ExactlyOnce.of(new ByteMachine(), Codec.LONG);
    }

    /** Implements {@link #during(Supplier, Supplier, IntFunction)}. */
    <T> T runOnceBeside(Supplier<T> start, Supplier<StateMachine<Long>> machines, IntFunction<byte[]> commands) {
        if (hasBegun.getAndSet(true) || isTurnedOff() || isHeapShort()) {
            return start.get();
        }
        final Thread thread = tryToStart(() -> commitSamples(machines, commands));
        if (thread == null) {
            return start.get();
        }
        try {
            final T started = start.get();
            Threads.join(thread, maxDelayNs);
            return started;
        } finally {
            isCancelled = true;
            Threads.join(thread, MAX_STOP_NS);
        }
    }

    boolean isCancelled() {
        return isCancelled;
    }

    private static boolean isTurnedOff() {
        final String value = System.getProperty(PROPERTY, "true");
        final boolean isOff = value.equalsIgnoreCase("false");
        if (!isOff && !value.equalsIgnoreCase("true")) {
            LOGGER.log(System.Logger.Level.WARNING,
                "the property " + PROPERTY + " is '" + value + "', and is ignored; set it to true or false");
        }
        return isOff;
    }

    private boolean isHeapShort() {
        return freeHeapBytes.getAsLong() < MIN_FREE_HEAP_BYTES;
    }

    /** Returns how far the heap's use is below its limit. Garbage counts as used. */
    private static long jvmFreeBytes() {
        final Runtime runtime = Runtime.getRuntime();
        return runtime.maxMemory() - runtime.totalMemory() + runtime.freeMemory();
    }

    /** Returns null if the process can start no thread. */
    private @Nullable Thread tryToStart(Runnable task) {
        try {
            final Thread thread = threads.newThread(ThreadGuard.ending(task, failure -> LOGGER.log(
                System.Logger.Level.DEBUG, "the warm-up failed, so the first commands may be slow: " + failure)));
            thread.start();
            return thread;
        } catch (OutOfMemoryError noThread) {
            return null;
        }
    }

    /** Checks the heap in each round, since the member may be restoring a large snapshot. */
    private void commitSamples(Supplier<StateMachine<Long>> machines, IntFunction<byte[]> commands) {
        final ScratchGroup group = new ScratchGroup(machines, commands);
        for (int round = 1; round <= ROUNDS && !isCancelled && !isHeapShort(); round++) {
            group.commit(round % ROUNDS_PER_FOLLOWER_ROUND != 0, 1 + round % MAX_PAIRS_PER_ROUND);
        }
        LOGGER.log(System.Logger.Level.DEBUG, "the warm-up has committed " + group.applied() + " sample commands, and"
            + " taken " + group.snapshots() + " snapshots");
    }

    /** Answers each command with its index. Its snapshot is a constant. */
    private static final class ByteMachine implements StateMachine<Long> {
        @Override
        public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
            return index;
        }

        @Override
        public Optional<View> freeze() {
            return Optional.of(out -> out.write(new byte[SAMPLE_BYTES]));
        }
    }
}
