package io.balsa.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

import io.balsa.kv.redis.Server;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Prints BullMQ's jobs a second at the leader and at a redis-server that forces every write, in turns. Sixteen callers
 * add {@code -Djobs} empty jobs while four workers run four each, for {@code -Drounds}. Before that the node runs
 * jobs for {@code -Dwarmup} seconds: while it compiles the interpreter, that takes more CPU time than the scripts do.
 */
@Tag("clients")
@Timeout(900)
@EnabledIfSystemProperty(named = "jobs", matches = "\\d+")
class JobRateIT {
    @Test
    void bullMqBesideRedis(@TempDir Path dir) throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(Integer.getInteger("nodes", 1), dir).atFullSpeed();
             Server redis = Server.redis(dir)) {
            assertEquals("OK", redis.ask("CONFIG", "SET", "appendfsync", "always", "appendonly", "yes").text());
            cluster.startAll();
            cluster.awaitNewestLevel(LockStore.PATIENCE);
            final int leader = cluster.awaitLeader(LockStore.PATIENCE).node();
            final long warmNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(Integer.getInteger("warmup", 60));
            while (System.nanoTime() - warmNs < 0) {
                rate("warmup", Integer.toString(cluster.respPort(leader)));
            }
            for (int round = 0; round < Integer.getInteger("rounds", 5); round++) {
                final long before = cluster.awaitNumber(leader, "commitIndex", 0, LockStore.PATIENCE);
                final double ours = rate("jobs" + round, Integer.toString(cluster.respPort(leader)));
                final double entries = cluster.awaitNumber(leader, "commitIndex", 0, LockStore.PATIENCE) - before;
                final double theirs = rate("jobs" + round, redis.port());
                System.out.printf(Locale.ROOT, "jobs a second: Balsa %.0f, Redis %.0f, ratio %.2f; %.1f entries/job%n",
                    ours, theirs, ours / theirs, entries / Integer.getInteger("jobs"));
            }
        }
    }

    private static double rate(String queue, String port) throws IOException, InterruptedException {
        return Double.parseDouble(Interpreters.node("bullmq.js", List.of("rate", queue, port,
            System.getProperty("jobs"))).run().expect(0).output());
    }
}
