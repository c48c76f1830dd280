package io.balsa.kv;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

import io.balsa.harness.Poll;
import io.balsa.kv.server.RespSocket;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.testkit.internal.DirectoryArchive;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/** Opens groups and backups from level 2 on that hold all types, expiries, sessions, users and changed members. */
@ParameterizedClass
@CsvSource({"98f7ee6, 2", "fcb8a450, 5", "5df88623, 8", "b8e52cdb, 8", "25bf9b79, 9", "e4ef2f68, 9", "7d278b01, 9",
    "c795d7e9, 9", "d2ab1c2f, 9", "89ba38e8, 9", "4245c61a, 10"})
@Tag("system")
class RecordedLevelTwoTest {
    private static final Path NAMES = Path.of("src/test/resources/4245c61a/names.txt");
    /** The deadline that the recorded keys were given. */
    private static final long EXPIRY = 7_258_118_400_000L;

    @Parameter(0)
    private String commit;
    @Parameter(1)
    private int level;
    @TempDir
    private Path dir;

    @BeforeEach
    void unpack() throws IOException {
        try (InputStream archive = Files.newInputStream(recorded("level-" + level))) {
            DirectoryArchive.unpack(archive, dir);
        }
    }

    @Test
    void aKilledGroupGivesTheSameRepliesAndOffersTheLastReleasesNames() throws IOException {
        try (LevelTwoGroup group = new LevelTwoGroup(3)) {
            group.start(dir, false);
            assertReplies(group, 1); // its snapshot is older than the backup, so it replays the log
            assertEquals(List.of(0, 1, 2), group.nodes.get(1).status().members().membership().members().stream()
                .map(Membership.Member::id).toList());

            final Set<String> missing = new TreeSet<>(Files.readAllLines(NAMES));
            assertDoesNotThrow(() -> Poll.await("all names appear", () -> { // the monitors sample at intervals
                missing.removeAll(group.names());
                return missing.isEmpty();
            }), missing::toString);
            assertWritesMore(group);
        }
    }

    @Test
    void aGroupThatHasRisenByItselfGivesTheSameRepliesAfterARestart() throws IOException {
        try (LevelTwoGroup group = new LevelTwoGroup(3)) {
            group.start(dir, false);
            final long before;
            try (RespSocket client = group.client(1)) {
                assertRises(group);
                assertEquals("+OK", client.ask("SET", "dated", "now", "PXAT", "" + EXPIRY));
                before = (Long) client.ask("PEXPIRETIME", "log:string");
            }

            group.nodes.forEach(KvNode::close);
            group.nodes.clear();
            group.start(dir, false);
            try (RespSocket client = group.client(2)) {
                assertEquals(1L, client.ask("EXISTS", "dated"));
                assertEquals(EXPIRY, client.ask("PEXPIRETIME", "dated"));
                assertEquals(1L, client.ask("DEL", "dated"));
                final long after = (Long) client.ask("PEXPIRETIME", "log:string");
                assertTrue(hasOldExpiries() || after == before, "a deadline stays");
            }
            assertReplies(group, 2);
        }
    }

    @Test
    void aRestoredBackupGivesTheSameReplies() throws IOException {
        try (LevelTwoGroup group = new LevelTwoGroup(1)) {
            Backup.restore(dir.resolve("backup"), Map.of(0, dir.resolve("restored/0")), group.members, "restored");
            group.start(dir.resolve("restored"), false);
            assertReplies(group, 0);
            assertWritesMore(group);
        }
    }

    private Path recorded(String name) {
        return Path.of("src/test/resources", commit, name);
    }

    private void assertWritesMore(LevelTwoGroup group) throws IOException {
        try (RespSocket client = group.client(0)) {
            assertEquals(3L, client.ask("RPUSH", "snapshot:list", "d"));
            if (level >= Levels.STREAMS) {
                assertEquals("9-10", client.ask("XADD", "snapshot:emptied", "9-*", "a", "b"), "behind its last id");
            }
        }
        assertRises(group);
    }

    private static void assertRises(LevelTwoGroup group) {
        Poll.await("the store rises by itself", () -> group.admin().list().level() == Levels.GAPS);
    }

    /** Tells whether the recorded deadlines are stored as lifetimes. */
    private boolean hasOldExpiries() {
        return level < Levels.MONOTONIC_TIME;
    }

    private void assertReplies(LevelTwoGroup group, int node) throws IOException {
        final List<String> lines = Files.readAllLines(recorded("level-" + level + "-replies.txt"));
        assertFalse(lines.isEmpty());
        try (RespSocket client = group.client(node)) {
            assertEquals("+OK", client.ask("READONLY"));
            for (final String line : lines) {
                final String request = line.split("\t")[0];
                final Object reply = client.ask(request.split(" "));
                if (hasOldExpiries() && request.startsWith("PEXPIRETIME ")) {
                    // The raise keeps the time that is left at the raise, and not that left at the recording.
                    assertTrue(Math.abs((Long) reply - EXPIRY) < Poll.PATIENCE.toMillis(), request + ": " + reply);
                } else {
                    assertEquals(line, request + "\t" + reply);
                }
            }
        }
    }
}
