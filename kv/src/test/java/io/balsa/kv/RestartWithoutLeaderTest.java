package io.balsa.kv;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

import io.balsa.aeron.ClusterKey;
import io.balsa.harness.Poll;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.server.RespSocket;
import io.balsa.mmap.SnapshotList;
import io.balsa.raft.Change;
import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restarts one of two voters, with a snapshot and entries behind it, and asks what it can answer alone. */
@Tag("system")
class RestartWithoutLeaderTest {
    private static final ClusterKey KEY = ClusterKey.generate();

    @TempDir
    private Path dir;
    private int port;
    private long snapshotIndex;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOpenStoreShowsItsStatusAndItsData(boolean hasKey) throws IOException {
        try (KvNode node = survivorOf(Optional.of(KEY).filter(key -> hasKey)); RespSocket client = at(node)) {
            assertServes(client);
        }
    }

    @Test
    @Tag("slow")
    void aLockedStoreGoesByTheUsersOfItsSnapshot() throws IOException {
        try (KvNode node = survivorOf(Optional.of(KEY), "ACL SETUSER ops on nopass ~* +@all",
            "ACL SETUSER default off");
             RespSocket client = at(node)) {
            assertEquals("-NOAUTH Authentication required.", fetch(client));
            assertEquals("+OK", client.ask("AUTH", "ops", "any"));
            assertServes(client);
        }
        final SnapshotList.Whole snapshot = (SnapshotList.Whole) SnapshotList.list(dir.resolve("0")).getLast();
        final KvNode.Options rescued = options(1, Optional.of(KEY)).build();
        Backup.restore(snapshot.file(), Map.of(1, dir.resolve("rescued")), rescued.members(), "second");
        try (KvNode node = KvNode.start(KvNode.Options.builder(1, rescued.members(), 0, dir.resolve("rescued"))
            .requestDeadline(PATIENCE).build()); RespSocket client = at(node)) {
            assertEquals("-NOAUTH Authentication required.", client.ask("GET", "k"));
            assertEquals("+OK", client.ask("AUTH", "ops", "any"));
            assertEquals("early", client.ask("GET", "k"));
        }
    }

    private void assertServes(RespSocket client) throws IOException {
        assertTrue(fetch(client).contains("early"));
        for (final String command : List.of("PING", "INFO", "BALSA.STATUS", "SAVE", "BGSAVE", "BALSA.SNAPSHOT",
            "BALSA.READS STALE")) {
            final String reply = client.ask(command.split(" ")).toString();
            assertFalse(reply.startsWith("-"), command + ": " + reply);
        }
        assertEquals("early", client.ask("GET", "k"));
    }

    private String fetch(RespSocket client) throws IOException {
        return client.ask("BALSA.FETCH", Long.toString(snapshotIndex), "0").toString();
    }

    private KvNode survivorOf(Optional<ClusterKey> key, String... commands) throws IOException {
        port = FreePorts.neighbours(4);
        final Credentials operator = Credentials.ofNode(Optional.empty(), key);
        try (KvNode first = KvNode.start(options(0, key).bootstrap(true).build()); RespSocket client = at(first);
             KvClient writer = KvClient.connect(List.of(first.respAddress()), PATIENCE, operator)) {
            final KvGroup group = KvGroup.of(List.of(first.respAddress()), PATIENCE, operator);
            group.apply(Change.upgrade());
            assertEquals("+OK", client.ask("SET", "k", "early"));
            for (final String command : commands) {
                assertEquals("+OK", client.ask(command.split(" ")));
            }
            snapshotIndex = KvClient.takeSnapshot(first.respAddress(), PATIENCE, operator);
            writer.increment(new byte[] {1}, 1);
            try (KvNode second = KvNode.start(group.joining(options(1, key).build(), OptionalInt.empty()))) {
                group.apply(Change.add(1, second.raftAddress()));
            }
        }
        final KvNode survivor = KvNode.start(options(0, key).build());
        Poll.await("the snapshot is loaded", () -> survivor.status().appliedIndex() >= snapshotIndex);
        return survivor;
    }

    private OptionsBuilder options(int id, Optional<ClusterKey> key) {
        final OptionsBuilder options = KvNode.Options
            .builder(id, Map.of(id, "127.0.0.1:" + (port + 2 * id)), 0, dir.resolve(Integer.toString(id)))
            .requestDeadline(PATIENCE).disk(LevelTwoGroup.SMALL_DISK);
        return key.map(options::clusterKey).orElse(options);
    }

    private static RespSocket at(KvNode node) throws IOException {
        return new RespSocket(HostPort.parse(node.respAddress()).port());
    }
}
