package io.balsa.benchmarks.rig.scenarios.links;

import java.io.IOException;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.LongSupplier;

import io.balsa.benchmarks.hosts.Hosts;
import io.balsa.benchmarks.hosts.Traffic;
import io.balsa.benchmarks.rig.watch.Machine;
import org.HdrHistogram.Histogram;

/** Works out the figures of one repeat from a host's traffic and the CPU time, both since the meter was made. */
final class LinkMeter {
    private static final int SAMPLE_MS = 10;
    /** This share of a transfer's bytes is left out at each end, where heartbeats blur its start and finish. */
    private static final double MARGIN = 0.05;

    private final Hosts hosts;
    private final int host;
    private final LongSupplier nodesCpuNs;
    private final Sample first;

    private record Sample(Traffic traffic, long nodesNs, long linkNs, Machine machine) {
    }

    LinkMeter(Hosts hosts, int host, LongSupplier nodesCpuNs) throws IOException {
        this.hosts = hosts;
        this.host = host;
        this.nodesCpuNs = nodesCpuNs;
        first = sample();
    }

    private Sample sample() throws IOException {
        return new Sample(hosts.traffic(host), nodesCpuNs.getAsLong(), hosts.cpuNs(), Machine.now());
    }

    /** Returns the figures of a payload that the host has sent by now. */
    Map<String, Double> sent(long payload) throws IOException {
        final Sample last = sample();
        final Map<String, Double> figures = usage(last);
        figures.put("megabytesPerSecond", payload / 1e6 / figures.get("seconds"));
        figures.put("sentToPayload", (double) last.traffic().since(first.traffic()).sent() / payload);
        return figures;
    }

    /** Runs a transfer to the host, and returns its figures. The rate is that of the time in which its bytes flow. */
    Map<String, Double> received(long payload, Callable<?> transfer) throws Exception {
        final NavigableMap<Long, Long> deliveredAtNs = new TreeMap<>(Map.of(first.machine().atNs(), 0L));
        try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
            final Future<?> running = thread.submit(transfer);
            boolean done;
            do {
                Thread.sleep(SAMPLE_MS);
                done = running.isDone();
                final long delivered = hosts.traffic(host).since(first.traffic()).delivered();
                deliveredAtNs.put(System.nanoTime(), delivered);
            } while (!done);
            running.get();
        }
        final Sample last = sample();
        final Traffic traffic = last.traffic().since(first.traffic());
        if (traffic.delivered() < payload) {
            throw new IllegalStateException("the member caught up with " + traffic.delivered()
                + " bytes, so without the snapshot of " + payload);
        }
        final Map<String, Double> figures = usage(last);
        figures.put("megabytesPerSecond", payload * 1e3 / flowNs(deliveredAtNs));
        figures.put("sentToPayload", (double) traffic.addressed() / payload);
        figures.put("bytes", (double) payload);
        return figures;
    }

    /** Returns how long all bytes take at the pace between the margins. The samples rise from 0 bytes. */
    static double flowNs(NavigableMap<Long, Long> deliveredAtNs) {
        return (reachedNs(deliveredAtNs, 1 - MARGIN) - reachedNs(deliveredAtNs, MARGIN)) / (1 - 2 * MARGIN);
    }

    private static double reachedNs(NavigableMap<Long, Long> deliveredAtNs, double share) {
        final double bytes = share * deliveredAtNs.lastEntry().getValue();
        final Map.Entry<Long, Long> after = deliveredAtNs.entrySet().stream()
            .filter(sample -> sample.getValue() >= bytes).findFirst().orElseThrow();
        final Map.Entry<Long, Long> before = deliveredAtNs.lowerEntry(after.getKey());
        return before.getKey() + (after.getKey() - before.getKey()) * (bytes - before.getValue())
            / (after.getValue() - before.getValue());
    }

    static Map<String, Double> latencies(Histogram latencies, int bytes, int outstanding) {
        return Map.of("p50us", latencies.getValueAtPercentile(50) / 1e3, "p99us",
            latencies.getValueAtPercentile(99) / 1e3, "maxus", latencies.getMaxValue() / 1e3, "operations",
            (double) latencies.getTotalCount(), "bytes", (double) bytes, "load", (double) outstanding);
    }

    private Map<String, Double> usage(Sample last) {
        final double ns = last.machine().atNs() - first.machine().atNs();
        final double nodes = (last.nodesNs() - first.nodesNs()) / ns;
        final double link = (last.linkNs() - first.linkNs()) / ns;
        final double caller = (last.machine().ownNs() - first.machine().ownNs()) / ns;
        final double all = (last.machine().busyNs() - first.machine().busyNs()) / ns;
        return new TreeMap<>(Map.of("seconds", ns / 1e9, "nodesCpu", nodes, "linkCpu", link, "callerCpu", caller,
            "othersCpu", Math.max(0, all - nodes - link - caller), "steal",
            (last.machine().stealNs() - first.machine().stealNs()) / ns));
    }
}
