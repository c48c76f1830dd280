package io.balsa.raft.internal.thread;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.spi.Transport;
import org.agrona.concurrent.IdleStrategy;

/**
 * Lets the loop thread sleep when a cycle found nothing to do: until a frame comes, somebody hands something over, or a
 * timer is due. A loop that spun instead would take the processor from those whom it waits for.
 *
 * <pre>
 *   AWAKE    a cycle runs
 *   CALLED   a cycle runs, and something was handed over since it began: another one follows at once
 *   ASLEEP   the loop waits
 * </pre>
 *
 * <p>Where the transport or the log cannot wake the loop, the loop sleeps about as long as it has been idle, up to
 * {@code maxNapNs}. So it notices a quick answer quickly.
 *
 * <p>With an idle strategy of the program's the loop is never {@code ASLEEP}: it polls, and nobody has to wake it.
 */
public final class LoopIdle {
    private static final int AWAKE = 0;
    private static final int CALLED = 1;
    private static final int ASLEEP = 2;
    private static final long MIN_NAP_NS = 20_000;
    private static final long MAX_NAP_NS = 500_000;
    private static final long MAX_THRIFTY_NAP_NS = 2_000_000;

    private final AtomicInteger state = new AtomicInteger();
    /** The transport's means to sleep and be woken. It is empty if the transport or the log cannot wake the loop. */
    private final Optional<Transport.Bell> bell;
    private final Optional<IdleStrategy> strategy;
    private final long maxNapNs;
    private volatile Thread sleeper;
    private long workedNs;

    /**
     * Makes an idler that sleeps until it is woken, if both the log and the transport can wake it. The constructor
     * registers {@code wake} with {@code log}, which returns whether it will call it. If either cannot wake the loop, a
     * sleep lasts at most 0.5 ms, or 2 ms if {@code thrifty}.
     *
     * @param log     see {@link io.balsa.raft.spi.RaftLog#onProgress}
     * @param bell    see {@link Transport#bell}
     * @param thrifty see {@link RaftConfig#thrifty}
     */
    public LoopIdle(Predicate<Runnable> log, Optional<Transport.Bell> bell, boolean thrifty) {
        this(log, bell, thrifty, Optional.empty());
    }

    /**
     * Makes an idler like the other constructor. If {@code strategy} is present, {@code rest} uses it instead of
     * sleeping.
     */
    public LoopIdle(Predicate<Runnable> log, Optional<Transport.Bell> bell, boolean thrifty,
                    Optional<IdleStrategy> strategy) {
        this.strategy = strategy;
        this.bell = log.test(this::wake) ? bell : Optional.empty();
        maxNapNs = thrifty ? MAX_THRIFTY_NAP_NS : MAX_NAP_NS;
    }

    /** Marks the start of a cycle, and clears earlier wake-ups, since the cycle will find their work. */
    public void begin() {
        if (state.get() != AWAKE) {
            state.set(AWAKE);
        }
    }

    /** Records that the cycle at {@code nowNs} did work, which resets the back-off. */
    public void worked(long nowNs) {
        workedNs = nowNs;
        if (strategy.isPresent()) {
            strategy.get().idle(1);
        }
    }

    /**
     * Sleeps for up to {@code restNs} after an idle cycle at {@code nowNs}, unless {@link #wake} was called since
     * {@link #begin}. With an idle strategy, idles once by that strategy instead.
     */
    public void rest(long nowNs, long restNs) {
        if (strategy.isPresent()) {
            strategy.get().idle(state.get() == CALLED ? 1 : 0);
            return;
        }
        if (bell.isEmpty()) {
            sleeper = Thread.currentThread(); // A caller of wake that finds ASLEEP must find this thread too.
        }
        if (state.compareAndSet(AWAKE, ASLEEP)) {
            Thread.interrupted(); // A factory's thread may have its interrupt flag set, which ends each sleep.
            if (bell.isPresent()) {
                bell.get().await(restNs);
            } else {
                LockSupport.parkNanos(this, Math.min(restNs,
                    Math.clamp(nowNs - workedNs, MIN_NAP_NS, maxNapNs)));
            }
        }
    }

    /** Wakes the loop, or keeps it from sleeping after the current cycle. Any thread may call it. */
    public void wake() {
        if (state.getAndSet(CALLED) == ASLEEP) {
            if (bell.isPresent()) {
                bell.get().ring();
            } else {
                LockSupport.unpark(sleeper);
            }
        }
    }
}
