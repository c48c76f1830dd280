package io.balsa.kv;

import static io.balsa.harness.Poll.PATIENCE;
import static io.balsa.kv.store.Commands.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.balsa.harness.Poll;
import io.balsa.kv.data.Limits;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.server.RespSocket;
import io.balsa.kv.store.Commands;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node as it is shipped: real log, real transport, real clients; alone in its group. */
@Tag("system")
class KvNodeTest {
    @TempDir
    private Path dir;

    @Test
    void whatWasWrittenIsThereAfterARestartAndSoAreTheSessions() throws IOException {
        final KvNode.Options options = options(dir).withBootstrap(true);
        try (KvNode node = KvNode.start(options); KvClient client = client(node)) {
            assertEquals(1, client.append(bytes("k"), bytes("x")));
            client.set(bytes("large"), new byte[Limits.VALUE_BYTES]);
        }
        try (KvNode node = KvNode.start(options.withBootstrap(false)); KvClient client = client(node)) {
            assertEquals(2, client.append(bytes("k"), bytes("y")));
            assertEquals("xy", client.get(bytes("k")).map(Commands::text).orElseThrow());
            assertEquals(Limits.VALUE_BYTES, client.strlen(bytes("large")));
            assertTrue(node.status().voter());
            assertTrue(node.notices().stream().noneMatch(notice -> notice.contains("was empty")));
        }
    }

    private static void writeALongLog(KvNode node) {
        try (KvClient client = client(node)) {
            for (int written = 0; written < 68 << 20; written += Limits.VALUE_BYTES) {
                client.set(bytes("large"), new byte[Limits.VALUE_BYTES]);
            }
        }
    }

    @Test
    void aCloseAfterALongLogWritesASnapshot() throws IOException {
        final KvNode node = KvNode.start(options(dir).withBootstrap(true));
        final RaftStatus before;
        try (node) {
            writeALongLog(node);
            before = node.status();
        }
        assertEquals(0, before.snapshots().index());
        final RaftStatus.Snapshots after = node.status().snapshots();
        // A slow disk may not finish within the stop's five seconds.
        assertTrue(after.index() >= before.appliedIndex() || after.writing(), after.toString());
    }

    @Test
    void aCloseAnswersARequestThatWasRead() throws IOException {
        try (KvNode node = KvNode.start(options(dir).withBootstrap(true))) {
            final CompletableFuture<Void> closed;
            try (RespSocket client = new RespSocket(HostPort.parse(node.respAddress()).port())) {
                client.raw("PING\nWAIT 1 0\n").send();
                assertEquals("+PONG", client.read());
                closed = CompletableFuture.runAsync(node::close, task -> Thread.ofPlatform().start(task));
                assertEquals(List.of("-UNAVAILABLE this node stops; wait at another one", "closed"), client.read(2));
            }
            closed.join();
        }
    }

    @Test
    void whoeverWaitsForItsEndIsTold() throws IOException {
        final KvNode node = KvNode.start(options(dir).withBootstrap(true));
        final CompletableFuture<Optional<String>> ended = node.ended();
        assertFalse(ended.isDone());
        node.close();
        assertEquals(Optional.empty(), ended.join());
    }

    @Test
    void aNodeThatLosesItsAcceptorEndsWithTheReasonAndFreesItsDirectory() throws Exception {
        final Set<Thread> others = Thread.getAllStackTraces().keySet();
        try (KvNode node = KvNode.start(options(dir).withBootstrap(true))) {
            writeALongLog(node);
            Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("resp-accept") && !others.contains(thread))
                .findAny().orElseThrow().interrupt();
            final String why = node.ended().get().orElseThrow();
            assertTrue(why.startsWith("clients cannot be served any more"), why);
            assertEquals(Optional.of(why), node.status().failure());
            assertEquals(0, node.status().snapshots().taken(), "a node that has failed writes no snapshot");
            KvNode.start(options(dir)).close();
        }
    }

    @Test
    void anEmptyDirectoryWithoutBootstrapDoesNotVoteAndSaysSo() throws IOException {
        try (KvNode node = KvNode.start(options(dir))) {
            assertTrue(node.notices().getFirst().contains("does not vote"), node.notices().toString());
            assertFalse(node.status().voter());
        }
    }

    @Test
    void aDirectoryOfAnotherNodeIsRefused() throws IOException {
        final KvNode.Options options = options(dir).withBootstrap(true);
        KvNode.start(options).close();
        final Map<Integer, String> members = Map.of(0, options.members().get(0), 1, "127.0.0.1:1");
        final RaftException refusal = assertThrows(RaftException.class,
            () -> KvNode.start(KvNode.Options.of(1, members, 0, dir)));
        assertTrue(refusal.getMessage().contains("belongs to node 0, not to node 1"), refusal.getMessage());
    }

    @Test
    void aDirectoryOfOtherMembersIsRefusedAndOfOtherAddressesIsNot() throws IOException {
        NodeParts.member(options(dir).withBootstrap(true)).open().close(); // nothing but its founders is known of it
        final Map<Integer, String> grown =
            Map.of(0, "127.0.0.1:" + FreePorts.neighbours(2), 1, "127.0.0.1:1", 2, "127.0.0.1:3");
        final RaftException refusal = assertThrows(RaftException.class,
            () -> KvNode.start(KvNode.Options.of(0, grown, 0, dir)));
        assertTrue(refusal.getMessage().contains("was made for the members 0, not for 0,1,2"), refusal.getMessage());
        assertTrue(refusal.getMessage().contains("empty it again"), refusal.getMessage());
        KvNode.start(options(dir)).close(); // at another port, and the refusal left nothing locked
    }

    @Test
    void aWipedDirectoryWithAnotherClusterIdIsToldTheCure() throws IOException {
        final String cure = "empty it again, and give --rebuild with --join";
        final KvNode.Options options =
            KvNode.Options.of(0, Map.of(0, "127.0.0.1:" + FreePorts.neighbours(2), 1, "127.0.0.1:1"), 0, dir);
        try (KvNode node = KvNode.start(options)) {
            assertTrue(node.notices().toString().contains(cure), node.notices()::toString);
        }
        try (KvNode node = KvNode.start(options.toBuilder().rebuild(true).clusterId(15).build())) {
            assertTrue(node.notices().stream().anyMatch(line -> line.matches("--cluster-id f .*" + cure + ".*")),
                node.notices()::toString);
        }
    }

    @Test
    void onceTheLogNamesTheMembersAStartNeedNotAndOthersAreOnlyAskedFirst() throws IOException {
        final KvNode.Options options = options(dir).withBootstrap(true);
        try (KvNode node = KvNode.start(options); KvClient client = client(node)) {
            Poll.await("the log names the members", () -> node.status().members().membership().level() >= 2);
            client.set(bytes("k"), bytes("x"));
        }
        final Map<Integer, String> others =
            Map.of(1, "127.0.0.1:" + FreePorts.neighbours(2), 2, options.members().get(0));
        for (final Map<Integer, String> members : List.of(Map.<Integer, String>of(), others)) {
            try (KvNode node = KvNode.start(KvNode.Options.of(0, members, 0, dir)); KvClient client = client(node)) {
                assertEquals("x", client.get(bytes("k")).map(Commands::text).orElseThrow());
                assertEquals(options.members().get(0), node.raftAddress());
            }
        }
    }

    @Test
    void membersThatCannotBeReadAreNotGuessed() throws IOException {
        NodeParts.member(options(dir).withBootstrap(true)).open().close();
        Files.writeString(dir.resolve("members"), "0,");
        final RaftException refusal = assertThrows(RaftException.class, () -> KvNode.start(options(dir)));
        assertTrue(refusal.getMessage().contains("members is damaged"), refusal.getMessage());
    }

    @Test
    void theBuffersGoWhereTheyAreToldTo() throws IOException {
        final Path buffers = dir.resolve("buffers");
        try (KvNode node = KvNode.start(options(dir.resolve("data")).withBootstrap(true).withAeronDirectory(buffers))) {
            assertTrue(node.notices().stream().anyMatch(notice -> notice.contains(buffers.toString())),
                node.notices().toString());
            try (Stream<Path> made = Files.list(buffers)) {
                assertEquals(1, made.count());
            }
        }
    }

    @Test
    void aClientPortInUseIsSaidBeforeAnythingElseIsTouched() throws IOException {
        try (KvNode node = KvNode.start(options(dir.resolve("a")).withBootstrap(true))) {
            final int port = HostPort.parse(node.respAddress()).port();
            final Path other = dir.resolve("b");
            final RaftException refusal = assertThrows(RaftException.class,
                () -> KvNode
                    .start(KvNode.Options.of(0, Map.of(0, "127.0.0.1:" + FreePorts.neighbours(2)), port, other)));
            assertTrue(refusal.getMessage().contains("127.0.0.1:" + port), refusal.getMessage());
            assertFalse(other.toFile().exists());
        }
    }

    @Test
    void optionsThatDoNotFitLeaveTheDirectoryAsItIs() throws IOException {
        final KvNode.Options sound = options(dir.resolve("node")).withBootstrap(true);
        final KvNode.DiskUse use = sound.disk();
        final List<KvNode.Options> wrong = List.of(
            sound.withDisk(new KvNode.DiskUse(use.snapshotEvery(), use.keepLog(), use.logSegment(),
                Duration.ofMillis(1), use.logWriter(), use.forcePause(), use.batchInterval())),
            sound.withDisk(new KvNode.DiskUse(use.snapshotEvery(), use.keepLog(), 20 << 20, use.stallTimeout(),
                use.logWriter(), use.forcePause(), use.batchInterval())),
            sound.toBuilder().raftBind("127.0.0.1:65535").build());
        for (final KvNode.Options options : wrong) {
            assertThrows(IllegalArgumentException.class, () -> KvNode.start(options));
            assertFalse(Files.exists(sound.dir()), "not even formatted");
        }
        KvNode.start(sound).close();
        Files.write(sound.dir().resolve("vote"), new byte[1]); // a reason to be rebuilt
        for (final KvNode.Options options : wrong) {
            assertThrows(IllegalArgumentException.class,
                () -> KvNode.start(options.withBootstrap(false).withRebuild(true)));
            assertFalse(Files.exists(sound.dir().resolve("damaged")), "not emptied");
        }
        final String said = assertThrows(RaftException.class,
            () -> KvNode.start(sound.withBootstrap(false).withRebuild(true))).getMessage();
        assertTrue(said.contains("only voter"), "nothing was left locked: " + said);
        assertFalse(Files.exists(sound.dir().resolve("damaged")));
    }

    @Test
    void allAddressesAreNoAddressToTellOthers() {
        final Map<Integer, String> members = Map.of(0, "10.1.2.3:9000");
        final KvNode.Options options = KvNode.Options.of(0, members, 7400, dir);
        assertEquals("127.0.0.1:7400", NodeParts.advertised(options, "10.1.2.3:9000", 7400).toString());
        assertEquals("10.1.2.3:7400", NodeParts.advertised(
            options.toBuilder().respHost("0.0.0.0").build(), "10.1.2.3:9000", 7400).toString());
        assertEquals("kv.example:1", NodeParts.advertised(
            options.toBuilder().respHost("0.0.0.0").respAdvertised("kv.example:1").build(), "10.1.2.3:9000", 7400)
            .toString());
    }

    private static KvClient client(KvNode node) {
        return KvClient.connect(List.of(node.respAddress()), PATIENCE);
    }

    private static KvNode.Options options(Path dir) throws IOException {
        return KvNode.Options.of(0, Map.of(0, "127.0.0.1:" + FreePorts.neighbours(2)), 0, dir);
    }
}
