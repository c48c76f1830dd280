package io.balsa.kv;

import static io.balsa.kv.store.Commands.bytes;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

import io.balsa.harness.Poll;
import io.balsa.raft.Reading;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Replaces three nodes that hold 100 MiB one by one under load. The clients were given the first three addresses only.
 * Prints the latencies before, during and after; {@code -Dcalls} is the number of each writer's calls before and after.
 */
@Tag("processes")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class ReplacedMachinesIT {
    private static final Duration PATIENCE = Poll.PATIENCE.multipliedBy(2);
    private static final int CALLS = Integer.getInteger("calls", 10_000);
    private static final int NODES = 3;
    /** The state: 100 blocks of 256 values of 4 KiB. */
    private static final int BLOCKS = 100;
    private static final int KEYS_PER_BLOCK = 256;
    private static final int VALUE_BYTES = 4 << 10;

    @TempDir
    private Path dir;

    @Test
    void nothingIsLostAndNothingIsExecutedTwice() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(2 * NODES, dir, "--keep-log", "16m").foundedBy(NODES)
            .asShipped()) {
            cluster.startAll();
            cluster.awaitNewestLevel(PATIENCE);
            final List<String> founders = cluster.respAddresses().subList(0, NODES);
            fill(founders);
            final List<CountingWriter> writers;
            try (CountingWriter first = CountingWriter.throughClient("first", founders, PATIENCE);
                 CountingWriter second = CountingWriter.throughClient("second", founders.reversed(), PATIENCE);
                 CountingWriter third = CountingWriter.throughClient("third", founders.subList(0, 1), PATIENCE)) {
                writers = List.of(first, second, third);
                replaceAll(cluster, writers);
            }
            for (final String address : cluster.respAddresses().subList(NODES, 2 * NODES)) {
                check(address, writers);
            }
        }
    }

    private static void replaceAll(ProcessCluster cluster, List<CountingWriter> writers)
        throws IOException, InterruptedException {
        CountingWriter.awaitCalls(writers, CALLS / 2); // for the compilers
        final long beforeNs = System.nanoTime();
        CountingWriter.awaitCalls(writers, CALLS);
        final long duringNs = System.nanoTime();
        for (int old = 0; old < NODES; old++) {
            final ProcessCluster.Leader leader = cluster.awaitLeader(PATIENCE);
            final long stepNs = System.nanoTime();
            cluster.replace(old, old + NODES);
            cluster.awaitText(old, "\"removed\":true", PATIENCE);
            cluster.stop(old);
            cluster.awaitNumber(old + NODES, "snapshotsInstalled", 1, PATIENCE);
            CountingWriter.awaitCalls(writers, 2);
            print("replacing " + old + ", " + leader + " to " + cluster.awaitLeader(PATIENCE), writers, stepNs,
                System.nanoTime());
        }
        final long afterNs = System.nanoTime();
        CountingWriter.awaitCalls(writers, CALLS);
        final long endNs = System.nanoTime();
        print("before", writers, beforeNs, duringNs);
        print("during", writers, duringNs, afterNs);
        print("after", writers, afterNs, endNs);
    }

    private static void print(String phase, List<CountingWriter> writers, long fromNs, long toNs) {
        final double[] ms = CountingWriter.waitsMs(writers, fromNs, toNs);
        System.out.printf(Locale.ROOT, "%s: %d writes in %.1f s, p50 %.1f ms, p99 %.1f ms, worst %.0f ms%n", phase,
            ms.length, (toNs - fromNs) / 1e9, ms[ms.length / 2], ms[(int) (ms.length * 0.99)], ms[ms.length - 1]);
    }

    /** Writes the state and has it put into snapshots, which is how newcomers get the state of an old group. */
    private static void fill(List<String> nodes) {
        try (KvClient client = KvClient.connect(nodes, PATIENCE)) {
            for (int block = 0; block < BLOCKS; block++) {
                client.setAll(block(block));
            }
        }
        nodes.forEach(node -> KvClient.takeSnapshot(node, PATIENCE));
    }

    /** Reads everything from one node's own state. */
    private static void check(String node, List<CountingWriter> writers) {
        try (KvClient client = KvClient.connect(List.of(node), PATIENCE).reads(Reading.ANYWHERE)) {
            writers.forEach(writer -> writer.check(client));
            for (int block = 0; block < BLOCKS; block++) {
                final Map<byte[], byte[]> pairs = block(block);
                assertArrayEquals(pairs.values().toArray(),
                    client.getAll(List.copyOf(pairs.keySet())).stream().map(Optional::orElseThrow).toArray());
            }
            assertEquals(BLOCKS * KEYS_PER_BLOCK + writers.size(), (int) client.keys(bytes("")).count());
        }
    }

    private static Map<byte[], byte[]> block(int number) {
        final SplittableRandom random = new SplittableRandom(number);
        final Map<byte[], byte[]> pairs = new TreeMap<>(Arrays::compare);
        for (int i = 0; i < KEYS_PER_BLOCK; i++) {
            final byte[] value = new byte[VALUE_BYTES];
            random.nextBytes(value);
            pairs.put(bytes(number + "/" + i), value);
        }
        return pairs;
    }
}
