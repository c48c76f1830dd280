package io.balsa.benchmarks;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.infra.IterationParams;
import org.openjdk.jmh.profile.InternalProfiler;
import org.openjdk.jmh.results.AggregationPolicy;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.ScalarResult;

/**
 * Reports the CPU time of all Java threads for each operation: {@code -prof io.balsa.benchmarks.ThreadCpu}. It leaves
 * out the compilers, the collector, and threads that end within an iteration.
 */
public final class ThreadCpu implements InternalProfiler {
    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private Map<Long, Long> beforeNs = Map.of();

    @Override
    public String getDescription() {
        return "CPU time of all Java threads";
    }

    @Override
    public void beforeIteration(BenchmarkParams benchmark, IterationParams iteration) {
        beforeNs = cpuNs();
    }

    @Override
    public Collection<ScalarResult> afterIteration(BenchmarkParams benchmark, IterationParams iteration,
                                                   IterationResult result) {
        final long usedNs = cpuNs().entrySet().stream()
            .mapToLong(thread -> Math.max(0, thread.getValue() - beforeNs.getOrDefault(thread.getKey(), 0L))).sum();
        return List.of(new ScalarResult("cpu", usedNs / 1e3 / result.getMetadata().getAllOps(), "us/op",
            AggregationPolicy.AVG));
    }

    private Map<Long, Long> cpuNs() {
        return Arrays.stream(threads.getAllThreadIds()).boxed()
            .collect(Collectors.toMap(id -> id, threads::getThreadCpuTime));
    }
}
