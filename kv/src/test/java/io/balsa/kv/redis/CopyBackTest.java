package io.balsa.kv.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

import io.balsa.harness.Exit;
import io.balsa.harness.Launch;
import io.balsa.kv.data.Limits;
import io.balsa.raft.testkit.internal.MemoryDir;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's script that copies the store to Redis, with Debian's Python or that of {@code -Dpython}. */
@Tag("system")
class CopyBackTest {
    private static final String PYTHON = System.getProperty("python", "/usr/bin/python3");
    /** Versions of Redis disagree on how a stream holds a value of this length. */
    private static final String DISPUTED = "x".repeat(16_378);

    @TempDir(factory = MemoryDir.class)
    private Path dir;

    @BeforeAll
    static void requirePrograms() throws InterruptedException {
        assumeTrue(Launch.of(PYTHON, "-c", "import redis").succeeds(), "redis-py is missing");
        assumeTrue(Launch.of("redis-server", "--version").succeeds(), "redis-server is missing");
    }

    @Test
    void keysOfAllTypesArriveWithTheirDeadlines() throws IOException, InterruptedException {
        final List<List<String>> commands = new ArrayList<>(SampleKeys.commands());
        commands.addAll(SampleKeys.streams());
        commands.addAll(List.of(List.of("SET", "\u00ff \r\n\0", "odd"), List.of("SET", "", "nameless"),
            List.of("EXPIRE", "hash", "50000"), List.of("SET", "dated", "1", "PXAT", "99000000000123"),
            List.of("SET", "longest", "x".repeat(Limits.VALUE_BYTES))));
        try (Server redis = Server.redis(dir); Server balsa = Server.balsa(dir)) {
            balsa.pipeline(commands);
            balsa.pipeline(IntStream.range(0, 1_100).mapToObj(i -> List.of("SET", "page" + i, "1")).toList());
            assertEquals(List.of(), copy(balsa, redis).expect(0).lines());
            assertEquals(balsa.ask("DBSIZE"), redis.ask("DBSIZE"));
            assertEquals("99000000000123", redis.ask("PEXPIRETIME", "dated").text());
            for (final String key : commands.stream().map(words -> words.get(1)).distinct().toList()) {
                redis.assertHasTheSame(balsa, key);
            }
        }
    }

    @Test
    void eachKeyThatIsLeftIsNamedAndTheOthersArrive() throws IOException, InterruptedException {
        try (Server redis = Server.redis(dir); Server balsa = Server.balsa(dir)) {
            balsa.pipeline(Collections.nCopies(17, List.of("RPUSH", "jobs", "x".repeat(Limits.VALUE_BYTES))));
            balsa.ask("MSET", "taken", "ours", "zone", "west");
            redis.ask("SET", "taken", "theirs");
            assertEquals(List.of("left b'jobs'", "left b'taken'"),
                copy(balsa, redis).expect(1).lines().stream().map(line -> line.split(":", 2)[0]).toList());
            assertEquals("[_$-1, $theirs, $west]", redis.ask("MGET", "jobs", "taken", "zone").items().toString());
            assertEquals("0", redis.ask("EXISTS", "jobs").text());
        }
    }

    @Test
    void aStreamWithoutADumpArrivesEntryByEntryWithItsDeadline() throws IOException, InterruptedException {
        try (Server redis = Server.redis(dir); Server balsa = Server.balsa(dir)) {
            balsa.ask("XADD", "events", "1-1", "a", DISPUTED, "a", "twice");
            balsa.pipeline(
                IntStream.range(2, 250).mapToObj(i -> List.of("XADD", "events", i + "-1", "b", "c")).toList());
            balsa.ask("PEXPIREAT", "events", "99000000000123");
            assertEquals(List.of(), copy(balsa, redis).expect(0).lines());
            redis.assertHasTheSame(balsa, "events");
            assertEquals("99000000000123", redis.ask("PEXPIRETIME", "events").text());

            assertEquals(1, copy(balsa, redis).expect(1).lines().size());
            assertEquals("1", redis.ask("DBSIZE").text());
        }
    }

    private Exit copy(Server balsa, Server redis) throws IOException, InterruptedException {
        // Redis checks every byte of a payload only when it is told to.
        assertEquals("OK", redis.ask("CONFIG", "SET", "sanitize-dump-payload", "yes").text());
        final String script = Files.readString(Path.of("../docs/kv.md")).split("```python\n", 2)[1].split("```", 2)[0];
        return Launch.of(PYTHON, "-c", script, "redis://127.0.0.1:" + balsa.port(), "redis://127.0.0.1:" + redis.port())
            .run();
    }
}
