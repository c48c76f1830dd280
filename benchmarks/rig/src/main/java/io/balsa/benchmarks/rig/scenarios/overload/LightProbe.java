package io.balsa.benchmarks.rig.scenarios.overload;

import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.DoubleStream;

import io.balsa.harness.report.Spread;

/** Makes one call at a time, to find out when a group is back at its usual latency. */
final class LightProbe {
    private static final int USUAL_CALLS = 21;
    /** So many quick calls in a row, since one may slip through a queue that still lasts. */
    private static final int QUICK_CALLS = 6;
    /** One force of a shared disk varies by about this much. */
    private static final long MIN_MARGIN_NS = 5_000_000;

    private final BooleanSupplier call;
    private final Runnable pause;
    private final LongSupplier clockNs;
    private double quickNs;

    /** Takes a call that says whether it was answered, and what to do between two calls. */
    LightProbe(BooleanSupplier call, Runnable pause, LongSupplier clockNs) {
        this.call = call;
        this.pause = pause;
        this.clockNs = clockNs;
    }

    /** Measures the median latency of an idle group, and returns it. Up to twice that, or 5 ms more, is usual. */
    double calibrate() {
        final double medianNs =
            Spread.of(DoubleStream.generate(this::latencyNs).limit(USUAL_CALLS).toArray()).median();
        if (Double.isInfinite(medianNs)) {
            throw new IllegalStateException("the idle group answers few calls in time; raise --timeout");
        }
        quickNs = medianNs + Math.max(medianNs, MIN_MARGIN_NS);
        return medianNs;
    }

    /** Returns the seconds from {@code endNs} to the first of a row of usual calls, or infinity after the cap. */
    double recovery(long endNs, long capNs) {
        for (long rowNs = clockNs.getAsLong(); rowNs - endNs <= capNs; rowNs = clockNs.getAsLong()) {
            int quick = 0;
            while (quick < QUICK_CALLS && latencyNs() <= quickNs) {
                quick++;
            }
            if (quick == QUICK_CALLS) {
                return (rowNs - endNs) / 1e9;
            }
        }
        return Double.POSITIVE_INFINITY;
    }

    private double latencyNs() {
        final long startNs = clockNs.getAsLong();
        final boolean isAnswered = call.getAsBoolean();
        final long tookNs = clockNs.getAsLong() - startNs;
        pause.run();
        return isAnswered ? tookNs : Double.POSITIVE_INFINITY;
    }
}
