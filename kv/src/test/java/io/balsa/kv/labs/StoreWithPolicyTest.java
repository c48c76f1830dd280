package io.balsa.kv.labs;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import io.balsa.aeron.AeronConfig;
import io.balsa.aeron.AeronTransport;
import io.balsa.aeron.Endpoint;
import io.balsa.aeron.Profile;
import io.balsa.harness.Poll;
import io.balsa.kv.Backup;
import io.balsa.kv.KvClient;
import io.balsa.kv.KvGroup;
import io.balsa.kv.RealStore;
import io.balsa.mmap.MmapConfig;
import io.balsa.mmap.MmapStorage;
import io.balsa.raft.Change;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.Reading;
import io.balsa.raft.spi.Storage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The store sets neither a lease nor priorities, but serves a group that has both. */
@Tag("slow")
class StoreWithPolicyTest {
    private static final int SERVERS = 3;
    private static final long CLUSTER_ID = 0x1EA5E;
    private static final int MAX_COMMAND_BYTES = 16 << 10;
    private static final byte[] KEY = "count".getBytes(StandardCharsets.US_ASCII);

    @TempDir
    private Path directory;

    private Path dir(int id) {
        return directory.resolve("node" + id);
    }

    private RealStore start() {
        final Map<Integer, Endpoint> members = RealLab.freeEndpoints(SERVERS);
        return new RealStore(IntStream.range(0, SERVERS).mapToObj(id -> RaftConfig.builder(id, members.keySet())
            .electionTimeout(Duration.ofMillis(300)).heartbeatInterval(Duration.ofMillis(100))
            .maxCommandBytes(MAX_COMMAND_BYTES).windowBytes(1 << 20).proposalBytes(16 * MAX_COMMAND_BYTES)
            .maxPending(1 << 12).build()).toList(), this::storage,
            id -> AeronTransport.open(AeronConfig.of(CLUSTER_ID, id, members, dir(id)).withProfile(Profile.SMALL)));
    }

    private Storage storage(int id) {
        MmapStorage.format(dir(id), new Storage.Identity(CLUSTER_ID, id, id + 1, Storage.Standing.VOTER));
        return MmapStorage.open(dir(id), new MmapConfig(4 << 20, 1 << 20));
    }

    /** A change is refused while members are silent, and an election can leave it unknown. */
    private static void untilDone(Supplier<ChangeOutcome> change) {
        final AtomicReference<ChangeOutcome> last = new AtomicReference<>();
        new Poll(Duration.ofMillis(20), last::toString).until(() -> {
            last.set(change.get());
            return last.get() instanceof ChangeOutcome.Done;
        }, PATIENCE.multipliedBy(2), "the change was not done");
    }

    @Test
    void clientsFollowTheLeaderToTheFavouriteAndTakeABackup() throws InterruptedException {
        try (RealStore store = start(); KvClient client = store.client(0, 1, 2).reads(Reading.LEASE)) {
            untilDone(() -> store.raft(0).change(Change.upgrade(), PATIENCE));
            untilDone(() -> store.raft(0).setLease(Duration.ofMillis(250), PATIENCE));
            final int favourite = store.raft(0).leadership().leads() ? 1 : 0;
            untilDone(() -> store.raft(0).setPriorities(Map.of(favourite, 2), PATIENCE));
            long count = 0;
            boolean hasMoved = false;
            while (!hasMoved) {
                hasMoved = store.raft(favourite).leadership().leads();
                assertEquals(++count, client.increment(KEY, 1));
                assertEquals(Long.toString(count), new String(client.get(KEY).orElseThrow(), StandardCharsets.UTF_8));
            }
            assertEquals(SERVERS, KvGroup.of(store.addresses(), PATIENCE).list().members().size());
            final Path file = directory.resolve("backup");
            Backup.save(file, store.addresses(), store.addresses().get(favourite), PATIENCE);
            assertEquals(1, Backup.verify(file).keys());
        }
    }
}
