package io.balsa.kv;

import static io.balsa.harness.Poll.PATIENCE;
import static io.balsa.harness.Poll.await;
import static io.balsa.kv.store.Commands.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.balsa.mmap.LogDump;
import io.balsa.node.GroupMembers;
import io.balsa.raft.Change;
import io.balsa.raft.core.Role;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes as they are shipped, in this JVM, whose group changes while a client writes. */
@Tag("system")
class LivingClusterTest {
    /** Outlasts a pause of the JVM, so that the leader changes only when a test asks for it. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(3);
    private static final byte[] COUNTER = bytes("counter");

    @TempDir
    private Path dir;

    private final Map<Integer, String> addresses = new TreeMap<>();
    private final Map<Integer, KvNode> nodes = new HashMap<>();

    @BeforeEach
    void startThree() throws IOException {
        final int port = FreePorts.neighbours(8);
        for (int id = 0; id < 4; id++) {
            addresses.put(id, "127.0.0.1:" + (port + 2 * id));
        }
        final Map<Integer, String> founders = new TreeMap<>(addresses);
        founders.remove(3);
        for (final int id : founders.keySet()) {
            nodes.put(id, KvNode.start(options(id, founders).withBootstrap(true)));
        }
        await("the new group uses all that its nodes know",
            () -> nodes.values().stream()
                .allMatch(node -> node.status().members().membership().level() == Levels.newest()));
    }

    @AfterEach
    void closeAll() {
        nodes.values().forEach(KvNode::close);
    }

    @Test
    void aNewNodeTakesTheDeadOnesPlaceAndNothingIsLost() throws Exception {
        final AtomicBoolean enough = new AtomicBoolean();
        final AtomicLong acknowledged = new AtomicLong();
        final List<String> clients = respAddresses();
        final Thread writer = Thread.ofPlatform().start(() -> {
            try (KvClient client = KvClient.connect(clients, PATIENCE)) {
                while (!enough.get()) {
                    acknowledged.set(client.increment(COUNTER, 1));
                }
            }
        });
        nodes.remove(2).close();

        final KvGroup group = KvGroup.of(respAddresses(), PATIENCE);
        final KvNode.Options asked = options(3, Map.of(3, addresses.get(3)));
        nodes.put(3, KvNode.start(group.joining(asked, OptionalInt.of(2))));
        assertEquals("0 voter, 1 voter, 3 voter", members(group.apply(Change.replace(2, 3, addresses.get(3)))));

        nodes.remove(0).close(); // the new one counts: without it there is no majority
        final long before = acknowledged.get();
        await("the writer goes on", () -> acknowledged.get() > before + 10);
        enough.set(true);
        writer.join();

        nodes.remove(3).close();
        nodes.put(3, KvNode.start(options(3, Map.of()))); // its directory knows the rest
        assertEquals(addresses.get(3), nodes.get(3).raftAddress());
        try (KvClient client = KvClient.connect(respAddresses(), PATIENCE)) {
            assertEquals(acknowledged.get() + 1, client.increment(COUNTER, 1));
        }
        assertTrue(nodes.get(3).status().voter());
    }

    @Test
    @Tag("slow")
    void aDamagedNodeIsRebuiltWithoutBeingToldWhoTheMembersAreNow() throws IOException {
        final KvGroup group = KvGroup.of(respAddresses(), PATIENCE);
        final KvNode.Options joining = options(3, Map.of(3, addresses.get(3)));
        nodes.put(3, KvNode.start(group.joining(joining, OptionalInt.of(2))));
        group.apply(Change.replace(2, 3, addresses.get(3)));
        nodes.remove(2).close();
        await("node 0 knows", () -> nodes.get(0).status().members().membership().find(2).isEmpty());

        nodes.remove(0).close();
        damageLog(dir(0));
        final KvNode.Options start = options(0, Map.of());
        assertThrows(RaftException.class, () -> KvNode.start(start).close());
        nodes.put(0, KvNode.start(start.withRebuild(true)));
        await("node 0 votes again", () -> nodes.get(0).status().voter());
        nodes.remove(0).close();
        nodes.put(0, KvNode.start(start));
        await("node 0 has all", () -> nodes.get(0).status().members().membership().find(3).isPresent());
        assertTrue(nodes.get(0).status().voter());
    }

    /** Changes a byte of the first record, which others follow. */
    private static void damageLog(Path dir) throws IOException {
        final List<String> lines = new ArrayList<>();
        LogDump.dump(dir, lines::add);
        final Path segment = Path.of(lines.get(1).split(" ")[2]);
        final long record = Long.parseLong(lines.get(2).strip().split(" ")[0]);
        try (RandomAccessFile bytes = new RandomAccessFile(segment.toFile(), "rw")) {
            bytes.seek(record);
            final int one = bytes.read();
            bytes.seek(record);
            bytes.write(~one);
        }
    }

    @Test
    void anotherNodeLeadsWhenItIsToldToAndWhenTheLeaderStops() {
        final KvGroup group = KvGroup.of(respAddresses(), PATIENCE);
        final int first = group.list().leader();
        final int second = (first + 1) % 3;
        assertEquals(second, group.handOver(OptionalInt.of(second)).leader());
        assertEquals(second, group.handOver(OptionalInt.of(second)).leader(), "said twice");

        final long elections = nodes.get(second).status().term();
        nodes.remove(second).close();
        await("one of the others leads already", () -> nodes.values().stream()
            .anyMatch(node -> node.status().role() == Role.LEADER));
        await("node " + first + " knows the new term", () -> nodes.get(first).status().term() > elections);
        assertEquals(elections + 1, nodes.get(first).status().term());
    }

    @Test
    void aRemovedNodeReportsThatItIsNoVoter() {
        final KvGroup group = KvGroup.of(respAddresses(), PATIENCE);
        assertEquals("0 voter, 1 voter", members(group.apply(Change.remove(2))));
        await("node 2 is told", () -> nodes.get(2).status().removed());
        assertFalse(nodes.get(2).status().voter());
        final JsonObject removed = JsonParser.parseString(KvClient.status(nodes.get(2).respAddress(), PATIENCE))
            .getAsJsonObject();
        assertEquals("removed", removed.get("standing").getAsString());
        assertFalse(removed.get("voter").getAsBoolean());
        assertTrue(nodes.get(0).status().voter() && nodes.get(1).status().voter());
    }

    @Test
    void whatMakesNoSenseIsRefusedInOneLineAndChangesNothing() {
        final KvGroup group = KvGroup.of(respAddresses(), PATIENCE);
        assertRefused("node 9 is no member", () -> group.apply(Change.replace(9, 3, addresses.get(3))));
        assertRefused("node 9 is no voter that answers", () -> group.handOver(OptionalInt.of(9)));
        final KvNode.Options taken = KvNode.Options.of(1, Map.of(1, addresses.get(3)), 0, dir(3));
        assertRefused("node 1 is a member already", () -> group.joining(taken, OptionalInt.empty()));
        assertEquals("0 voter, 1 voter, 2 voter", members(group.list()));
    }

    @Test
    void whoWaitsForANewcomerIsToldWhenAnotherCallerCancels() throws Exception {
        final KvGroup group = KvGroup.of(respAddresses(), PATIENCE);
        final FutureTask<GroupMembers> adding = new FutureTask<>(() -> group.apply(Change.add(3, addresses.get(3))));
        Thread.ofVirtual().start(adding);
        await("the group waits for node 3", () -> members(group.list()).contains("3 joining"));
        assertEquals("0 voter, 1 voter, 2 voter", members(group.apply(Change.cancel())));
        final Throwable told = assertThrows(ExecutionException.class, adding::get).getCause();
        assertTrue(told instanceof KvException.Refused && told.getMessage().contains("cancelled"), told.toString());
    }

    @Test
    @Tag("slow")
    void anAbsentNewcomerIsNamedAndJoinsOnceItIsStarted() {
        final Change add = Change.add(3, addresses.get(3));
        final KvGroup hurried = KvGroup.of(respAddresses(), Duration.ofSeconds(3));
        final String advice = assertThrows(KvException.Unknown.class, () -> hurried.apply(add)).getMessage();
        assertTrue(advice.contains("node 3 at " + addresses.get(3) + " does not answer; start it with --join"), advice);

        final KvGroup group = KvGroup.of(respAddresses(), PATIENCE);
        final KvNode.Options asked = options(3, Map.of(3, addresses.get(3)));
        nodes.put(3, KvNode.start(group.joining(asked, OptionalInt.empty())));
        assertEquals("0 voter, 1 voter, 2 voter, 3 voter", members(group.apply(add)));
    }

    private static void assertRefused(String why, Runnable request) {
        final String message = assertThrows(KvException.Refused.class, request::run).getMessage();
        assertTrue(message.contains(why) && message.lines().count() == 1, message);
    }

    private KvNode.Options options(int id, Map<Integer, String> members) {
        return KvNode.Options.builder(id, members, 0, dir(id)).electionTimeout(ELECTION_TIMEOUT).build();
    }

    private Path dir(int id) {
        return dir.resolve(Integer.toString(id));
    }

    private List<String> respAddresses() {
        return nodes.values().stream().map(KvNode::respAddress).toList();
    }

    private static String members(GroupMembers group) {
        return group.members().stream().map(member -> member.id() + " " + member.role().name().toLowerCase(Locale.ROOT))
            .collect(Collectors.joining(", "));
    }
}
