package io.balsa.harness;

import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Waits for what another process shows only when it is asked. A timeout or an interrupt fails the test.
 *
 * @param interval the pause between two attempts, which leaves the processors to the process
 * @param evidence what a failure shows, such as {@link Children#logs}
 */
public record Poll(Duration interval, Supplier<String> evidence) {
    /** Waits until the condition holds. The failure is a clause such as "no leader". */
    public void until(BooleanSupplier condition, Duration timeout, String failure) {
        first(() -> condition.getAsBoolean() ? Optional.of(true) : Optional.empty(), timeout, failure);
    }

    /** Returns the first value that an attempt gives. */
    public <T> T first(Supplier<Optional<T>> attempt, Duration timeout, String failure) {
        final long deadlineNs = System.nanoTime() + timeout.toNanos();
        while (true) {
            final Optional<T> value = attempt.get();
            if (value.isPresent()) {
                return value.get();
            }
            if (System.nanoTime() - deadlineNs >= 0) {
                throw new AssertionError(failure + " within " + timeout.toMillis() + " ms:\n" + evidence.get());
            }
            try {
                Thread.sleep(interval);
            } catch (InterruptedException e) {
                throw new AssertionError(failure + " before an interrupt:\n" + evidence.get(), e);
            }
        }
    }
}
