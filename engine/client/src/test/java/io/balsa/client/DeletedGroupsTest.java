package io.balsa.client;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import java.util.stream.IntStream;

import io.balsa.client.Tally.Add;
import io.balsa.harness.Poll;
import io.balsa.node.BalsaHost;
import io.balsa.node.BalsaNode;
import io.balsa.raft.CommandId;
import io.balsa.raft.CommandStream;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.shared.GroupId;
import io.balsa.raft.shared.Trees;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.typed.TypedNode;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Deletes the group "g" and uses its name again, on real hosts and beside a client. */
@Tag("system")
final class DeletedGroupsTest {
    private static final Add ONE = new Add("ada", 1);

    private final Map<Integer, String> addresses = new TreeMap<>();
    private final List<BalsaHost> hosts = new ArrayList<>();
    private final List<ClientPort> ports = new ArrayList<>();
    private final Logger logger = Logger.getLogger(RaftNode.class.getName());
    private final List<String> logged = new CopyOnWriteArrayList<>();
    @TempDir
    private Path dir;
    private BalsaClient client;

    private void open(int count) {
        logger.setFilter(line -> logged.add(line.getMessage()));
        final int first = FreePorts.neighbours(3 * count);
        final List<String> portAddresses = new ArrayList<>();
        for (int id = 0; id < count; id++) {
            addresses.put(id, "127.0.0.1:" + (first + 3 * id));
            portAddresses.add("127.0.0.1:" + (first + 3 * id + 2));
        }
        addresses.keySet().forEach(id -> hosts.add(openHost(id)));
        portAddresses.forEach(address -> ports.add(ClientPort.on(address).start()));
        client = BalsaClient.of(portAddresses).open();
    }

    private BalsaHost openHost(int id) {
        return BalsaHost.of(id, addresses, dir.resolve("host-" + id)).open();
    }

    @AfterEach
    void close() {
        logger.setFilter(null);
        CloseHelper.close(client);
        CloseHelper.closeAll(ports);
        CloseHelper.closeAll(hosts);
    }

    private BalsaNode member(int host, long generation) {
        return hosts.get(host).group("g").generation(generation);
    }

    private TypedNode<Add, Long> start(int host, BalsaNode member) {
        final Tally tally = new Tally();
        final TypedNode<Add, Long> node = TypedNode.start(
            member.raft(raft -> raft.electionTimeout(Duration.ofMillis(300)).heartbeatInterval(Duration.ofMillis(50))),
            tally);
        ports.get(host)
            .add(more -> more.serve(node).answer(node, Tally.SUM, name -> tally.sums.getOrDefault(name, 0L)));
        return node;
    }

    private Long sum() {
        return client.group("g").query(Tally.SUM, "ada", Reading.ANYWHERE, PATIENCE);
    }

    private static void assertFails(String words, Executable call) {
        final String line = assertThrows(RuntimeException.class, call).getMessage();
        assertTrue(line.contains(words), line);
    }

    private void awaitTrouble(TypedNode<Add, Long> node, String words) {
        Poll.await(words, () -> node.raft().status().quorumTrouble().orElse("").contains(words));
        Poll.await("the warning", () -> logged.stream().anyMatch(line -> line.contains(words)));
    }

    @Test
    void clientsOfTheOldGroupEndAndTheNewOneAppliesNoRepetition() {
        open(1);
        final TypedNode<Add, Long> old = start(0, hosts.getFirst().group("g").bootstrap(true));
        final CommandStream<Add, Long> stream = client.group("g").stream(Tally.CODECS, PATIENCE);
        final CommandStream<Add, Long> idle = client.group("g").stream(Tally.CODECS, PATIENCE);
        final CommandId id = new CommandId(client.group("g").openSession(PATIENCE).orElseThrow(), 1);
        assertEquals(1, client.group("g").submit(id, ONE, Tally.CODECS, PATIENCE).orElseThrow());
        old.backup(dir.resolve("backup"), PATIENCE);

        hosts.getFirst().delete("g", 0);
        assertFalse(Files.exists(dir.resolve("host-0/g")));
        assertEquals(Optional.empty(), old.raft().ended().join());
        assertEquals(new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.STOPPED),
            stream.submitAsync(ONE, PATIENCE).join());
        assertFails("group g was deleted", this::sum);
        Poll.await("the idle stream's end", () -> idle.failureCause().isPresent());
        assertEquals(new SubmitOutcome.Rejected<>(SubmitOutcome.Reason.STOPPED),
            idle.submitAsync(ONE, PATIENCE).join());

        hosts.getFirst().close();
        assertFails("is closed", () -> hosts.getFirst().delete("g", 0));
        hosts.set(0, openHost(0));
        assertFails("has deleted it", () -> start(0, member(0, 0).bootstrap(true)));
        start(0, member(0, 1).bootstrap(true));
        hosts.getFirst().delete("g", 0);
        assertFails("open a new client", () -> client.group("g").submit(id, ONE, Tally.CODECS, PATIENCE));
        client.group("g").close();
        client.group("g").openSession(PATIENCE).orElseThrow();
        assertEquals(new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.SESSION_EXPIRED),
            client.group("g").submit(id, ONE, Tally.CODECS, PATIENCE));
        assertEquals(0, sum());

        assertFails("cannot name a directory", () -> hosts.getFirst().delete("..", 0));
        assertFails("the generation is -1", () -> hosts.getFirst().delete("g", -1));
        assertFails("runs on no host", () -> BalsaNode.of(0, addresses, dir).generation(1));
    }

    @Test
    void theStateMachineOfAnotherGroupWaitsForTheMembersEnd() {
        open(1);
        final BalsaHost host = hosts.getFirst();
        final TypedNode<Add, Long> old = start(0, member(0, 0).bootstrap(true));
        final TypedNode<Add, Long> catalogue = start(0, host.group("catalogue").bootstrap(true));
        catalogue.submit(ONE, PATIENCE).orElseThrow();
        final TypedNode<Add, Long> next = catalogue.read(() -> {
            assertFails("would wait for itself", () -> host.delete("catalogue", 0));
            old.close();
            start(0, member(0, 0));
            host.delete("g", 0);
            return start(0, member(0, 1).bootstrap(true));
        }, PATIENCE);
        assertEquals(1, next.submit(ONE, PATIENCE).orElseThrow());
    }

    @Test
    void aHostWithTheWrongIdOrADeletedGenerationIsToldAndShutsNoClientOut() throws IOException {
        open(3);
        final List<TypedNode<Add, Long>> old =
            IntStream.range(0, 3).mapToObj(id -> start(id, member(id, 0).clusterId(0x42).bootstrap(true))).toList();
        old.forEach(node -> node.submit(ONE, PATIENCE).orElseThrow());
        old.getFirst().close();
        Files.move(dir.resolve("host-0/g"), dir.resolve("kept"));
        final TypedNode<Add, Long> wrong = start(0, member(0, 0).rebuild(true));
        assertEquals(3, sum());
        awaitTrouble(wrong,
            Long.toHexString(GroupId.of("g", 0).clusterId()) + " (generation 0) here, but cluster id 42");
        wrong.close();
        assertFails("move it away and rebuild", () -> start(0, member(0, 0).clusterId(0x42).rebuild(true)));
        Trees.delete(dir.resolve("host-0/g"));
        Files.move(dir.resolve("kept"), dir.resolve("host-0/g"));

        for (int id = 1; id < 3; id++) {
            hosts.get(id).delete("g", 0);
            start(id, hosts.get(id).group("g", Set.of(1, 2)).generation(1).bootstrap(true));
        }
        assertFails("call BalsaHost.delete(\"g\", 0) first", () -> start(0, member(0, 1).joining(true)));
        awaitTrouble(start(0, member(0, 0).clusterId(0x42)), "call BalsaHost.delete(\"g\", 0) on this host too");
        assertEquals(ClientException.Kind.NOT_SERVED, assertThrows(ClientException.class, this::sum).kind());
        client.group("g").close();
        assertEquals(0, client.group("g").query(Tally.SUM, "ada", Reading.STALE, PATIENCE));
        assertEquals(1,
            client.group("g").stream(Tally.CODECS, PATIENCE).submitAsync(ONE, PATIENCE).join().orElseThrow());
        hosts.getFirst().delete("g", 0);
        assertFalse(Files.exists(dir.resolve("host-0/g")));
    }
}
