package io.balsa.benchmarks.rig.scenarios.groups;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

import io.balsa.raft.RaftNode;
import io.balsa.raft.SubmitOutcome;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** Keeps one command under way in each group that this host leads, also while leaders change. */
final class LeaderLoad {
    /** A group gets its next command within this time after an election or a failed command. */
    private static final int SWEEP_MS = 100;
    private static final byte[] COMMAND = Disturbance.NONE.command(0);

    private final Set<RaftNode<Long>> busy = ConcurrentHashMap.newKeySet();
    private final Histogram latencies = new ConcurrentHistogram(3);
    private final LongAdder failed = new LongAdder();
    private final long untilNs;

    private LeaderLoad(long untilNs) {
        this.untilNs = untilNs;
    }

    /** Loads the groups for {@code seconds}, waits for the last outcomes, and returns the figures. */
    static Map<String, Double> run(List<RaftNode<Long>> nodes, double seconds) throws InterruptedException {
        final long startNs = System.nanoTime();
        final LeaderLoad load = new LeaderLoad(startNs + GroupsPlan.ns(seconds));
        do {
            for (RaftNode<Long> node : nodes) {
                if (load.goesOnAt(node) && load.busy.add(node)) {
                    load.submit(node);
                }
            }
            Thread.sleep(SWEEP_MS);
        } while (System.nanoTime() - load.untilNs < 0 || !load.busy.isEmpty());
        return Map.of("perSecond", load.latencies.getTotalCount() * 1e9 / (System.nanoTime() - startNs),
            "p99Ms", load.latencies.getValueAtPercentile(99) / 1e6, "failed", load.failed.doubleValue());
    }

    private boolean goesOnAt(RaftNode<Long> node) {
        return System.nanoTime() - untilNs < 0 && node.leadership().leads();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the action counts each outcome
    private void submit(RaftNode<Long> node) {
        final long startNs = System.nanoTime();
        node.submitAsync(COMMAND, HostProcess.TIMEOUT).whenComplete((outcome, thrown) -> {
            final boolean isApplied = outcome instanceof SubmitOutcome.Applied;
            if (isApplied) {
                latencies.recordValue(System.nanoTime() - startNs);
            } else {
                failed.increment();
            }
            if (isApplied && goesOnAt(node)) {
                submit(node);
            } else {
                busy.remove(node);
            }
        });
    }
}
