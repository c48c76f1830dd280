package io.balsa.kv;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restarts the leader by SIGTERM under load, 30 times or {@code -Drounds}. No call may fail, and each stop may cost one
 * term. The longest waits depend on the machine, so they are printed beside their aim of two heartbeat intervals.
 */
@Tag("processes")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class PlannedRestartsIT {
    private static final int ROUNDS = Integer.getInteger("rounds", 30);
    private static final int NODES = 3;
    private static final int AIM_MS = 100;

    @TempDir
    private Path dir;

    /** The longest wait of each round, by what was measured. */
    private final Map<String, List<Double>> worstMs = new TreeMap<>();

    @Test
    void callersAtOtherMembersAreServedThroughEveryRestart() throws Exception {
        // With the default timeout, a pause of a process would cost a term too.
        try (ProcessCluster cluster = new ProcessCluster(NODES, dir, "--election-timeout", "3s").asShipped()) {
            cluster.startAll();
            cluster.awaitNewestLevel(PATIENCE);
            for (int round = 1; round <= ROUNDS; round++) {
                restartLeader(cluster, round);
            }
        }
        worstMs.forEach((what, rounds) -> {
            final List<Double> sorted = rounds.stream().sorted().toList();
            System.out.printf(Locale.ROOT, "longest wait, %s: median %.0f ms (%.0f-%.0f), %d of %d within %d ms%n",
                what, (sorted.get((ROUNDS - 1) / 2) + sorted.get(ROUNDS / 2)) / 2, sorted.getFirst(), sorted.getLast(),
                sorted.stream().filter(ms -> ms <= AIM_MS).count(), ROUNDS, AIM_MS);
        });
    }

    private void restartLeader(ProcessCluster cluster, int round) throws IOException, InterruptedException {
        final ProcessCluster.Leader old = cluster.awaitLeader(PATIENCE);
        try (CountingWriter first = plain("first-" + round, cluster, old.node() + 1);
             CountingWriter second = plain("second-" + round, cluster, old.node() + 2);
             CountingWriter client =
                 CountingWriter.throughClient("client-" + round, cluster.respAddresses(), PATIENCE)) {
            final List<CountingWriter> atOthers = List.of(first, second);
            final List<CountingWriter> all = List.of(first, second, client);
            CountingWriter.awaitCalls(all, 200);
            final long steadyNs = System.nanoTime();
            CountingWriter.awaitCalls(all, 200);

            final long stopNs = System.nanoTime();
            cluster.stop(old.node());
            CountingWriter.awaitCalls(all, 20);
            final ProcessCluster.Leader successor = cluster.awaitLeader(PATIENCE);
            assertEquals(old.term() + 1, successor.term(), "the term after round " + round);

            final long startNs = System.nanoTime();
            cluster.start(old.node());
            cluster.awaitCaughtUp(old.node(), PATIENCE);
            final long endNs = System.nanoTime();
            CountingWriter.awaitCalls(all, 2);

            System.out.println("round " + round + ", node " + old.node() + " to " + successor.node()
                + note("before", atOthers, steadyNs, stopNs) + note("stop", atOthers, stopNs, startNs)
                + note("start", atOthers, startNs, endNs) + note("KvClient", List.of(client), stopNs, endNs));
        }
    }

    private static CountingWriter plain(String key, ProcessCluster cluster, int node) throws IOException {
        return CountingWriter.throughPlainConnection(key, cluster.respPort(node % NODES));
    }

    private String note(String what, List<CountingWriter> writers, long fromNs, long toNs) {
        final double[] waits = CountingWriter.waitsMs(writers, fromNs, toNs);
        worstMs.computeIfAbsent(what, absent -> new ArrayList<>()).add(waits[waits.length - 1]);
        return String.format(Locale.ROOT, "; %s %.0f ms", what, waits[waits.length - 1]);
    }
}
