package io.balsa.raft.spi;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;

import org.agrona.concurrent.IdleStrategy;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Holds the thread factory and the idle strategy of a member's loop or log thread. It is immutable, so several members
 * may share one.
 *
 * <pre>{@code ThreadOptions.defaults().withIdleStrategy(BusySpinIdleStrategy::new).withFactory(pinning)}</pre>
 *
 * <p>Rules for factories and strategies:
 * <ul>
 * <li>Keep a strategy's pauses far below the heartbeat interval, since heartbeats wait for them.
 * <li>The loop's factory is asked for two threads. The second sleeps until a call of the state machine lasts half a
 * heartbeat interval, and is the loop from then on. Pin both to the same core.
 * <li>Linux gives a new thread the cores of the thread that starts it. The member starts its snapshot threads
 * beforehand, but the threads of futures, listeners and growing buffers, and the JDK's carriers of virtual threads, may
 * be started by the loop and then share its core. {@code offer} with a {@code Completion} needs no thread for its
 * answer.
 * <li>The factory decides whether the loop is a daemon thread. If it is, the process ends when {@code main} returns.
 * <li>The member names the threads. Do not interrupt them: that closes the files that they use.
 * <li>A factory that throws, returns null or a virtual thread, or whose thread fails before its task, ends the start
 * with a {@code RaftException} of one line. A strategy that throws stops the member.
 * </ul>
 *
 * <p>{@code BalsaNode}, {@code RaftNode.start} and {@code MmapStorage.open} take these options.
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
     * Returns these options with a factory, which may pin its threads or set their priority. The factory must return a
     * new platform thread that runs the given task once. The member names and starts the thread; the program must not
     * interrupt it.
     */
    public ThreadOptions withFactory(ThreadFactory factory) {
        return new ThreadOptions(Objects.requireNonNull(factory, "factory"), strategies);
    }

    /**
     * Returns these options with a strategy in place of sleeping. The thread then polls, and nobody wakes it: work,
     * timers and the member's close wait for as long as the strategy pauses. The strategy can run beside the state
     * machine, so it must not read a mutable state.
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

    /** Returns the supplier of idle strategies, if the program has named one. */
    public Optional<Supplier<? extends IdleStrategy>> idleStrategy() {
        return Optional.ofNullable(strategies);
    }
}
