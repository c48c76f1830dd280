package io.balsa.raft;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/**
 * Pauses threads at the sites that {@link PausingClasses} has marked. Only a few sites pause in each round, since a
 * race needs one thread to stand still while the others run.
 */
public final class Pauses {
    /** Sites whose numbers are equal modulo this one pause in the same rounds. */
    private static final int SLOTS = 1 << 12;
    private static final int SITES_FOR_ONE_CHOSEN = 12;
    /** The same for the class that a test is about. */
    private static final int SUBJECT_SITES_FOR_ONE_CHOSEN = 2;
    /** Bounds the length of a round, however often its sites are passed. */
    private static final int PAUSES_AT_A_SITE = 3;
    private static final long MAX_PAUSE_NS = 4_000_000;
    private static final AtomicIntegerArray LEFT = new AtomicIntegerArray(SLOTS);
    private static final AtomicIntegerArray LEFT_IN_SUBJECT = new AtomicIntegerArray(SLOTS);
    private static final AtomicLong COUNT = new AtomicLong();
    private static volatile Optional<Class<?>> subject = Optional.empty();

    private Pauses() {
    }

    static void chooseSites(Class<?> newSubject, RandomGenerator random) {
        subject = Optional.of(newSubject);
        for (int slot = 0; slot < SLOTS; slot++) {
            LEFT.set(slot, random.nextInt(SITES_FOR_ONE_CHOSEN) == 0 ? PAUSES_AT_A_SITE : 0);
            LEFT_IN_SUBJECT.set(slot, random.nextInt(SUBJECT_SITES_FOR_ONE_CHOSEN) == 0 ? PAUSES_AT_A_SITE : 0);
        }
    }

    static void clearSites() {
        subject = Optional.empty();
    }

    static long count() {
        return COUNT.get();
    }

    /** May pause the calling thread. It sleeps, since parking would use up a wake-up that the engine waits for. */
    public static void at(Class<?> owner, int site) {
        final Optional<Class<?>> chosen = subject;
        if (chosen.isEmpty()) {
            return;
        }
        final AtomicIntegerArray left = chosen.get() == owner ? LEFT_IN_SUBJECT : LEFT;
        final ThreadLocalRandom random = ThreadLocalRandom.current();
        if (left.get(site % SLOTS) > 0 && random.nextBoolean() && left.getAndDecrement(site % SLOTS) > 0) {
            COUNT.incrementAndGet();
            try {
                Thread.sleep(Duration.ofNanos(random.nextLong(MAX_PAUSE_NS)));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
