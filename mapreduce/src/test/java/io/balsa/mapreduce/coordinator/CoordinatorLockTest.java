package io.balsa.mapreduce.coordinator;

import static io.balsa.mapreduce.coordinator.CoordinatorNode.start;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

import io.balsa.aeron.AeronConfig;
import io.balsa.aeron.Endpoint;
import io.balsa.harness.Poll;
import io.balsa.mapreduce.wire.AccountKey;
import io.balsa.mapreduce.wire.Answer;
import io.balsa.mapreduce.wire.RemoteCoordination;
import io.balsa.mapreduce.wire.Request;
import io.balsa.mmap.MmapStorage;
import io.balsa.raft.Change;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.raft.testkit.internal.DirectoryArchive;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Holds when a service on loopback demands its account's key. Another folder stands for another account. */
@Tag("system")
final class CoordinatorLockTest {
    private final int port = FreePorts.neighbours(6);
    @TempDir
    private Path dir;
    private AccountKey own;
    private AccountKey other;

    @BeforeEach
    void nameTheAccounts() {
        own = new AccountKey(dir.resolve("own"));
        other = new AccountKey(dir.resolve("other"));
    }

    @Test
    void aNewServiceAnswersOnlyItsAccountAlsoInAnotherHome() {
        try (RemoteCoordination early = connect(0, own)) {
            final CompletableFuture<Answer> asked = early.ask(new Request.Look(0));
            try (CoordinatorNode node = start(founder().account(own))) {
                assertTrue(isLocked(node));
                assertTrue(asked.join() instanceof Answer.Seen);
                assertShutOut(early, 0);
                awaitLevel(early, Levels.KEYED_LINKS);
            }
        }
        try (CoordinatorNode node = start(founder().account(other))) {
            assertTrue(isLocked(node));
        }
    }

    @Test
    void anInsecureCoordinatorTakesTheMarkOffItsPort() {
        own.readOrMake();
        own.set(own.markOfPort(port + 2));
        try (RemoteCoordination early = connect(0, own)) {
            final CompletableFuture<Answer> asked = early.ask(new Request.Look(0));
            try (CoordinatorNode node = start(founder().account(own).insecure(true))) {
                assertFalse(isLocked(node));
                assertTrue(asked.join() instanceof Answer.Seen);
            }
        }
    }

    @Test
    void aRaiseLocksAllCoordinatorsOnceTheyHaveOneKey() throws IOException {
        final Storage.Identity first = unpackLevelNine();
        try (CoordinatorNode leader = start(upgraded().account(own)); RemoteCoordination client = connect(0, own)) {
            assertFalse(isLocked(leader));
            client.group().apply(Change.move(0, raft(0)));
            try (CoordinatorNode stranger = start(newcomer(first).account(other))) {
                client.group().apply(Change.addLearner(1, stranger.raftAddress()));
                Poll.await("the client learns the members", () -> client.group().list().level() == Levels.FLOOR
                    && client.addresses().size() == 2);
                final String why =
                    assertThrows(IllegalArgumentException.class, () -> client.group().apply(Change.upgrade()))
                        .getMessage();
                assertTrue(why.contains("would split them"), why);
            }
            try (CoordinatorNode learner = start(newcomer(first).account(own));
                 RemoteCoordination atLearner = connect(1, own)) {
                assertFalse(isLocked(learner));
                assertTrue(reportOf(1).matches(".*dropped: (0|0 unsealed, 0 wrong key.*)"), "it began no handshake");
                Poll.await("the raise is taken", () -> tryRaise(client));
                final Storage.Identity second = MmapStorage.identityOf(dir.resolve("c1")).orElseThrow();
                Poll.await("all is marked", () -> Files.exists(own.markOfStore(second.storeId()))
                    && Files.exists(own.markOfPort(port + 5)) && Files.exists(own.markOfCluster(first.clusterId())));
                assertShutOut(client, 0);
                assertShutOut(atLearner, 1);
                assertEquals(2, client.group().apply(Change.add(1, raft(1))).members().size());
                assertEquals(Answer.Heard.ACCEPTED, client.ask(Play.submit(Play.JOB, 3, 1, Play.RENEWED)).join());
            }
        }
    }

    @Test
    void aCoordinatorThatLagsIsLockedByTheMarkOfItsDirectory() throws IOException {
        final Storage.Identity identity = unpackLevelNine();
        own.readOrMake();
        own.set(own.markOfCluster(identity.clusterId())); // as another service with the same members leaves it
        try (CoordinatorNode node = start(upgraded().account(own)); RemoteCoordination client = connect(0, own)) {
            assertFalse(isLocked(node));
            own.set(own.markOfStore(identity.storeId()));
            assertShutOut(client, 0);
            assertEquals(Levels.FLOOR, client.group().list().level());
        }
        try (CoordinatorNode node = start(upgraded().account(own))) {
            assertTrue(isLocked(node));
        }
    }

    @Test
    void withoutAHomeOnlyAnOlderServiceRunsAndItStaysAtItsLevel() throws IOException {
        final AccountKey homeless = new AccountKey(Files.createFile(dir.resolve("file")).resolve("keys"));
        assertThrows(RaftException.class, () -> start(founder().account(homeless)));
        assertFalse(Files.exists(dir.resolve("c0")));

        unpackLevelNine();
        try (CoordinatorNode node = start(upgraded().account(homeless));
             RemoteCoordination client = connect(0, homeless)) {
            assertFalse(isLocked(node));
            awaitLevel(client, Levels.FLOOR);
            final String why =
                assertThrows(IllegalArgumentException.class, () -> client.group().apply(Change.upgrade())).getMessage();
            assertTrue(why.contains("'mr keygen'"), why);
        }
    }

    /** Asserts that the coordinator comes to demand the key, and then drops another account's question. */
    private void assertShutOut(RemoteCoordination holder, int id) {
        final String locked = "cluster key " + own.readOrMake().fingerprints() + ";";
        Poll.await("the coordinator locks", () -> reportOf(id).startsWith(locked));
        final String before = reportOf(id);
        try (RemoteCoordination stranger = connect(id, other)) {
            final CompletableFuture<Answer> refused = stranger.ask(new Request.Look(0));
            Poll.await("the coordinator counts the stranger's datagrams", () -> {
                final String report = reportOf(id);
                return !report.equals(before) && report.matches(".*: [1-9]\\d* unsealed.*");
            });
            assertEquals(0, holder.group().list().leader());
            assertFalse(refused.isDone());
        }
    }

    private String reportOf(int id) {
        try (RemoteCoordination holder =
            RemoteCoordination.open(List.of(link(id)), Poll.PATIENCE, Optional.of(own.readOrMake()))) {
            return holder.keyReports().get(Endpoint.parse(link(id))).orElseThrow();
        }
    }

    private static boolean isLocked(CoordinatorNode node) {
        return node.notices().toString().contains("admits only processes that can read");
    }

    private static void awaitLevel(RemoteCoordination client, int level) {
        Poll.await("the group is at level " + level, () -> client.group().list().level() == level);
    }

    /** Returns false while the leader has yet to hear a member. */
    private static boolean tryRaise(RemoteCoordination client) {
        try {
            return client.group().apply(Change.upgrade()).level() >= Levels.KEYED_LINKS;
        } catch (IllegalArgumentException refused) {
            return false;
        }
    }

    private Storage.Identity unpackLevelNine() throws IOException {
        try (InputStream archive = getClass().getResourceAsStream("/89ba38e8/coordinator")) {
            DirectoryArchive.unpack(archive, dir);
        }
        return MmapStorage.identityOf(dir.resolve("c0")).orElseThrow();
    }

    private CoordinatorNode.Options founder() {
        return new CoordinatorNode.Options(0, new TreeMap<>(Map.of(0, raft(0))), link(0), dir.resolve("c0"),
            MmapStorage.isEmpty(dir.resolve("c0")), false, Coordinator.LEASE);
    }

    private CoordinatorNode.Options upgraded() {
        return options(0, Map.of(), OptionalLong.empty());
    }

    private CoordinatorNode.Options newcomer(Storage.Identity first) {
        return options(1, Map.of(0, raft(0)), OptionalLong.of(first.clusterId()));
    }

    private CoordinatorNode.Options options(int id, Map<Integer, String> others, OptionalLong joins) {
        return new CoordinatorNode.Options(id, new TreeMap<>(others), link(id), dir.resolve("c" + id), false, false,
            Coordinator.LEASE, Optional.empty(), new CoordinatorNode.Start(Optional.of(raft(id)), joins.isPresent(),
                false, joins, Optional.empty(), AeronConfig.DEFAULT_MTU, true, Optional.empty()));
    }

    private RemoteCoordination connect(int id, AccountKey account) {
        return RemoteCoordination.open(List.of(link(id)), Poll.PATIENCE, Optional.empty(), account);
    }

    private String raft(int id) {
        return "127.0.0.1:" + (port + 3 * id);
    }

    private String link(int id) {
        return "127.0.0.1:" + (port + 3 * id + 2);
    }
}
