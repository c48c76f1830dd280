package io.balsa.benchmarks;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.infra.IterationParams;
import org.openjdk.jmh.profile.InternalProfiler;
import org.openjdk.jmh.results.AggregationPolicy;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.ScalarResult;

/**
 * Reports the CPU time of all Java threads for each operation: {@code -prof io.balsa.benchmarks.ThreadCpu}. It leaves
 * out the compilers, the collector, and what threads use between their last {@link #sample} and their end.
 */
public final class ThreadCpu implements InternalProfiler {
    /** The last known CPU time of each thread of this iteration, by its id. */
    private static final Map<Long, Long> LATEST_NS = new ConcurrentHashMap<>();

    private Map<Long, Long> beforeNs = Map.of();

    @Override
    public String getDescription() {
        return "CPU time of all Java threads";
    }

    @Override
    public void beforeIteration(BenchmarkParams benchmark, IterationParams iteration) {
        LATEST_NS.clear();
        sample();
        beforeNs = Map.copyOf(LATEST_NS);
    }

    @Override
    public Collection<ScalarResult> afterIteration(BenchmarkParams benchmark, IterationParams iteration,
                                                   IterationResult result) {
        sample();
        final long usedNs = LATEST_NS.entrySet().stream()
            .mapToLong(thread -> thread.getValue() - beforeNs.getOrDefault(thread.getKey(), 0L)).sum();
        return List.of(new ScalarResult("cpu", usedNs / 1e3 / result.getMetadata().getAllOps(), "us/op",
            AggregationPolicy.AVG));
    }

    /** Notes each thread's time. A benchmark calls it before it ends threads, which JMH does in the last iteration. */
    static void sample() {
        final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        for (final long id : threads.getAllThreadIds()) {
            LATEST_NS.merge(id, Math.max(0, threads.getThreadCpuTime(id)), Math::max);
        }
    }
}
