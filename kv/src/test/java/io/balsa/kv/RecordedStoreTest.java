package io.balsa.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;

import io.balsa.harness.Poll;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.server.RespSocket;
import io.balsa.mmap.LogDump;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.raft.testkit.internal.DirectoryArchive;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Groups and a backup that older commits wrote open whole, and serve on. */
@ParameterizedClass
@ValueSource(strings = {"f1143fa", "98f7ee6", "fcb8a450", "5df88623", "b8e52cdb", "25bf9b79", "e4ef2f68", "7d278b01",
    "c795d7e9", "d2ab1c2f", "89ba38e8", "4245c61a"})
class RecordedStoreTest {
    private static final int NODES = 3;
    private static final Pattern VOTE = Pattern.compile("vote: .* term (\\d+) votedFor .*");

    @Parameter
    private String commit;
    @TempDir
    private Path dir;

    @ParameterizedTest
    @ValueSource(strings = {"forced-killed", "forced-stopped", "memory-quorum-killed", "memory-quorum-stopped"})
    @DisplayName("votes and records are read as the program read them that wrote them")
    @Tag("slow")
    void recordsAreReadAsBefore(String name) throws IOException {
        unpack(name);
        for (int node = 0; node < NODES; node++) {
            assertEquals(withoutDates(Files.readAllLines(dir.resolve(node + ".dump"))), withoutDates(log(node)));
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "forced-killed,        FORCED,        false, 3",
        "memory-quorum-killed, MEMORY_QUORUM, true,  4"})
    @DisplayName("three killed nodes hold every value and session, write more, and open their directories again")
    @Tag("slow")
    void aKilledGroupServesOn(String name, Durability durability, boolean unsafeRecovery, int sequence)
        throws IOException {
        assertServesOn(name, durability, unsafeRecovery, sequence);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "forced-stopped,        FORCED,        4",
        "memory-quorum-stopped, MEMORY_QUORUM, 3"})
    @Tag("processes")
    @DisplayName("so do three that were stopped")
    void aStoppedGroupServesOn(String name, Durability durability, int sequence) throws IOException {
        assertServesOn(name, durability, false, sequence);
    }

    private void assertServesOn(String name, Durability durability, boolean unsafeRecovery, int sequence)
        throws IOException {
        unpack(name);
        final SortedMap<Integer, String> members = members(NODES);
        long term = 0;
        final List<KvNode.Options> options = new ArrayList<>();
        for (int node = 0; node < NODES; node++) {
            final String recorded = Files.readAllLines(dir.resolve(node + ".dump")).getFirst();
            final Matcher vote = VOTE.matcher(recorded);
            assertTrue(vote.matches(), recorded);
            term = Math.max(term, Long.parseLong(vote.group(1)));
            options.add(KvNode.Options.builder(node, members, 0, dir.resolve("" + node))
                .requestDeadline(Poll.PATIENCE).build());
        }
        assertTrue(term >= 2, "there were two leaders at least");

        final List<KvNode> nodes = start(options, unsafeRecovery);
        try (RespSocket client = socket(nodes.get(0))) {
            assertHolds(sequence, client);
            assertEquals(durability, nodes.get(0).status().durability());
            assertTrue(nodes.get(0).status().term() > term, "votes of former terms are remembered");
            goOn(sequence, client);
        } finally {
            nodes.forEach(KvNode::close);
        }

        final List<KvNode> again = start(options, false);
        try (RespSocket client = socket(again.get(1))) {
            assertWentOn(sequence, client);
        } finally {
            again.forEach(KvNode::close);
        }
    }

    @Test
    @DisplayName("a backup is verified, and restored as a cluster with every value and session")
    @Tag("system")
    void aBackupIsVerifiedAndRestored() throws IOException {
        final Path backup = dir.resolve("backup");
        try (InputStream packed = new GZIPInputStream(resource("backup.gz"))) {
            Files.copy(packed, backup);
        }
        try (InputStream contents = resource("backup.txt")) {
            assertEquals(new String(contents.readAllBytes(), StandardCharsets.UTF_8).strip(),
                Backup.verify(backup).toString().replace(backup.toString(), "").strip());
        }
        final SortedMap<Integer, String> members = members(1);
        final Path restored = dir.resolve("restored");
        Backup.restore(backup, Map.of(0, restored), members, "restored");
        final KvNode.Options options =
            KvNode.Options.builder(0, members, 0, restored).requestDeadline(Poll.PATIENCE).build();
        try (KvNode node = KvNode.start(options); RespSocket client = socket(node)) {
            assertHolds(4, client);
            goOn(4, client);
        }
        try (KvNode node = KvNode.start(options); RespSocket client = socket(node)) {
            assertWentOn(4, client);
        }
    }

    private void unpack(String name) throws IOException {
        try (InputStream archive = resource(name)) {
            DirectoryArchive.unpack(archive, dir);
        }
    }

    private InputStream resource(String name) {
        return RecordedStoreTest.class.getResourceAsStream("/" + commit + "/" + name);
    }

    private static SortedMap<Integer, String> members(int nodes) {
        final int port = FreePorts.neighbours(2 * nodes);
        final SortedMap<Integer, String> members = new TreeMap<>();
        for (int node = 0; node < nodes; node++) {
            members.put(node, "127.0.0.1:" + (port + 2 * node));
        }
        return members;
    }

    /** The dumps of older releases show only the length of a time entry. */
    private static List<String> withoutDates(List<String> lines) {
        return lines.stream().map(line -> line.replaceFirst("( time \\d+ bytes), .*", "$1")).toList();
    }

    private List<String> log(int node) {
        final Path directory = dir.resolve("" + node);
        final List<String> lines = new ArrayList<>();
        LogDump.dump(directory, line -> lines.add(line.replace(directory + "/", "")));
        return lines;
    }

    private static List<KvNode> start(List<KvNode.Options> options, boolean unsafeRecovery) {
        final List<KvNode> nodes = new ArrayList<>();
        try {
            options.forEach(node -> nodes.add(KvNode.start(node.withUnsafeRecovery(unsafeRecovery))));
            return nodes;
        } catch (RuntimeException | Error e) {
            nodes.forEach(KvNode::close);
            throw e;
        }
    }

    private static RespSocket socket(KvNode node) throws IOException {
        return new RespSocket(HostPort.parse(node.respAddress()).port());
    }

    /** @param sequence the last command that the recorded client's session has executed */
    private static void assertHolds(int sequence, RespSocket client) throws IOException {
        final SortedMap<String, Object> expected = new TreeMap<>(Map.of("empty", "", "Grüße €", "naïve 日本",
            "counter", "-7", "zeros", "\0".repeat(1 << 20), "after", "the first leader", "session", session(client),
            "story", "onetwothree" + (sequence == 4 ? "four" : "")));
        for (int i = 0; i < 40; i++) {
            if (i % 5 != 0) {
                expected.put("key:" + i, "value " + i);
            }
        }
        final SortedMap<String, Object> found = new TreeMap<>();
        for (final Object key : (List<?>) client.ask("KEYS", "*")) {
            found.put(key.toString(), client.ask("GET", key.toString()));
        }
        assertEquals(expected, found);
        final long length = sequence == 4 ? 15 : 11;
        assertEquals(length, client.ask("BALSA.DO", session(client), "" + sequence, "1", "APPEND", "story", "again"),
            "a kept reply");
        assertEquals(length, client.ask("STRLEN", "story"), "not executed again");
    }

    private static void goOn(int sequence, RespSocket client) throws IOException {
        assertEquals("+OK", client.ask("SET", "new", "value"));
        assertEquals((sequence == 4 ? 15L : 11L) + 1,
            client.ask("BALSA.DO", session(client), "" + (sequence + 1), "" + sequence, "APPEND", "story", "!"));
    }

    private static void assertWentOn(int sequence, RespSocket client) throws IOException {
        assertEquals("value", client.ask("GET", "new"));
        assertEquals("onetwothree" + (sequence == 4 ? "four!" : "!"), client.ask("GET", "story"));
        assertEquals(39L + 1, client.ask("DBSIZE"));
    }

    private static String session(RespSocket client) throws IOException {
        return client.ask("GET", "session").toString();
    }
}
