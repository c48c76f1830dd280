package io.balsa.kv;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;

import io.balsa.harness.Poll;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.server.RespSocket;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stops a real node while a key lives, and looks for that key once its lifetime has passed. */
@Tag("system")
class ExpiredWhileDownTest {
    private static final long LIFETIME_MS = 1_500;
    /** Covers the margin of the stored bound of the date. */
    private static final long MARGIN_MS = 100;
    private static final long HOUR_MS = 3_600_000;

    @TempDir
    private Path dir;
    private final int port = FreePorts.neighbours(2);

    @ParameterizedTest(name = "the store begins at level 9: {0}")
    @ValueSource(booleans = {false, true})
    void anExpiredKeyStaysExpiredAfterARestartAndARestore(boolean isOld) throws IOException {
        if (isOld) {
            try (InputStream old = new GZIPInputStream(getClass().getResourceAsStream("/89ba38e8/backup.gz"))) {
                Files.copy(old, dir.resolve("old"));
            }
            Backup.restore(dir.resolve("old"), Map.of(0, dir.resolve("first")), options("first").build().members(),
                "first");
        }
        final Path backup = dir.resolve("backup");
        final long setMs;
        try (KvNode node = KvNode.start(options("first").bootstrap(!isOld).build()); RespSocket client = at(node)) {
            Poll.await("the level is reached", () -> node.status().members().membership().level() >= Levels.GAPS);
            assertEquals("+OK", client.ask("FLUSHALL"));
            assertEquals("+OK", client.ask("SET", "kept", "1", "PX", Long.toString(HOUR_MS)));
            assertEquals("+OK", client.ask("SET", "token", "valid", "PX", Long.toString(LIFETIME_MS)));
            setMs = System.currentTimeMillis();
            Backup.save(backup, List.of(node.respAddress()), node.respAddress(), PATIENCE);
        }
        Backup.restore(backup, Map.of(0, dir.resolve("restored")), options("restored").build().members(), "second");
        Poll.await("the lifetime has passed", () -> System.currentTimeMillis() > setMs + LIFETIME_MS + MARGIN_MS);
        for (final String name : List.of("first", "restored")) {
            try (KvNode node = KvNode.start(options(name).build()); RespSocket client = at(node)) {
                assertEquals("[kept]", client.ask("KEYS", "*").toString(), name);
                final long leftMs = Long.parseLong(client.ask("PTTL", "kept").toString());
                assertTrue(leftMs > HOUR_MS / 2 && leftMs <= HOUR_MS - LIFETIME_MS, name + ": " + leftMs);
            }
        }
    }

    private OptionsBuilder options(String name) {
        return KvNode.Options.builder(0, Map.of(0, "127.0.0.1:" + port), 0, dir.resolve(name))
            .requestDeadline(PATIENCE).disk(LevelTwoGroup.SMALL_DISK);
    }

    private static RespSocket at(KvNode node) throws IOException {
        return new RespSocket(HostPort.parse(node.respAddress()).port());
    }
}
