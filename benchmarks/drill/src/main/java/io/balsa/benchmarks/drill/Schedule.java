package io.balsa.benchmarks.drill;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Draws faults from a seed, as cards from a deck: each kind comes once before any comes again. */
final class Schedule {
    private final List<Fault> kinds;
    private final Random random;
    private final List<Fault> deck = new ArrayList<>();

    /**
     * Describes one fault.
     *
     * @param atLeader whether it strikes the leader or a follower
     * @param choice   a natural number that picks the follower, and the variant of the fault
     * @param rest     the quiet time before it
     */
    record Step(Fault fault, boolean atLeader, int choice, Duration rest, Duration length) {
    }

    Schedule(Collection<Fault> kinds, Random random) {
        this.kinds = kinds.stream().sorted().toList();
        this.random = random;
    }

    Step next() {
        if (deck.isEmpty()) {
            deck.addAll(kinds);
            Collections.shuffle(deck, random);
        }
        return new Step(deck.removeLast(), random.nextInt(3) > 0, random.nextInt(Integer.MAX_VALUE),
            Duration.ofMillis(random.nextInt(2_000, 6_000)), Duration.ofMillis(random.nextInt(1_000, 7_000)));
    }
}
