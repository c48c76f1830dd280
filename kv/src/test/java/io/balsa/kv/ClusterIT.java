package io.balsa.kv;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

import io.balsa.harness.RealPart;
import io.balsa.kv.server.RespSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three node processes over real UDP and real disks, and {@code kill -9}. */
final class ClusterIT {
    /** One leader after the other, so many with {@code -Dkills=N}. */
    private static final int KILLS = Integer.getInteger("kills", 1);

    @TempDir
    private static Path dir;
    private static ProcessCluster cluster;

    @BeforeAll
    static void startThreeNodes() throws Exception {
        cluster = new ProcessCluster(3, dir);
        cluster.startAll();
        cluster.awaitLeader(PATIENCE);
    }

    @AfterAll
    static void stopThem() {
        cluster.close();
    }

    @Test
    @RealPart("a leader's kill -9")
    void nothingAcknowledgedIsLostOrDoneTwiceWhenLeadersAreKilled() throws Exception {
        final Map<String, AppendWriter> writers = new LinkedHashMap<>();
        for (final String name : new String[] {"client-1", "client-2"}) {
            writers.put(name, AppendWriter.throughClient(name, cluster.respAddresses(), PATIENCE).start());
        }
        for (int node = 0; node < cluster.size(); node++) {
            final String name = "plain-" + node;
            writers.put(name, AppendWriter.throughPlainConnection(name, cluster.respPort(node)).start());
        }

        for (int kill = 0; kill < KILLS; kill++) {
            final long roundNs = System.nanoTime();
            writers.values().forEach(writer -> writer.awaitDoneSince(roundNs, PATIENCE));
            final int leader = cluster.awaitLeader(PATIENCE).node();
            cluster.kill(leader);
            final long killedNs = System.nanoTime();
            for (final AppendWriter writer : writers.values()) {
                if (!writer.name().equals("plain-" + leader)) {
                    writer.awaitDoneSince(killedNs, PATIENCE);
                }
            }
            cluster.start(leader);
            writers.get("plain-" + leader).awaitDoneSince(killedNs, PATIENCE);
        }
        for (final AppendWriter writer : writers.values()) {
            writer.stop();
            assertTrue(writer.done() > KILLS, writer.name() + " made progress");
        }
        checkAll(writers);

        for (int node = 0; node < cluster.size(); node++) {
            cluster.kill(node);
        }
        cluster.startAll();
        checkAll(writers);
    }

    @Test
    @RealPart("a Redis client")
    void everyNodeAnswersAndSeesTheNewestWriteOfAnother() throws Exception {
        for (int node = 0; node < cluster.size(); node++) {
            cluster.awaitCaughtUp(node, PATIENCE); // a plain client connects only once
        }
        for (int node = 0; node < cluster.size(); node++) {
            try (RespSocket here = new RespSocket(cluster.respPort(node));
                 RespSocket there = new RespSocket(cluster.respPort((node + 1) % cluster.size()))) {
                assertEquals("+OK", here.ask("SET", "where", "node " + node));
                assertEquals("node " + node, there.ask("GET", "where"));
            }
        }
    }

    private void checkAll(Map<String, AppendWriter> writers) {
        try (KvClient client = KvClient.connect(cluster.respAddresses(), PATIENCE)) {
            for (final AppendWriter writer : writers.values()) {
                final byte[] value = client.get(writer.name().getBytes(StandardCharsets.UTF_8)).orElseThrow();
                writer.check(new String(value, StandardCharsets.UTF_8));
            }
        }
    }
}
