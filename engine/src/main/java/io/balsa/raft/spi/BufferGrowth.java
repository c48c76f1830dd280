package io.balsa.raft.spi;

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
 * Finds the memory for a buffer that starts small and grows under load. It allocates on another thread, since the
 * JDK sleeps for half a second before it refuses direct memory. After a refusal it rests, since each one also costs a
 * garbage collection. Any thread.
 *
 * @hidden
 */
@NullMarked
public final class BufferGrowth {
    private static final System.Logger LOGGER = GuardedLogger.of(BufferGrowth.class);
    private static final long REST_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long SHORT_REST_NS = TimeUnit.SECONDS.toNanos(5);

    private final String node;
    private final String buffer;
    private final LongSupplier clock;
    private final Executor executor;
    private volatile @Nullable CompletableFuture<Void> attempt;
    private @Nullable ByteBuffer ready;
    private @Nullable OutOfMemoryError refusal;
    private long refusedNs;

    /**
     * Creates the growth of one buffer.
     *
     * @param node   begins the thread's name and the warning
     * @param buffer names the buffer in the warning
     * @param clock  in nanoseconds; read only after a refusal
     */
    public BufferGrowth(String node, String buffer, LongSupplier clock) {
        this(node, buffer, clock, task -> Thread.ofPlatform().daemon().name(node + "-growth").start(task));
    }

    /** Creates the growth of one buffer, which allocates on {@code executor}. */
    public BufferGrowth(String node, String buffer, LongSupplier clock, Executor executor) {
        this.executor = executor;
        this.node = node;
        this.buffer = buffer;
        this.clock = clock;
    }

    /**
     * Returns the buffer that an earlier call asked for, without waiting. Otherwise returns null, and has
     * {@code allocator} make one of {@code bytes}, unless that is under way or was refused within a minute.
     */
    public synchronized @Nullable ByteBuffer poll(int bytes, IntFunction<ByteBuffer> allocator) {
        final ByteBuffer taken = ready;
        ready = null;
        if (taken == null && attempt == null && (refusal == null || clock.getAsLong() - refusedNs >= REST_NS)) {
            begin(bytes, allocator);
        }
        return taken;
    }

    /**
     * Polls for a buffer that the caller cannot do without.
     *
     * @throws OutOfMemoryError where it was refused within five seconds
     */
    public synchronized @Nullable ByteBuffer demand(int bytes, IntFunction<ByteBuffer> allocator) {
        if (refusal != null && clock.getAsLong() - refusedNs < SHORT_REST_NS) {
            throw refusal;
        }
        refusal = null;
        return poll(bytes, allocator);
    }

    /** Waits for the allocation under way, if any, and says whether it was not refused. Not for a loop. */
    public boolean await() {
        final CompletableFuture<Void> current = attempt;
        if (current != null) {
            current.join();
        }
        synchronized (this) {
            return refusal == null;
        }
    }

    private void begin(int bytes, IntFunction<ByteBuffer> allocator) {
        final CompletableFuture<Void> over = new CompletableFuture<>();
        try {
            refusal = null;
            attempt = over; // first: a pool without threads runs the task here
            executor.execute(() -> allocate(bytes, allocator, over));
        } catch (OutOfMemoryError noThread) {
            end(null, noThread);
            over.complete(null);
        }
    }

    private void allocate(int bytes, IntFunction<ByteBuffer> allocator, CompletableFuture<Void> over) {
        try {
            end(allocator.apply(bytes), null);
        } catch (OutOfMemoryError e) {
            end(null, e);
            final String size = bytes < (1 << 20) ? (bytes >> 10) + " KiB" : (bytes >> 20) + " MiB";
            LOGGER.log(System.Logger.Level.WARNING, node + ": " + buffer + " cannot grow to " + size + " ("
                + e.getMessage() + "), so fewer commands can be under way; " + remedy(e));
        } finally {
            over.complete(null);
        }
    }

    private synchronized void end(@Nullable ByteBuffer made, @Nullable OutOfMemoryError error) {
        ready = made;
        refusal = error;
        attempt = null;
        if (error != null) {
            refusedNs = clock.getAsLong();
        }
    }

    /** Returns the advice that names the JVM's option or the system's limit behind this error. */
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
