package io.balsa.aeron;

import java.util.ArrayDeque;
import java.util.SplittableRandom;

/** Models one direction of a link: random loss, a queue that drops at its tail, a rate and a delay. */
final class Bottleneck {
    /** Ethernet, IP and UDP. */
    private static final int HEADERS = 42;

    private final ArrayDeque<Arrival> arrivals = new ArrayDeque<>();
    private final SplittableRandom random;
    Shape shape;
    long offeredBytes;
    long longestWaitNs;
    private long busyUntilNs = Long.MIN_VALUE;

    Bottleneck(Shape shape, long seed) {
        this.shape = shape;
        random = new SplittableRandom(seed);
    }

    record Shape(int megabits, double roundTripMs, int queueKib, double lossPercent) {
        long transmissionNs(long bytes) {
            return bytes * 8_000 / megabits;
        }
    }

    private record Arrival(long atNs, Runnable action) {
    }

    void send(int length, long nowNs, Runnable arrival) {
        offeredBytes += length;
        final long waitNs = Math.max(busyUntilNs, nowNs) - nowNs;
        if (random.nextDouble(100) >= shape.lossPercent && waitNs <= shape.transmissionNs(shape.queueKib * 1024L)) {
            longestWaitNs = Math.max(longestWaitNs, waitNs);
            busyUntilNs = nowNs + waitNs + shape.transmissionNs(length + HEADERS);
            arrivals.add(new Arrival(busyUntilNs + (long) (shape.roundTripMs * 500_000), arrival));
        }
    }

    void deliver(long nowNs) {
        while (!arrivals.isEmpty() && arrivals.peek().atNs <= nowNs) {
            arrivals.remove().action.run();
        }
    }
}
