package io.balsa.raft.shared;

import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Allocates the memory for a buffer that starts small and grows under load. It allocates on another thread, since the
 * JDK sleeps for half a second before it refuses direct memory. After a refusal it backs off, since each refusal also
 * costs a garbage collection. Any thread may call it.
 *
 * <p>A <i>refusal</i> is an {@code OutOfMemoryError}.
 */
@NullMarked
public final class BufferGrowth {
    private static final System.Logger LOGGER = GuardedLogger.of(BufferGrowth.class);
    private static final long POLL_BACKOFF_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long DEMAND_BACKOFF_NS = TimeUnit.SECONDS.toNanos(5);

    private final String node;
    private final String buffer;
    private final LongSupplier clock;
    private final Executor executor;
    /** Completes when the allocation under way ends. It is null while there is none. */
    private volatile @Nullable CompletableFuture<Void> attempt;
    /** The allocated buffer that no caller has taken yet, or null. */
    private @Nullable ByteBuffer ready;
    /**
     * The error of the last allocation, or null. A denial by the {@linkplain MemoryBudget host's budget} is no refusal.
     */
    private @Nullable OutOfMemoryError refusal;
    private long refusedNs;
    private MemoryBudget.Share share = MemoryBudget.UNBOUNDED;
    private volatile boolean isOverBudget;

    /**
     * Creates the allocator for one buffer, which starts a daemon thread for each allocation.
     *
     * @param node begins the thread's name and the warning
     * @param buffer names the buffer in the warning
     * @param clock in nanoseconds; read only after a refusal
     */
    public BufferGrowth(String node, String buffer, LongSupplier clock) {
        this(node, buffer, clock, task -> Thread.ofPlatform().daemon().name(node + "-growth").start(task));
    }

    /** Creates the allocator for one buffer, which allocates on {@code executor}. */
    public BufferGrowth(String node, String buffer, LongSupplier clock, Executor executor) {
        this.executor = executor;
        this.node = node;
        this.buffer = buffer;
        this.clock = clock;
    }

    /** Limits the buffer's growth to what {@code hostShare} allows. */
    public synchronized void borrowFrom(MemoryBudget.Share hostShare) {
        share = hostShare;
    }

    /** Returns whether the last {@code poll} or {@code demand} got no buffer because of the host's budget. */
    public boolean isOverBudget() {
        return isOverBudget;
    }

    /**
     * Returns the bytes of all allocated buffers to the budget; the caller must then drop those buffers. Returns false,
     * and does nothing, while an allocation is under way.
     *
     * @param keepsTurn whether the caller will repeat a {@link #demand} that waits for the budget
     */
    public synchronized boolean giveBack(boolean keepsTurn) {
        if (attempt != null) {
            return false;
        }
        ready = null;
        share.repay(keepsTurn);
        return true;
    }

    /**
     * Returns the buffer that an earlier call asked for, without waiting. Otherwise returns null, and has
     * {@code allocator} make one of {@code bytes}, unless that is under way or was refused within a minute. It also
     * starts nothing if the host's budget denies the bytes. A returned buffer has the size that the earlier call asked
     * for, which may differ from {@code bytes}.
     */
    public synchronized @Nullable ByteBuffer poll(int bytes, IntFunction<ByteBuffer> allocator) {
        return poll(bytes, allocator, false);
    }

    /** With {@code isNeeded}, a request that the budget denies waits in the budget's queue. */
    private @Nullable ByteBuffer poll(int bytes, IntFunction<ByteBuffer> allocator, boolean isNeeded) {
        final ByteBuffer taken = ready;
        ready = null;
        boolean isDenied = false;
        if (taken == null && attempt == null && (refusal == null || clock.getAsLong() - refusedNs >= POLL_BACKOFF_NS)) {
            isDenied = !(isNeeded ? share.borrowInTurn(bytes) : share.tryBorrow(bytes));
            if (!isDenied) {
                begin(bytes, allocator);
            }
        }
        isOverBudget = isDenied;
        return taken;
    }

    /**
     * Polls for a buffer that the caller cannot do without. Returns null until the buffer is ready. On a host the
     * request queues for the budget, but the call does not block. The buffer may stem from an earlier request, so check
     * its size.
     *
     * @throws OutOfMemoryError the error of the last allocation, if that failed less than five seconds ago
     */
    public synchronized @Nullable ByteBuffer demand(int bytes, IntFunction<ByteBuffer> allocator) {
        if (refusal != null && clock.getAsLong() - refusedNs < DEMAND_BACKOFF_NS) {
            throw refusal;
        }
        refusal = null;
        return poll(bytes, allocator, true);
    }

    /**
     * Blocks until the pending allocation, if any, has ended. Returns false if the last allocation failed. The loop
     * thread must not call it.
     */
    public boolean await() {
        final CompletableFuture<Void> current = attempt;
        if (current != null) {
            current.join();
        }
        synchronized (this) {
            return refusal == null;
        }
    }

    /** Lack of memory for a thread counts as a refusal. */
    private void begin(int bytes, IntFunction<ByteBuffer> allocator) {
        final CompletableFuture<Void> done = new CompletableFuture<>();
        try {
            refusal = null;
            attempt = done; // first: a pool without threads runs the task here
            executor.execute(() -> allocate(bytes, allocator, done));
        } catch (OutOfMemoryError noThread) {
            end(bytes, null, noThread);
            done.complete(null);
        }
    }

    /** Any failure but a lack of memory propagates, and leaves {@code attempt} set. */
    private void allocate(int bytes, IntFunction<ByteBuffer> allocator, CompletableFuture<Void> done) {
        try {
            end(bytes, allocator.apply(bytes), null);
        } catch (OutOfMemoryError e) {
            end(bytes, null, e);
            final String size = bytes < (1 << 20) ? (bytes >> 10) + " KiB" : (bytes >> 20) + " MiB";
            LOGGER.log(System.Logger.Level.WARNING, node + ": " + buffer + " cannot grow to " + size + " ("
                + e.getMessage() + "), so fewer commands can be under way; " + remedy(e));
        } finally {
            done.complete(null);
        }
    }

    private synchronized void end(int bytes, @Nullable ByteBuffer made, @Nullable OutOfMemoryError error) {
        ready = made;
        refusal = error;
        attempt = null;
        if (error != null) {
            share.add(-bytes);
            refusedNs = clock.getAsLong();
        }
    }

    /**
     * Returns the advice that names the JVM's option or the system's limit behind this error. It decides by the error's
     * message, and advises more heap by default.
     */
    public static String remedy(OutOfMemoryError error) {
        final String message = String.valueOf(error.getMessage()).toLowerCase(Locale.ROOT);
        if (message.contains("direct buffer")) {
            return "give the JVM more direct memory (-XX:MaxDirectMemorySize, by default as much as -Xmx)";
        }
        if (message.contains("native thread")) {
            return "allow the process more threads (ulimit -u, or the container's limit of processes)";
        }
        return message.contains("metaspace") ? "give the JVM more space for classes (-XX:MaxMetaspaceSize)"
            : "give it more heap (-Xmx)";
    }
}
