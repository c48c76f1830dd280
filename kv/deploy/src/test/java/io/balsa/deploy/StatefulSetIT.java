package io.balsa.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.balsa.aeron.ClusterKey;
import io.balsa.harness.Poll;
import io.balsa.kv.Credentials;
import io.balsa.kv.KvClient;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Takes the pods of the Kubernetes example through their life, from the distribution and on a JRE. */
@Tag("processes")
@Timeout(900)
final class StatefulSetIT {
    private static final String WAITS = "waits for a member";

    @TempDir
    private Path root;
    private final List<Pod> pods = new ArrayList<>();

    @AfterEach
    void stopPods() throws Exception {
        for (final Pod pod : pods) {
            pod.stop();
            System.out.println(pod.log());
        }
    }

    @Test
    void firstStartHandOverAndLostVolumes() throws Exception {
        startWithoutNames();
        found();
        pods.getFirst().exec("put city Guayaquil --timeout 2m");
        final Pod former = stopLeader();
        returnWithEmptyVolume(former);
        loseTheOtherVolumes(former);
    }

    private void startWithoutNames() throws Exception {
        final Installation installed = Installation.unpack(root).withJreOnly();
        publishNames();
        for (int index = 0; index < 3; index++) {
            final Pod pod = new Pod(installed, Manifest.parse(Manifest.example()), index);
            pod.start();
            pods.add(pod);
            Poll.await("an empty volume waits", () -> !pod.isReady() && pod.log().contains(WAITS));
        }
    }

    /** The third pod finds a cluster before the operator comes to it. */
    private void found() throws Exception {
        for (final Pod pod : pods.subList(0, 2)) {
            pod.exec("init /var/lib/balsa");
            Poll.await("a founder starts without any name",
                () -> pod.isLive() && pod.log().contains("founding member"));
            assertFalse(pod.isReady());
        }
        publishNames();
        Poll.await("all are ready", () -> pods.stream().allMatch(Pod::isReady));
        assertTrue(pods.getLast().exec("init /var/lib/balsa").endsWith("is left as it is"));
        Poll.await("the members are in the log", () -> status(pods.getLast()).get("level").getAsInt() > 1);
    }

    private Pod stopLeader() throws Exception {
        final int leader = status(pods.getFirst()).get("leader").getAsInt();
        final Pod pod = pods.get(leader);
        final long term = status(pod).get("term").getAsLong();
        assertEquals(143, pod.stop());
        assertTrue(pod.log().contains("is follower in term " + (term + 1)), "its successor campaigned before it ended");
        return pod;
    }

    private void returnWithEmptyVolume(Pod pod) throws Exception {
        pod.loseVolume();
        pod.start();
        Poll.await("it is rebuilt", () -> pod.isLive() && pod.log().contains("is being rebuilt"));
        assertFalse(status(pod).get("voter").getAsBoolean());
        assertFalse(pod.isReady());
        publishNames();
        Poll.await("it votes again", () -> pod.isReady() && pod.log().contains("votes now"));
        assertTrue(pod.exec("get city --reads stale --timeout 2m --cluster " + pod.clientAddress())
            .contains("Guayaquil"));
    }

    /** With --bootstrap in the command, the two empty volumes would now elect a leader without the data. */
    private void loseTheOtherVolumes(Pod survivor) throws Exception {
        for (final Pod pod : pods) {
            pod.stop();
        }
        for (final Pod pod : pods.stream().filter(one -> one != survivor).toList()) {
            pod.loseVolume();
            pod.start();
            publishNames();
            Poll.await("it founds no second cluster", () -> !pod.isReady() && pod.log().contains(WAITS));
        }
    }

    private void publishNames() throws IOException {
        Files.write(root.resolve("hosts"), pods.stream().map(Pod::hostsLine).toList());
    }

    private JsonObject status(Pod pod) {
        return JsonParser.parseString(KvClient.status(pod.clientAddress(), Poll.PATIENCE,
            Credentials.NONE.withClusterKey(ClusterKey.read(root.resolve("etc/balsa/cluster.key"))))).getAsJsonObject();
    }
}
