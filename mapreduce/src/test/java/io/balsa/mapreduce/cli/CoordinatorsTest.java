package io.balsa.mapreduce.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.balsa.admin.Json;
import io.balsa.admin.Newcomer;
import io.balsa.aeron.AeronConfig;
import io.balsa.aeron.Endpoint;
import io.balsa.aeron.shared.RequestLink;
import io.balsa.harness.Poll;
import io.balsa.mapreduce.coordinator.Coordinator;
import io.balsa.mapreduce.coordinator.CoordinatorNode;
import io.balsa.mapreduce.coordinator.SteadyCoordinator;
import io.balsa.mapreduce.wire.Answer;
import io.balsa.mapreduce.wire.AnswerCodec;
import io.balsa.mapreduce.wire.Ended;
import io.balsa.mapreduce.wire.JobClient;
import io.balsa.mapreduce.wire.JobId;
import io.balsa.mapreduce.wire.RemoteCoordination;
import io.balsa.node.GroupMembers;
import io.balsa.node.shared.ExitStatus;
import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

/** Runs the commands about coordinators, as typed, against real ones in this process. */
@ResourceLock(Resources.SYSTEM_OUT)
@ResourceLock(Resources.SYSTEM_ERR)
@Tag("system")
@ExtendWith(TestKeys.class)
final class CoordinatorsTest {
    private static final int PLACES = 5;

    private final int port = FreePorts.neighbours(3 * PLACES);
    private final SortedMap<Integer, CoordinatorNode> running = new TreeMap<>();
    private final SortedMap<Integer, String> founders = new TreeMap<>();
    @TempDir
    private Path dir;

    @AfterEach
    void stopAll() {
        running.values().forEach(CoordinatorNode::close);
    }

    @Test
    void aCoordinatorThatLostItsDiskIsToldTheWayBackAndVotesAgain() throws Exception {
        found(3);
        ok("leader", "move", "0");
        final String job = submit();
        stop(2);

        final String notices = start(2, 2, founders, "wiped", CoordinatorNode.Start.PLAIN).notices().toString();
        assertTrue(notices.matches(".*coordinator 2 never votes.*--rebuild.*"), notices);
        assertTrue(ok("status").contains("node 2 never votes"));
        assertEquals(ExitStatus.NEGATIVE, mr("status", "--check", "--all").status());
        Poll.await("the check gives the cure",
            () -> mr("status", "--check", "--all").out().matches("(?s).*; node 2 never votes.*--rebuild.*"));
        stop(2);
        start(2, 2, founders, "wiped", start(Optional.empty(), false, true, OptionalLong.empty()));
        awaitAllWell();
        stop(2);

        final CoordinatorNode rebuilt =
            start(2, 2, founders, "wiped-again", start(Optional.empty(), false, true, OptionalLong.empty()));
        final String clusterId = Json.read(ok("member", "list", "--json"), GroupMembers.class).clusterId();
        assertTrue(rebuilt.notices().getLast().contains("looks for cluster " + clusterId),
            rebuilt.notices().toString());
        awaitAllWell();
        ok("leader", "move", "2");
        stop(0);
        assertTrue(ok("status", job).contains("mapping"));
        submit();
    }

    @Test
    void aClientOutlivesTheCoordinatorsThatItWasGiven() throws Exception {
        found(1);
        final String job = submit();
        try (RemoteCoordination client = RemoteCoordination.open(List.of(link(0)), Poll.PATIENCE)) {
            join(1);
            assertEquals("node 0 voter " + raft(0) + " leads\nnode 1 voter " + raft(1) + "\n",
                ok("member", "add", "1", raft(1)));
            Poll.await("the client learns of coordinator 1", () -> {
                new JobClient(client).lookAtAll();
                return client.addresses().contains(Endpoint.parse(link(1)));
            });

            join(2);
            ok("member", "replace", "0", "2", raft(2));
            Poll.await("the status shows the removal",
                () -> mr("status", "--members").out().contains("node 0 was removed"));
            ok("cancel", job);
            assertTrue(ok("status", job).contains("cancelled"), "the removed one is asked first, and knows less");
            stop(0);
            assertEquals(Ended.CANCELLED, new JobClient(client).look(JobId.parse(job)).ended());
        }
    }

    @Test
    void aDeadCoordinatorIsReplaced() throws Exception {
        found(3);
        ok("leader", "move", "0");
        final String job = submit();
        stop(2);
        join(3);
        final GroupMembers after = Json.read(ok("member", "replace", "2", "3", raft(3), "--json"), GroupMembers.class);
        assertEquals(List.of(0, 1, 3), after.members().stream().map(GroupMembers.Member::id).toList());
        awaitAllWell();
        ok("leader", "move", "3");
        stop(0);
        assertTrue(ok("status", job).contains("mapping"));
        submit();
    }

    @Test
    void aLeaderIsFoundAtItsNewAddresses() throws Exception {
        found(3);
        ok("leader", "move", "0");
        final String job = submit();
        stop(2);
        start(2, 4, new TreeMap<>(), "2", start(Optional.of(raft(4)), false, false, OptionalLong.empty()));
        Poll.await("the group has the new address", () -> ok("member", "list").contains("node 2 voter " + raft(4)));
        awaitAllWell();
        assertEquals("node 2 leads\n", ok("leader", "move", "2"));
        final Said seen = Said.at(link(1), "status");
        assertTrue(seen.out().contains(job) && seen.out().matches("(?s).*\n2 +leader .*"), seen.out());
    }

    @Test
    void whatCannotBeIsRefusedInOneLine() throws Exception {
        found(1);
        assertRefused("the only one that votes", "member", "remove", "0");
        assertRefused("start it with --rebuild", "member", "replace", "0", "0", raft(1));
        assertRefused("host:port", "member", "add", "8", "some\nwhere");
        assertRefused("no other member can lead", "leader", "move");
        final String empty = dir.resolve("empty").toString();
        assertRefused("is a member already", "coordinator", "--dir", empty, "--join", link(0), "--raft", raft(1));
        assertRefused("needs --raft", "coordinator", "--id", "1", "--dir", empty, "--join", link(0));
        assertRefused("name all --members", "coordinator", "--dir", empty, "--rebuild");
        assertFalse(Files.exists(Path.of(empty)));
    }

    @Test
    void aChangeThatWaitsForItsNewcomerGoesOnUntilItIsCancelled() throws Exception {
        found(1);
        final Said late = mr("member", "add", "1", raft(1), "--timeout", "2s");
        assertEquals(ExitStatus.UNAVAILABLE, late.status(), late.err());
        Poll.await("the change begins", () -> ok("member", "list").endsWith("a change of members is under way\n"));
        assertEquals("node 0 voter " + raft(0) + " leads\n", ok("member", "cancel"));
    }

    @Test
    void aCommandReachesAPortWithoutAnyKeyOnlyWithInsecure() {
        try (RequestLink keyless = RequestLink.open(RequestLink.LOOPBACK, RequestLink.ANY_PORT,
            AeronConfig.defaultDirectoryBase(),
            (_, reply) -> reply.send(AnswerCodec.encode(new Answer.Seen(List.of()))))) {
            final String address = keyless.address().toString();
            final Said refused = Said.at(address, "status", "--json", "--timeout", "300ms");
            assertEquals(ExitStatus.UNAVAILABLE, refused.status(), refused.err());
            assertTrue(refused.err().contains("give --insecure") && refused.err().lines().count() == 1,
                refused.err());
            assertEquals(ExitStatus.OK, Said.at(address, "status", "--json", "--insecure").status());
        }
    }

    @Test
    void aDirectoryWithoutItsVoteIsToldTheOption() throws Exception {
        found(1);
        stop(0);
        Files.delete(dir.resolve("0/vote"));
        final Said said = Said.by("coordinator", "--id", "2", "--dir", dir + "/0", "--listen", link(0));
        assertEquals(ExitStatus.FAILED, said.status(), said.err());
        assertTrue(said.err().contains("start it with --rebuild"), said.err());
    }

    @Test
    void aSecondServiceWithTheSameNodeIdIsNamedAndOneIsSelected() throws IOException {
        found(1);
        final String job = submit();
        final String id = Json.read(ok("member", "list", "--json"), GroupMembers.class).clusterId();
        // The key puts the other service first among the addresses.
        running.put(-1, SteadyCoordinator.start(new CoordinatorNode.Options(0, new TreeMap<>(Map.of(0, raft(1))),
            link(1), dir.resolve("other"), true, false, Coordinator.LEASE)));
        Poll.await("the check hears both services", () -> {
            final Said said = mr("status", "--check");
            return said.status() == ExitStatus.NEGATIVE && said.out().contains(id + " at " + link(0))
                && said.out().contains(" at " + link(1));
        });
        Poll.await("the list of jobs warns of both services",
            () -> mr("status", "--json").err().contains("warning: the addresses belong to 2 clusters"));
        assertTrue(ok("status", "--check", "--all", "--cluster-id", id).startsWith("ok: node 0 leads"));
        assertTrue(ok("status", "--cluster-id", id).contains(job));
        assertEquals(ExitStatus.UNAVAILABLE, mr("status", "--cluster-id", "f").status());

        final long startNs = System.nanoTime();
        assertEquals(ExitStatus.OK, Said.at(link(0) + "," + link(2), "status", "--check").status());
        assertTrue(System.nanoTime() - startNs >= 2_000_000_000L, "an address of no known member gets 2 s");
    }

    private void found(int count) {
        IntStream.range(0, count).forEach(id -> founders.put(id, raft(id)));
        founders.keySet().forEach(id -> running.put(id, SteadyCoordinator.start(new CoordinatorNode.Options(id,
            founders, link(id), dir.resolve(id.toString()), true, false, Coordinator.LEASE))));
        Poll.await("the group is upgraded", () -> mr("member", "upgrade").status() == ExitStatus.OK);
    }

    private void join(int id) {
        final GroupMembers group = Json.read(ok("member", "list", "--json"), GroupMembers.class);
        final Newcomer newcomer = new Newcomer(id, new TreeMap<>(Map.of(id, raft(id))), OptionalInt.empty());
        start(id, id, newcomer.placesIn(group), Integer.toString(id),
            start(Optional.empty(), true, false, OptionalLong.of(Long.parseUnsignedLong(group.clusterId(), 16))));
    }

    private CoordinatorNode start(int id, int place, SortedMap<Integer, String> members, String folder,
                                  CoordinatorNode.Start start) {
        running.put(id, SteadyCoordinator.start(new CoordinatorNode.Options(id, members, link(place),
            dir.resolve(folder), false, false, Coordinator.LEASE, Optional.empty(), start)));
        return running.get(id);
    }

    private static CoordinatorNode.Start start(Optional<String> raft, boolean joining, boolean rebuild,
                                               OptionalLong clusterId) {
        return new CoordinatorNode.Start(raft, joining, rebuild, clusterId, Optional.empty(), AeronConfig.DEFAULT_MTU,
            true, Optional.empty());
    }

    private void stop(int id) {
        running.remove(id).close();
    }

    private String raft(int place) {
        return "127.0.0.1:" + (port + 3 * place);
    }

    private String link(int place) {
        return "127.0.0.1:" + (port + 3 * place + 2);
    }

    /** Submits a job, which waits for workers, and returns its id. */
    private String submit() throws IOException {
        final Path input = Files.writeString(Files.createTempFile(dir, "in", ".txt"), "to be\n");
        return ok("submit", "wc", "--input", input.toString(), "--out", input + ".out").strip();
    }

    private void awaitAllWell() {
        Poll.await("all are well", () -> mr("status", "--check", "--all").status() == ExitStatus.OK);
    }

    private void assertRefused(String why, String... arguments) {
        final Said said = arguments[0].equals("coordinator") ? Said.by(arguments) : mr(arguments);
        assertEquals(ExitStatus.USAGE, said.status(), said.err());
        assertTrue(said.err().contains(why) && said.err().lines().count() == 1, said.err());
    }

    private String ok(String... arguments) {
        final Said said = mr(arguments);
        assertEquals(ExitStatus.OK, said.status(), said.err());
        return said.out();
    }

    /** Runs a command at the coordinators that run. */
    private Said mr(String... arguments) {
        final String links = running.values().stream().map(CoordinatorNode::address).collect(Collectors.joining(","));
        return Said.at(links, arguments);
    }
}
