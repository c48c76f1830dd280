package io.balsa.mapreduce.coordinator;

import static io.balsa.mapreduce.coordinator.Play.JOB;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;

import io.balsa.admin.StatusAnswer;
import io.balsa.aeron.ClusterKey;
import io.balsa.aeron.Endpoint;
import io.balsa.harness.Poll;
import io.balsa.mapreduce.cli.TestKeys;
import io.balsa.mapreduce.wire.Answer;
import io.balsa.mapreduce.wire.JobClient;
import io.balsa.mapreduce.wire.RemoteCoordination;
import io.balsa.mapreduce.wire.Request;
import io.balsa.mmap.MmapStorage;
import io.balsa.monitor.Access;
import io.balsa.monitor.HttpSettings;
import io.balsa.monitor.Monitor;
import io.balsa.monitor.MonitorServer;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.testkit.FreePorts;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A coordinator on a log on disk, in this process. */
@Tag("system")
@ExtendWith(TestKeys.class)
final class CoordinatorNodeTest {
    @TempDir
    private Path dir;
    private final int port = FreePorts.neighbours(4);

    @Test
    void aCoordinatorThatIsRestartedSaysNothingOfJobsBeforeItKnowsThemAgain() throws Exception {
        try (CoordinatorNode first = start(true, machine -> machine); RemoteCoordination remote = connect(first)) {
            assertEquals(Answer.Heard.ACCEPTED, remote.ask(Play.submit(JOB, 3, 1, Play.RENEWED)).join());
        }
        final CountDownLatch applies = new CountDownLatch(1);
        try (CoordinatorNode again = start(false, machine -> new Waiting(machine, applies));
             RemoteCoordination remote = connect(again)) {
            final CompletableFuture<Answer> look = remote.ask(new Request.Look(JOB));
            try {
                assertEquals(0, remote.group().list().leader());
                // It leads, and does not know the job as yet.
                assertThrows(TimeoutException.class, () -> look.get(2, TimeUnit.SECONDS));
            } finally {
                applies.countDown();
            }
            assertEquals(3, assertInstanceOf(Answer.Seen.class, look.join()).jobs().get(0).map().tasks());
        }
    }

    @Test
    void aJobShowsOnThePageAndInTheMetrics() throws Exception {
        try (CoordinatorNode node = start(true, machine -> machine); RemoteCoordination remote = connect(node);
             Monitor monitor = node.monitor().start();
             MonitorServer http = MonitorServer.open(HttpSettings.onPort(0)).serve(monitor, Access.OPEN)) {
            assertEquals(Answer.Heard.ACCEPTED, remote.ask(Play.submit(JOB, 3, 1, Play.RENEWED)).join());

            assertTrue(get(http.url() + "metrics").contains("mapreduce_jobs{state=\"running\"} 1\n"));
            assertTrue(get(http.url() + "metrics").contains("mapreduce_tasks{phase=\"map\",state=\"waiting\"} 3\n"));
            assertTrue(get(http.url() + "state").contains("{\"name\":\"Map\",\"tasks\":3,\"done\":0,"));
            Poll.await("the leader lists a worker", () -> {
                remote.ask(new Request.Renew(1, List.of(), "7@host")).join();
                return assertDoesNotThrow(() -> get(http.url() + "state")).contains("[{\"name\":\"7@host\",");
            });
        }
    }

    @Test
    void thePageSaysThatAJobHasFailedAndLeavesTheReasonToHoldersOfTheKey() throws Exception {
        try (CoordinatorNode node = start(true, machine -> machine); RemoteCoordination remote = connect(node);
             Monitor monitor = node.monitor().start();
             MonitorServer http = MonitorServer.open(HttpSettings.onPort(0)).serve(monitor, Access.OPEN)) {
            remote.ask(Play.submit(JOB, 1, 1, Play.RENEWED)).join();
            for (int claim = 1; claim <= 3; claim++) {
                final Answer task = remote.ask(new Request.Claim(Play.worker(1), claim)).join();
                remote.ask(new Request.TaskFailed(Play.attemptOf(task), 1, "bad line: card-4111")).join();
            }
            assertTrue(new JobClient(remote).look(JOB).message().contains("card-4111"));
            assertTrue(get(http.url() + "state").contains("\"state\":\"failed\""));
            for (final String path : List.of("", "state", "metrics")) {
                assertFalse(get(http.url() + path).contains("card-4111"), path);
            }
        }
    }

    @Test
    void aLinkBeyondLoopbackIsRefusedBeforeTheDirectoryIsMade() {
        final CoordinatorNode.Options exposed = new CoordinatorNode.Options(0,
            new TreeMap<>(Map.of(0, "127.0.0.1:" + port)), "0.0.0.0:" + (port + 2), dir.resolve("c0"), true, false,
            Coordinator.LEASE);
        assertThrows(IllegalArgumentException.class, () -> CoordinatorNode.start(exposed));
        assertFalse(Files.exists(dir.resolve("c0")));
        try (CoordinatorNode node = CoordinatorNode.start(exposed.insecure(true))) {
            assertEquals(exposed.link(), node.address());
        }
    }

    private static String get(String url) throws IOException {
        try (InputStream body = URI.create(url).toURL().openStream()) {
            return new String(body.readAllBytes(), UTF_8);
        }
    }

    @Test
    void aClientLearnsTheAdvertisedAddress() {
        final Endpoint published = new Endpoint("127.0.0.1", port + 3);
        try (CoordinatorNode node = CoordinatorNode.start(options(true), published);
             RemoteCoordination remote = connect(node)) {
            assertEquals(0, remote.group().list().leader());
            Poll.await("the client learns the members", () -> remote.addresses().size() > 1);
            assertEquals(List.of(published, Endpoint.parse(node.address())), remote.addresses());
        }
    }

    @Test
    void anAdvertisedAddressOfAnotherServiceShowsAsAFault() throws InterruptedException {
        final int others = FreePorts.neighbours(3);
        try (CoordinatorNode other = CoordinatorNode.start(new CoordinatorNode.Options(0,
            new TreeMap<>(Map.of(0, "127.0.0.1:" + others)), "127.0.0.1:" + (others + 2), dir.resolve("other"), true,
            false, Coordinator.LEASE));
             CoordinatorNode node = CoordinatorNode.start(options(true), Endpoint.parse(other.address()));
             RemoteCoordination remote = connect(node)) {
            assertEquals(0, remote.group().list().leader());
            Poll.await("the client learns the members", () -> remote.addresses().size() > 1);
            final List<StatusAnswer> answers = remote.statuses(Poll.PATIENCE);
            assertEquals(2, StatusAnswer.statuses(answers).size());
            assertTrue(answers.toString().contains("another cluster answers at " + other.address()), answers::toString);
        }
    }

    @Test
    void theDirectoryOfAnotherGroupIsRefused() {
        MmapStorage.format(dir.resolve("c0"), new Storage.Identity(1, 0, 1, Storage.Standing.VOTER));
        final String why = assertThrows(RaftException.class, () -> start(false, machine -> machine)).getMessage();
        assertTrue(why.contains("belongs to coordinator 0 of a group with other members or addresses"), why);
    }

    @Test
    void aCoordinatorWithAKeyTakesJobsOnlyFromHoldersOfIt() {
        final Optional<ClusterKey> key = Optional.of(ClusterKey.generate());
        final CoordinatorNode.Options options = new CoordinatorNode.Options(0,
            new TreeMap<>(Map.of(0, "127.0.0.1:" + port)), "127.0.0.1:" + (port + 2), dir, true, false,
            Coordinator.LEASE, key);
        try (CoordinatorNode node = CoordinatorNode.start(options); RemoteCoordination stranger = connect(node);
             RemoteCoordination holder =
                 RemoteCoordination.open(List.of(node.address()), Poll.PATIENCE, key)) {
            final CompletableFuture<Answer> refused = stranger.ask(Play.submit(JOB, 7, 1, Play.RENEWED));
            final String counted =
                "cluster key " + key.get().fingerprints() + "; .*: 0 unsealed, [1-9]\\d* wrong key.*";
            Poll.await("the coordinator counts the stranger's datagrams",
                () -> holder.keyReports().get(Endpoint.parse(node.address())).orElseThrow().matches(counted));
            assertFalse(refused.isDone());
            assertEquals(Answer.Heard.ACCEPTED, holder.ask(Play.submit(JOB, 3, 1, Play.RENEWED)).join());
            final Answer seen = holder.ask(new Request.Look(JOB)).join();
            assertEquals(3, assertInstanceOf(Answer.Seen.class, seen).jobs().getFirst().map().tasks());
        }
    }

    private CoordinatorNode start(boolean bootstrap, UnaryOperator<StateMachine<Answer>> around) {
        return CoordinatorNode.start(options(bootstrap), around);
    }

    private CoordinatorNode.Options options(boolean bootstrap) {
        return new CoordinatorNode.Options(0, new TreeMap<>(Map.of(0, "127.0.0.1:" + port)),
            "127.0.0.1:" + (port + 2), dir.resolve("c0"), bootstrap, false, Coordinator.LEASE);
    }

    private static RemoteCoordination connect(CoordinatorNode node) {
        return RemoteCoordination.open(List.of(node.address()), Poll.PATIENCE);
    }

    /** Applies nothing until it may. */
    private record Waiting(StateMachine<Answer> machine, CountDownLatch applies) implements StateMachine<Answer> {
        @Override
        public Answer apply(long index, long term, DirectBuffer command, int offset, int length) {
            try {
                applies.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            return machine.apply(index, term, command, offset, length);
        }

        @Override
        public long stateHash() {
            return machine.stateHash();
        }
    }
}
