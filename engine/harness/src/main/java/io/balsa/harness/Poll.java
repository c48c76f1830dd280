package io.balsa.harness;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Waits for a condition that sends no signal. The caller parks between attempts, which leaves the processors to the
 * code under test. A timeout, an interrupt or an exception of the condition fails the test.
 *
 * @param interval the pause between two attempts
 * @param evidence what a failure shows, such as {@link Children#logs}
 */
public record Poll(Duration interval, Supplier<String> evidence) {
    /** How long a test waits for an event that must happen. {@code -Dtest.patience=SECONDS} sets it. */
    public static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("test.patience", 60));
    /** The value for a timeout of the product that a test must never reach. */
    public static final Duration NEVER = Duration.ofHours(1);

    private static final long FIRST_PAUSE_NS = 10_000;
    private static final Poll IN_THIS_JVM = new Poll(Duration.ofMillis(10), () -> "");

    /** Waits until the condition holds. The event is a clause such as "node 2 leads". */
    public static void await(String event, Callable<Boolean> condition) {
        awaitValue(event, () -> condition.call() ? Optional.of(true) : Optional.empty());
    }

    /** Returns the first value that an attempt gives. The pauses begin at microseconds and grow to 10 ms. */
    public static <T> T awaitValue(String event, Callable<Optional<T>> attempt) {
        return IN_THIS_JVM.repeat(attempt, FIRST_PAUSE_NS, PATIENCE, '"' + event + "\" did not happen");
    }

    /** Waits until the condition holds. The failure is a clause such as "no leader". */
    public void until(BooleanSupplier condition, Duration timeout, String failure) {
        first(() -> condition.getAsBoolean() ? Optional.of(true) : Optional.empty(), timeout, failure);
    }

    /** Returns the first value that an attempt gives. */
    public <T> T first(Supplier<Optional<T>> attempt, Duration timeout, String failure) {
        return repeat(attempt::get, interval.toNanos(), timeout, failure);
    }

    private <T> T repeat(Callable<Optional<T>> attempt, long firstPauseNs, Duration timeout, String failure) {
        final long deadlineNs = System.nanoTime() + timeout.toNanos();
        for (long pauseNs = firstPauseNs;; pauseNs = Math.min(pauseNs + pauseNs / 4, interval.toNanos())) {
            // The clock is read first, so that an attempt follows every pause of the JVM.
            final boolean isLastAttempt = System.nanoTime() - deadlineNs >= 0;
            final Optional<T> value = call(attempt, failure);
            if (value.isPresent()) {
                return value.get();
            }
            if (isLastAttempt) {
                throw new AssertionError(withEvidence(failure + " within " + timeout.toMillis() + " ms"));
            }
            LockSupport.parkNanos(pauseNs);
            if (Thread.interrupted()) {
                throw new AssertionError(withEvidence(failure + " before an interrupt"), new InterruptedException());
            }
        }
    }

    private <T> T call(Callable<T> attempt, String failure) {
        try {
            return attempt.call();
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new AssertionError(withEvidence(failure + " before " + e), e);
        }
    }

    private String withEvidence(String failure) {
        final String shown = evidence.get();
        return shown.isEmpty() ? failure : failure + ":\n" + shown;
    }
}
