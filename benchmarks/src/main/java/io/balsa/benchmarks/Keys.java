package io.balsa.benchmarks;

import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.IntStream;

/** Makes the keys of the benchmarks' large states. */
public final class Keys {
    /** Gives all names the same length. */
    private static final int FIRST_NUMBER = 100_000_000;

    private Keys() {
    }

    public static String name(long number) {
        return "key" + (FIRST_NUMBER + number);
    }

    /** Returns an id that looks random, and differs for each number. */
    public static UUID id(long number) {
        return new UUID(number * 0x9E3779B97F4A7C15L, number * 0xBF58476D1CE4E5B9L);
    }

    /**
     * Returns the numbers below {@code count} in a random order, which is the same at each call. Ascending keys would
     * fill the pages of a {@code StateMap} better than most services do.
     */
    public static IntStream shuffled(int count) {
        final SplittableRandom random = new SplittableRandom(1);
        final int[] numbers = new int[count];
        for (int number = 0; number < count; number++) {
            final int place = random.nextInt(number + 1);
            numbers[number] = numbers[place];
            numbers[place] = number;
        }
        return IntStream.of(numbers);
    }
}
