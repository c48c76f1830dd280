package io.balsa.kv.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

import io.balsa.raft.testkit.internal.MemoryDir;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Moves keys between a node and a redis-server of any version. It leaves that server's payloads in
 * {@code target/dumps.txt}, in the form of the recordings that {@code RdbPayloadTest} reads.
 */
@Tag("processes")
class DumpExchangeTest {
    @Test
    void keysMigrateHereAndAreRestoredThere(@TempDir(factory = MemoryDir.class) Path dir) throws IOException {
        final List<String> recording = new ArrayList<>();
        try (Server redis = Server.redis(dir); Server balsa = Server.balsa(dir)) {
            redis.pipeline(SampleKeys.commands());
            for (final List<String> command : SampleKeys.commands()) {
                final String key = command.get(1);
                recording.add(key + " "
                    + Base64.getEncoder().encodeToString(redis.ask("DUMP", key).text().getBytes(ISO_8859_1)));
                redis.ask("EXPIRE", key, "5000");
                assertEquals("OK", redis.ask("MIGRATE", "127.0.0.1", balsa.port(), key, "0", "60000", "COPY").text());
                redis.assertHasTheSame(balsa, key);

                final String dump = balsa.ask("DUMP", key).text();
                assertEquals("OK", redis.ask("RESTORE", key, "5000000", dump, "REPLACE").text());
                redis.assertHasTheSame(balsa, key);
            }
        }
        Files.write(Path.of("target", "dumps.txt"), recording);
    }

    @Test
    void streamsMoveBothWaysWithTheirLastIds(@TempDir(factory = MemoryDir.class) Path dir) throws IOException {
        try (Server redis = Server.redis(dir); Server balsa = Server.balsa(dir)) {
            // Redis checks every byte of a payload only when it is told to.
            redis.ask("CONFIG", "SET", "sanitize-dump-payload", "yes");
            redis.pipeline(SampleKeys.streams());
            for (final String key : SampleKeys.streams().stream().map(words -> words.get(1)).distinct().toList()) {
                redis.ask("COPY", key, "original", "REPLACE");
                assertEquals("OK", redis.ask("MIGRATE", "127.0.0.1", balsa.port(), key, "0", "60000", "COPY").text());
                redis.assertHasTheSame(balsa, key);
                if (key.equals("disputed")) {
                    assertEquals('-', balsa.ask("DUMP", key).kind());
                    continue;
                }
                assertEquals("OK", redis.ask("RESTORE", key, "0", balsa.ask("DUMP", key).text(), "REPLACE").text());
                assertEquals(redis.ask("XREVRANGE", "original", "+", "-"), redis.ask("XREVRANGE", key, "+", "-"));
                final Reply next = redis.ask("XADD", "original", "900-*", "a", "b");
                assertEquals(next, redis.ask("XADD", key, "900-*", "a", "b"));
                assertEquals(next, balsa.ask("XADD", key, "900-*", "a", "b"));
            }
        }
    }
}
