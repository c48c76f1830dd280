package io.balsa.raft.spi;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;

import org.agrona.concurrent.IdleStrategy;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Says who makes a member's loop or log thread, and how that thread waits for work. Immutable; several members may
 * share one.
 *
 * <pre>{@code ThreadOptions.defaults().withIdleStrategy(BusySpinIdleStrategy::new).withFactory(pinning)}</pre>
 */
@NullMarked
public final class ThreadOptions {
    private static final ThreadOptions DEFAULTS = new ThreadOptions(null, null);

    private final @Nullable ThreadFactory factory;
    private final @Nullable Supplier<? extends IdleStrategy> strategies;

    private ThreadOptions(@Nullable ThreadFactory factory, @Nullable Supplier<? extends IdleStrategy> strategies) {
        this.factory = factory;
        this.strategies = strategies;
    }

    /** Returns the defaults: the member makes the thread, which sleeps until there is work. */
    public static ThreadOptions defaults() {
        return DEFAULTS;
    }

    /**
     * Returns these options with a factory, which may pin its threads or set their priority. It returns a new platform
     * thread that runs the given task once. The member names and starts the thread; the program must not interrupt it.
     */
    public ThreadOptions withFactory(ThreadFactory factory) {
        return new ThreadOptions(Objects.requireNonNull(factory, "factory"), strategies);
    }

    /**
     * Returns these options with a strategy in place of sleeping. The thread then polls, and nobody wakes it: work,
     * timers and the member's close wait for as long as the strategy pauses.
     *
     * @param strategies is asked once at each start, since a strategy may have state
     */
    public ThreadOptions withIdleStrategy(Supplier<? extends IdleStrategy> strategies) {
        return new ThreadOptions(factory, Objects.requireNonNull(strategies, "strategies"));
    }

    /** Returns the factory, if the program has named one. */
    public Optional<ThreadFactory> factory() {
        return Optional.ofNullable(factory);
    }

    /**
     * Makes the strategy for one thread, if the program has named one. What the strategy throws becomes a
     * {@link RaftException} that names the thread.
     *
     * @throws RaftException when the supplier fails or returns null
     */
    public Optional<IdleStrategy> newIdleStrategy(String threadName) {
        return Optional.ofNullable(strategies).map(supplier -> GuardedIdleStrategy.of(supplier, threadName));
    }
}
