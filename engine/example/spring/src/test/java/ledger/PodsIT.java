package ledger;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

import io.balsa.aeron.ClusterKey;
import io.balsa.mmap.MmapStorage;
import io.balsa.node.Rescue;
import io.balsa.node.Restore;
import io.balsa.raft.spi.Storage.Standing;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.typed.TypedNode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Takes the pods of the manifest through their life. Each test begins with a group whose time to found has passed. */
class PodsIT {
    private static final int SIGTERM_STATUS = 143;

    @TempDir
    private Path root;
    private final HttpClient http = HttpClient.newHttpClient();
    private final List<Pod> pods = new ArrayList<>();
    private Map<String, String> configMap;
    private long balance;

    @BeforeEach
    void foundBeforeAnyNameResolves() throws Exception {
        final Manifest manifest = new Manifest();
        final ClusterKey key = ClusterKey.generate();
        final int port = FreePorts.neighbours(3);
        configMap = manifest.files();
        set("ledger.found-until", Instant.now().plus(Duration.ofMinutes(15)).toString());
        publishNames();
        for (int index = 0; index < 3; index++) {
            pods.add(new Pod(manifest, http, key, root, index, port));
            pods.getLast().start(configMap);
        }
        for (Pod pod : pods) {
            awaitThat("a founder starts without its name", pod::isLive);
            assertFalse(pod.isReady());
        }
        publishNames();
        awaitReady();
        bookAt(pods.getFirst());
        set("ledger.found-until", Instant.now().toString());
    }

    /** Uses SIGTERM where it can, since a killed member leaves its buffers in /dev/shm. */
    @AfterEach
    void stopPods() throws Exception {
        http.close();
        try {
            for (Pod pod : pods) {
                pod.stop();
            }
        } finally {
            for (Pod pod : pods) {
                pod.kill();
                System.out.println(pod.log());
            }
        }
    }

    @Test
    void aRolloutOfTheShippedSettingsKeepsAllBookings() throws Exception {
        configMap = new Manifest().files();
        for (int index = 2; index >= 0; index--) {
            assertEquals(SIGTERM_STATUS, pods.get(index).stop());
            bookAt(pods.get((index + 1) % 3));
            start(pods.get(index));
            awaitReady();
        }
        assertEquals(401, pods.getFirst().book(5, "guessed").statusCode());
        assertBalances();
    }

    /** The last booking is only at the keeper and on the lost volume, so an early vote could elect the stale member. */
    @Test
    void aKillDuringTheRebuildOfALostVolumeLeavesNoVoter() throws Exception {
        final Pod stale = pods.get(0);
        final Pod keeper = pods.get(1);
        final Pod lost = pods.get(2);
        stale.stop();
        bookAt(keeper);
        keeper.stop();
        lost.stop();
        lost.loseVolume();
        start(stale, lost);
        awaitThat("the rebuild begins", () -> MmapStorage.isFormatted(lost.volume()));
        lost.kill();

        start(lost);
        for (Pod pod : List.of(stale, lost)) {
            awaitThat("it starts", pod::isLive);
            assertFalse(pod.isReady());
        }
        assertEquals(Standing.VOTE_LOST, standingOf(lost));

        start(keeper);
        awaitReady();
        keeper.stop();
        bookAt(lost); // needs the rebuilt member for a majority
    }

    @Test
    void twoLostVolumesWaitForARestoreWhoseGroupRebuildsTheNextOne() throws Exception {
        final Pod survivor = pods.getFirst();
        for (Pod pod : pods.subList(1, 3)) {
            pod.stop();
            pod.loseVolume();
        }
        start(pods.get(1), pods.get(2));
        awaitThat("the survivor names the cure", () -> survivor.log().contains("no leader can be elected"));
        for (Pod pod : pods.subList(1, 3)) {
            awaitThat("it starts", pod::isLive);
            assertFalse(pod.isReady());
            assertEquals(Standing.VOTE_LOST, standingOf(pod));
        }

        restoreFrom(survivor);
        awaitReady();
        bookAt(survivor);

        pods.getLast().stop();
        pods.getLast().loseVolume();
        start(pods.getLast());
        awaitReady();
        assertEquals(Standing.VOTER, standingOf(pods.getLast()));
        assertBalances();
    }

    private void restoreFrom(Pod survivor) throws Exception {
        for (Pod pod : pods) {
            pod.stop();
        }
        final Path backup = root.resolve("survivor.backup");
        TypedNode.rescue(Rescue.of(survivor.volume()).oldMembersAreStopped(true), backup, new Accounts());
        final Map<Integer, String> members = new HashMap<>();
        final Map<Integer, Path> volumes = new HashMap<>();
        for (int index = 0; index < 3; index++) {
            pods.get(index).loseVolume();
            members.put(index, pods.get(index).memberAddress());
            volumes.put(index, pods.get(index).volume());
        }
        set("ledger.cluster-id", Long.toHexString(Restore.of(backup, members).into(volumes).clusterId()));
        start(pods.toArray(Pod[]::new));
    }

    private void set(String setting, String value) {
        final String settings = configMap.get("application.properties");
        assertTrue(settings.contains("\n" + setting + "="), setting);
        configMap.put("application.properties", settings.replaceFirst(setting + "=.*", setting + "=" + value));
    }

    private void start(Pod... started) throws IOException {
        for (Pod pod : started) {
            pod.start(configMap);
        }
        publishNames();
    }

    private void publishNames() throws IOException {
        final List<String> lines = pods.stream().map(pod -> pod.address() + " " + pod.name()).toList();
        Files.move(Files.write(root.resolve("hosts.new"), lines), root.resolve("hosts"),
            StandardCopyOption.ATOMIC_MOVE);
    }

    private void bookAt(Pod pod) throws IOException, InterruptedException {
        balance += 5;
        assertEquals("{\"booked\":true,\"balance\":" + balance + "}", pod.book(5).body());
    }

    private void assertBalances() throws IOException, InterruptedException {
        for (Pod pod : pods) {
            assertEquals(Long.toString(balance), pod.balance());
        }
    }

    private static Standing standingOf(Pod pod) {
        return MmapStorage.identityOf(pod.volume()).orElseThrow().standing();
    }

    private void awaitReady() {
        pods.forEach(pod -> awaitThat(pod.name() + " is ready", pod::isReady));
    }

    private static void awaitThat(String event, Callable<Boolean> condition) {
        await(event).atMost(Pod.PATIENCE).until(condition);
    }
}
