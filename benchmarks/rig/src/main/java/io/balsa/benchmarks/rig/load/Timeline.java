package io.balsa.benchmarks.rig.load;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.HdrHistogram.Histogram;

/** Holds the latency of each operation of an open loop. Times are on the monotonic clock, which processes share. */
public final class Timeline {
    public static final long MAX_OPERATIONS = 20_000_000;
    /** A timeline begins so long after it is planned, since its allocation must delay no operation. */
    public static final long LEAD_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long MAX_NS = TimeUnit.MINUTES.toNanos(1);

    private final long startNs;
    private final int perSecond;
    private final int burst;
    private final long[] latencies;

    /** Plans {@code perSecond} operations a second for {@code ns}, and at least one. */
    public Timeline(long startNs, int perSecond, long ns) {
        this(startNs, perSecond, 1, ns);
    }

    /** Plans the same, with {@code burst} operations due at each moment. */
    public Timeline(long startNs, int perSecond, int burst, long ns) {
        this(startNs, perSecond, burst, new long[Math.max(1, (int) Math.ceil(perSecond * (ns / 1e9)))]);
    }

    private Timeline(long startNs, int perSecond, int burst, long[] latencies) {
        this.startNs = startNs;
        this.perSecond = perSecond;
        this.burst = burst;
        this.latencies = latencies;
    }

    /** Returns when each operation was done by a majority of these. */
    public static Timeline ofMajority(List<Timeline> members) {
        final Timeline first = members.getFirst();
        final long[] majority = new long[first.count()];
        final long[] each = new long[members.size()];
        for (int operation = 0; operation < majority.length; operation++) {
            for (int member = 0; member < each.length; member++) {
                each[member] = members.get(member).latencies[operation];
            }
            Arrays.sort(each);
            majority[operation] = each[each.length / 2];
        }
        return new Timeline(first.startNs, first.perSecond, first.burst, majority);
    }

    public int count() {
        return latencies.length;
    }

    public long dueNs(int operation) {
        return startNs + (long) ((operation - operation % burst) * 1e9 / perSecond);
    }

    /** Returns the time for which operations were planned. */
    public Span span() {
        return new Span(startNs, dueNs(count() + burst - 1));
    }

    public void answered(int operation, long atNs) {
        latencies[operation] = atNs - dueNs(operation);
    }

    private Span waitOf(int operation) {
        return new Span(dueNs(operation), dueNs(operation) + latencies[operation]);
    }

    /** Returns the part of each operation's wait that lies in a span, where there is one. */
    public Stream<Span> waitsWithin(Span span) {
        return IntStream.range(0, count()).mapToObj(this::waitOf).filter(span::meets)
            .map(wait -> new Span(Math.max(wait.fromNs(), span.fromNs()), Math.min(wait.toNs(), span.toNs())));
    }

    /** Returns the longest latency of the operations that were due in a span. */
    public long longestNs(Span due) {
        return IntStream.range(0, count())
            .filter(operation -> dueNs(operation) >= due.fromNs() && dueNs(operation) <= due.toNs())
            .mapToLong(operation -> latencies[operation]).max().orElse(0);
    }

    public Histogram histogram() {
        return without(List.of());
    }

    /**
     * Returns the latencies, each less the time that it spent in these pauses. Leaving such operations out instead
     * would hide a long stall for the sake of a short pause within it.
     */
    public Histogram without(List<Span> pauses) {
        final List<Span> apart = Span.union(pauses);
        final Histogram histogram = new Histogram(MAX_NS, 3);
        int first = 0;
        for (int operation = 0; operation < count(); operation++) {
            final Span wait = waitOf(operation);
            while (first < apart.size() && apart.get(first).toNs() <= wait.fromNs()) {
                first++;
            }
            long ns = wait.ns();
            for (int pause = first; pause < apart.size() && apart.get(pause).meets(wait); pause++) {
                ns -= apart.get(pause).commonNs(wait);
            }
            histogram.recordValue(Math.clamp(ns, 0, MAX_NS));
        }
        return histogram;
    }

    /** Returns the longest waits that do not overlap, the longest first. */
    public List<Span> longestStalls(int most) {
        final List<Span> stalls = new ArrayList<>();
        while (stalls.size() < most) {
            Span longest = new Span(0, 0);
            for (int operation = 0; operation < count(); operation++) {
                if (latencies[operation] > longest.ns() && stalls.stream().noneMatch(waitOf(operation)::meets)) {
                    longest = waitOf(operation);
                }
            }
            if (longest.ns() == 0) {
                break;
            }
            stalls.add(longest);
        }
        return stalls;
    }

    /** Writes a new file into this folder, and returns it. */
    public Path writeTo(Path memory) throws IOException {
        final ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES * (3 + count()));
        bytes.asLongBuffer().put(startNs).put(perSecond).put(burst).put(latencies);
        return Files.write(memory.resolve("timeline-" + startNs), bytes.array());
    }

    public static Timeline read(Path file) throws IOException {
        final ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        final long startNs = bytes.getLong();
        final int perSecond = (int) bytes.getLong();
        final int burst = (int) bytes.getLong();
        final long[] latencies = new long[bytes.remaining() / Long.BYTES];
        bytes.asLongBuffer().get(latencies);
        return new Timeline(startNs, perSecond, burst, latencies);
    }
}
