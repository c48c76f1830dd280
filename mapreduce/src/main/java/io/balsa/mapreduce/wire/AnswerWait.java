package io.balsa.mapreduce.wire;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Bounds the wait for a service's answer on the caller's own thread. A request times out by itself, unless a full heap
 * has ended the JDK's timer thread or broken a chain of futures.
 */
public final class AnswerWait {
    /** The wait counts steps, so that a freeze of the process uses up only one. */
    private static final Duration STEP = Duration.ofSeconds(1);
    /** Lets the request's own timeout come first, which tells more. */
    private static final int SPARE_STEPS = 30;

    private AnswerWait() {
    }

    /** Waits as {@link CompletableFuture#join} does. A zero {@link Coordination#timeout} sets no bound. */
    public static <T> T join(CompletableFuture<T> answer, Duration timeout) {
        return timeout.isZero() ? answer.join() : join(answer, timeout.toSeconds() + SPARE_STEPS, STEP);
    }

    static <T> T join(CompletableFuture<T> answer, long steps, Duration step) {
        await(answer, steps, step);
        if (!answer.isDone()) {
            answer.completeExceptionally(new CoordinatorUnavailable(
                "a request to the coordinators was lost in this process; check whether its heap was full"));
        }
        return answer.join();
    }

    /** Waits until {@code answer} is done or the steps have passed, and keeps an interrupt for later. */
    static void await(CompletableFuture<?> answer, long steps, Duration step) {
        boolean interrupted = false;
        try {
            for (long left = steps; left > 0;) {
                try {
                    answer.get(step.toNanos(), TimeUnit.NANOSECONDS);
                    return;
                } catch (ExecutionException e) {
                    return;
                } catch (TimeoutException e) {
                    left--;
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
