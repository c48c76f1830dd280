package io.balsa.aeron.internal.flow;

import java.util.ArrayDeque;
import java.util.SplittableRandom;

/** Models one direction of a link: random loss, a queue that drops at its tail, a rate and a delay. */
public final class Bottleneck {
    /** Ethernet, IP and UDP. */
    private static final int HEADERS = 42;

    private final ArrayDeque<Arrival> arrivals = new ArrayDeque<>();
    private final SplittableRandom random;
    public Shape shape;
    public long offeredBytes;
    long longestWaitNs;
    private long busyUntilNs = Long.MIN_VALUE;

    public Bottleneck(Shape shape, long seed) {
        this.shape = shape;
        random = new SplittableRandom(seed);
    }

    public record Shape(int megabits, double roundTripMs, int queueKib, double lossPercent) {
        public long transmissionNs(long bytes) {
            return bytes * 8_000 / megabits;
        }
    }

    private record Arrival(long atNs, Runnable action) {
    }

    public void send(int length, long nowNs, Runnable arrival) {
        offeredBytes += length;
        final long waitNs = Math.max(busyUntilNs, nowNs) - nowNs;
        if (random.nextDouble(100) >= shape.lossPercent && waitNs <= shape.transmissionNs(shape.queueKib * 1024L)) {
            longestWaitNs = Math.max(longestWaitNs, waitNs);
            busyUntilNs = nowNs + waitNs + shape.transmissionNs(length + HEADERS);
            arrivals.add(new Arrival(busyUntilNs + (long) (shape.roundTripMs * 500_000), arrival));
        }
    }

    public void deliver(long nowNs) {
        while (!arrivals.isEmpty() && arrivals.peek().atNs <= nowNs) {
            arrivals.remove().action.run();
        }
    }
}
