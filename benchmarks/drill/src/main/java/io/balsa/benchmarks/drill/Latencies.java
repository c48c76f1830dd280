package io.balsa.benchmarks.drill;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Records how long the operations on one group took, and when it acknowledged no write. Any thread may call it. */
final class Latencies {
    /** The clients' own pauses are far shorter. */
    static final long SHORTEST_OUTAGE_NS = TimeUnit.MILLISECONDS.toNanos(300);

    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    private final String group;
    private final LongSupplier clockNs;
    private final List<Second> seconds = new ArrayList<>();
    private final List<Outage> outages = new ArrayList<>();
    private final List<Long> latest = new ArrayList<>();
    private long latestSecond;
    private long lastWriteNs = -1;
    private long answered;
    private long unanswered;

    /** Sums up the operations that ended in one second, with or without an answer. */
    record Second(long number, long medianNs, long slowestNs) {
    }

    /** Holds the time between two acknowledged writes. */
    record Outage(String group, long fromNs, long toNs) {
        long lengthNs() {
            return toNs - fromNs;
        }
    }

    Latencies(String group, LongSupplier clockNs) {
        this.group = group;
        this.clockNs = clockNs;
    }

    String group() {
        return group;
    }

    /** Records an operation that ends now. */
    synchronized void record(long calledNs, boolean isWrite, boolean isAnswered) {
        final long nowNs = clockNs.getAsLong();
        if (nowNs / SECOND_NS != latestSecond) {
            closeSecond();
            latestSecond = nowNs / SECOND_NS;
        }
        latest.add(nowNs - calledNs);
        if (!isAnswered) {
            unanswered++;
            return;
        }
        answered++;
        if (isWrite) {
            closeOutage(nowNs);
        }
    }

    /** Ends the record. An outage that still lasts ends here. */
    synchronized void finish() {
        closeSecond();
        closeOutage(clockNs.getAsLong());
    }

    private void closeOutage(long nowNs) {
        if (lastWriteNs >= 0 && nowNs - lastWriteNs >= SHORTEST_OUTAGE_NS) {
            outages.add(new Outage(group, lastWriteNs, nowNs));
        }
        lastWriteNs = nowNs;
    }

    private void closeSecond() {
        if (!latest.isEmpty()) {
            Collections.sort(latest);
            seconds.add(new Second(latestSecond, latest.get(latest.size() / 2), latest.getLast()));
            latest.clear();
        }
    }

    synchronized List<Second> seconds() {
        return List.copyOf(seconds);
    }

    synchronized List<Outage> outages() {
        return List.copyOf(outages);
    }

    synchronized long answered() {
        return answered;
    }

    @Override
    public synchronized String toString() {
        return String.format(Locale.ROOT, "%s %,d answered and %,d refused or unknown", group, answered, unanswered);
    }
}
