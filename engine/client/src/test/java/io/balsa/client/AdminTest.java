package io.balsa.client;

import static io.balsa.client.Tally.COMMANDS;
import static io.balsa.client.Tally.REPLIES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.balsa.aeron.ClientKey;
import io.balsa.aeron.ClientKeys;
import io.balsa.client.Tally.Add;
import io.balsa.harness.Poll;
import io.balsa.node.BackupFile;
import io.balsa.node.BalsaNode;
import io.balsa.node.Restore;
import io.balsa.raft.Change;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.OpenSnapshot;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.typed.TypedNode;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Administers a typed member over UDP on loopback. Elections and lost messages are the simulator's part. */
@Tag("system")
class AdminTest {
    private static final Duration TIMEOUT = Poll.PATIENCE;
    private static final Map<String, ClientKey> KEYS = Stream.of("admin", "backup", "query,submit,feed")
        .collect(Collectors.toMap(Function.identity(), rights -> ClientKey.generate()));

    @TempDir
    private static Path dir;
    private static String address;
    private static TypedNode<Add, Long> node;
    private static ClientPort port;

    @BeforeAll
    static void start() {
        address = "127.0.0.1:" + FreePorts.neighbours(1);
        node = TypedNode.start(BalsaNode.of(0, newMembers(), dir.resolve("old")).cluster("tally").bootstrap(true),
            new Tally());
        port = ClientPort.on(address).serve(node.raft(), COMMANDS, REPLIES).keys(ClientKeys.parse(KEYS.keySet().stream()
            .map(rights -> rights.replace(',', '-') + " " + KEYS.get(rights).text() + " " + rights)
            .collect(Collectors.joining("\n")))).start();
        node.submit(new Add("first", 1), TIMEOUT).orElseThrow();
    }

    @AfterAll
    static void stop() {
        port.close();
        node.close();
    }

    private static Map<Integer, String> newMembers() {
        return Map.of(0, "127.0.0.1:" + FreePorts.neighbours(2));
    }

    private static BalsaClient open(String rights) {
        return BalsaClient.of(List.of(address)).cluster("tally").key(KEYS.get(rights)).open();
    }

    @Test
    void eachCallNeedsItsRight() {
        final Map<String, List<Consumer<Admin>>> calls = Map.of(
            "admin", List.of(admin -> admin.status(address, TIMEOUT), admin -> admin.leaderStatus(TIMEOUT),
                admin -> admin.change(Change.cancel(), TIMEOUT), admin -> admin.setLease(Duration.ZERO, TIMEOUT),
                admin -> admin.setPriorities(Map.of(), TIMEOUT), admin -> admin.handOver(OptionalInt.of(0), TIMEOUT),
                admin -> admin.takeSnapshot(address, TIMEOUT)),
            "backup", List.of(admin -> admin.backup(TIMEOUT).close(), admin -> admin.backup(address, TIMEOUT).close()));
        for (final String held : KEYS.keySet()) {
            try (BalsaClient client = open(held)) {
                calls.forEach((needed, all) -> all.forEach(call -> {
                    if (needed.equals(held)) {
                        call.accept(client.admin());
                    } else {
                        final AdminException no = assertThrows(AdminException.class, () -> call.accept(client.admin()));
                        assertTrue(no.isRefusal() && no.getMessage().contains("right " + needed), no.getMessage());
                    }
                }));
            }
        }
    }

    @Test
    void changesReachTheGroup() {
        try (BalsaClient client = open("admin")) {
            final Admin admin = client.admin();
            assertInstanceOf(ChangeOutcome.Done.class, admin.change(Change.upgrade(), TIMEOUT));
            final RaftStatus leader = admin.leaderStatus(TIMEOUT);
            final ChangeOutcome outcome = admin.setPriorities(Map.of(leader.nodeId(), 2), TIMEOUT);
            final ChangeOutcome.Done done = assertInstanceOf(ChangeOutcome.Done.class, outcome);
            Poll.await("the status shows the change", () -> node.raft().status().members().index() >= done.index());
            assertEquals(node.raft().status().members().membership(), done.members());
            assertEquals(2, admin.status(address, TIMEOUT).members().membership().members().getFirst().priority());
            assertTrue(assertInstanceOf(ChangeOutcome.Refused.class, admin.change(Change.remove(0), TIMEOUT)).reason()
                .contains("the only one that votes"));
            assertTrue(admin.handOver(OptionalInt.empty(), TIMEOUT).orElseThrow().contains("no other member"));
        }
    }

    @Test
    void aBackupOfSeveralChunksFoundsANewGroup() {
        final List<String> names = Stream.of("a", "b", "c").map(letter -> letter.repeat(200_000)).toList();
        names.forEach(name -> node.submit(new Add(name, 5), TIMEOUT).orElseThrow());
        final Path file = dir.resolve("backup");
        try (BalsaClient client = open("backup")) {
            final BackupFile saved = BackupFile.save(() -> client.admin().backup(TIMEOUT), file);
            assertEquals(saved, BackupFile.verify(file));
        }
        final Map<Integer, String> members = newMembers();
        final Restore.Group group = Restore.of(file, members).into(Map.of(0, dir.resolve("new")));
        assertNotEquals(node.raft().status().clusterId(), group.clusterId());
        try (TypedNode<Add, Long> restored =
            TypedNode.start(BalsaNode.of(0, members, dir.resolve("new")).clusterId(group.clusterId()), new Tally())) {
            names.forEach(name -> assertEquals(6, restored.submit(new Add(name, 1), TIMEOUT).orElseThrow()));
        }
    }

    @Test
    void aBackupThatBreaksOffLeavesNoFile(@TempDir Path backups) throws IOException {
        final OpenSnapshot backup;
        try (BalsaClient client = open("backup")) {
            backup = client.admin().backup(TIMEOUT);
        }
        assertThrows(RaftException.class, () -> BackupFile.save(() -> backup, backups.resolve("backup")));
        try (Stream<Path> files = Files.list(backups)) {
            assertFalse(files.findAny().isPresent());
        }
    }
}
