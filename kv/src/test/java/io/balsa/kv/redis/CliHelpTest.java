package io.balsa.kv.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import io.balsa.harness.Launch;
import io.balsa.raft.testkit.internal.MemoryDir;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Asks for help in the redis-cli on the path, or in the program that {@code -Dredis.cli} names. */
@Tag("system")
class CliHelpTest {
    private static final String CLI = System.getProperty("redis.cli", "redis-cli");

    @Test
    void theHelpIsTheStoresOwnInBothProtocols(@TempDir(factory = MemoryDir.class) Path dir)
        throws IOException, InterruptedException {
        assumeTrue(Launch.of(CLI, "--version").succeeds(), "redis-cli is missing");
        try (Server balsa = Server.balsa(dir)) {
            for (final List<String> protocol : List.of(List.<String>of(), List.of("-3"))) {
                final Launch cli = Launch.of(CLI, "-h", "127.0.0.1", "-p", balsa.port()).with(protocol);
                assertEquals(List.of("ZADD key [NX|XX] [GT|LT] [CH] [INCR] score member [score member ...]",
                    "summary: Puts members into a sorted set, or gives them new scores.", "group: sorted-set"),
                    help(cli, "zadd"));
                assertEquals("CLIENT SETINFO LIB-NAME name|LIB-VER version", help(cli, "client", "setinfo").getFirst());
                assertEquals("BALSA.REVISION [key]", help(cli, "balsa.revision").getFirst());
            }
        }
    }

    private static List<String> help(Launch cli, String... topic) throws IOException, InterruptedException {
        return Launch.of(cli.words()).with("help").with(List.of(topic)).run().expect(0).output()
            .replaceAll("\\e\\[\\d+m", "").lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
    }
}
