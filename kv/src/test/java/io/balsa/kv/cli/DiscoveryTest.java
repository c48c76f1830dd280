package io.balsa.kv.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.function.UnaryOperator;

import com.google.gson.Gson;
import io.balsa.harness.Poll;
import io.balsa.kv.KvClient;
import io.balsa.kv.KvNode.Options;
import io.balsa.raft.spi.Durability;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An empty directory votes from its start only where the operator says that the cluster is new. */
final class DiscoveryTest {
    @TempDir
    private Path dir;
    private final List<String> said = new ArrayList<>();

    @Test
    void withoutALogAnywhereTheNodeWaitsForTheMarker() {
        final Discovery discovery = besidePeer(0, 1);
        assertEquals(Optional.empty(), discovery.decide(options()));
        assertEquals(Optional.empty(), discovery.decide(options()));
        assertEquals(1, said.size(), said::toString);
        assertTrue(new FoundingMarker(dir).set());
        assertTrue(discovery.await(options()).bootstrap());
        assertEquals(Optional.empty(), discovery.decide(options().withRebuild(true)));
    }

    @Test
    void aPeerWithALogOverridesTheMarkAndTheOption() {
        new FoundingMarker(dir).set();
        assertEquals(options().withRebuild(true).withClusterId(-2).withDurability(Durability.MEMORY_QUORUM),
            besidePeer(9, 1).await(options().withBootstrap(true)));
    }

    @Test
    void aClusterThatLacksTheNodeIsNeitherEnteredNorFoundedAgain() {
        new FoundingMarker(dir).set();
        assertEquals(Optional.empty(), besidePeer(9, 2).decide(options()));
        assertEquals(Optional.empty(), besidePeer(9, 1).decide(options().withClusterId(5)));
        assertTrue(said.getFirst().contains("--join"), said::toString);
    }

    @Test
    void ofTwoClustersThatFitOnlyTheSelectedOneIsEntered() {
        final List<String> peers = List.of("a:1", "b:1");
        final UnaryOperator<String> statusAt = peer -> status(9, 1).replace("fffffffffffffffe", peer.substring(0, 1));
        assertEquals(Optional.empty(), new Discovery(peers, statusAt, said::add).decide(options()));
        assertTrue(said.getFirst().contains("a at a:1 and b at b:1"), said::toString);
        assertTrue(new Discovery(peers, statusAt, said::add).await(options().withClusterId(0xb)).rebuild());
    }

    @Test
    void aMarkerAtTheSystemsPlaceGoesOnceTheFormerPlaceHoldsData() throws IOException {
        Files.createSymbolicLink(dir.resolve("current"), Files.createDirectories(dir.resolve("releases/1")));
        new FoundingMarker(dir.resolve("releases/data")).set();
        final FoundingMarker typed = new FoundingMarker(dir.resolve("current/../data"));
        final Path former = Files.createDirectory(dir.resolve("data"));
        typed.clearBeside(former, said::add);
        assertTrue(typed.isSet());
        Files.writeString(former.resolve("vote"), "data");
        typed.clearBeside(former, said::add);
        assertFalse(typed.isSet());
    }

    @Test
    void aDirectoryWithDataStartsAsItIsAndKeepsNoMarker() throws IOException {
        final FoundingMarker marker = new FoundingMarker(dir);
        marker.set();
        Files.writeString(dir.resolve("vote"), "data");
        assertEquals(options(), besidePeer(9, 1).await(options()));
        marker.clearIfUsed();
        assertFalse(marker.set());
        assertFalse(marker.isSet());
    }

    @Test
    void aLogThatWasSeenOnceRulesOutFoundingAlsoAfterARestart() {
        new FoundingMarker(dir).set();
        final Iterator<String> answers = List.of(status(9, 2), status(0, 2)).iterator();
        final Discovery discovery = new Discovery(List.of("peer:1"), peer -> answers.next(), said::add);
        assertEquals(Optional.empty(), discovery.decide(options().withBootstrap(true)));
        assertEquals(Optional.empty(), discovery.decide(options().withBootstrap(true)));
        assertEquals(Optional.empty(), besidePeer(0, 2).decide(options()));
    }

    @Test
    @Tag("system")
    void aPeerThatRefusesTheNodeMayHoldALog() throws IOException {
        new FoundingMarker(dir).set();
        try (ServerSocket peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread.startVirtualThread(new FutureTask<>(() -> {
                try (Socket asking = peer.accept()) {
                    asking.getOutputStream().write("+OK\r\n-NOAUTH log in\r\n".getBytes(StandardCharsets.US_ASCII));
                    return asking.getInputStream().readAllBytes();
                }
            }));
            assertEquals(Optional.empty(), new Discovery(List.of("127.0.0.1:" + peer.getLocalPort()),
                address -> KvClient.status(address, Poll.PATIENCE), said::add).decide(options()));
        }
    }

    private Options options() {
        return Options.of(1, Map.of(0, "127.0.0.1:9000", 1, "127.0.0.1:9010"), 0, dir);
    }

    private Discovery besidePeer(long lastIndex, int itsPeer) {
        return new Discovery(List.of("peer:1"), peer -> status(lastIndex, itsPeer), said::add);
    }

    private static String status(long lastIndex, int itsPeer) {
        return new Gson().toJson(Map.of("lastIndex", lastIndex, "clusterId", "fffffffffffffffe",
            "durability", "memory_quorum", "peers", List.of(Map.of("id", itsPeer))));
    }
}
