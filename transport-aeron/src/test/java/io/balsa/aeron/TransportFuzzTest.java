package io.balsa.aeron;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.balsa.aeron.internal.Endpoints;
import io.balsa.aeron.internal.link.LinkAssembly;
import io.balsa.aeron.internal.link.LinkFrame;
import io.balsa.aeron.shared.RequestLink;
import io.balsa.raft.testkit.fuzz.Allocation;
import io.balsa.raft.testkit.fuzz.Fuzzer;
import io.balsa.raft.testkit.fuzz.Pieces;
import io.balsa.raft.testkit.internal.MemoryDir;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads changed link frames, addresses and key files. It opens no socket and looks up no name. */
@Tag("fuzz")
class TransportFuzzTest {
    @Test
    void linkFrames() {
        final byte[] message = "a question".getBytes(UTF_8);
        Fuzzer.of("link-frames", input -> {
            final List<UnsafeBuffer> frames = Pieces.split(input).stream().map(UnsafeBuffer::new)
                .filter(frame -> LinkFrame.isWellFormed(frame, 0, frame.capacity())).toList();
            if (frames.isEmpty()) {
                return false;
            }
            final Endpoint unused = new Endpoint("host", LinkFrame.port(frames.getFirst(), 0)); // checks the port
            final LinkAssembly assembly = new LinkAssembly();
            final int delivered = frames.stream().flatMap(frame -> take(assembly, frame).stream())
                .mapToInt(whole -> whole.length).sum();
            assertTrue(delivered < input.length);
            return delivered > 0;
        }).run(List.of(Pieces.join(List.of(LinkFrame.part(1, 0, 9, message, 0, 4).byteArray(),
            LinkFrame.part(1, 0, 9, message, 4, 6).byteArray()))), 2_000);
    }

    private static Optional<byte[]> take(LinkAssembly assembly, UnsafeBuffer frame) {
        return assembly.onPart(LinkFrame.flags(frame, 0), frame, LinkFrame.HEADER, frame.capacity() - LinkFrame.HEADER);
    }

    @Test
    void aMessageTakesMemoryInProportionUpToItsLimit() throws Exception {
        Allocation.requireLinear(RequestLink.MAX_MESSAGE, length -> () -> assembled(length).orElseThrow());
        assertEquals(Optional.empty(), assembled(RequestLink.MAX_MESSAGE + 1));
    }

    private static Optional<byte[]> assembled(int length) {
        final LinkAssembly assembly = new LinkAssembly();
        final byte[] message = new byte[length];
        Optional<byte[]> whole = Optional.empty();
        for (int at = 0; at < length; at += 1_000) {
            whole = take(assembly, LinkFrame.part(1, 0, 9, message, at, Math.min(1_000, length - at)));
        }
        return whole;
    }

    @Test
    void addresses() {
        Fuzzer.of("addresses", input -> {
            final Endpoint endpoint = Endpoint.parse(new String(input, UTF_8));
            assertFalse(endpoint.toString().matches("(?s).*[|?].*"), "it would add parameters to Aeron's channel");
            return Endpoints.isNumeric(endpoint);
        }).refusal(IllegalArgumentException.class).words("[", "]", ":", "|", "?")
            .run(Stream.of("127.0.0.1:9000", "[::1]:1").map(text -> text.getBytes(UTF_8)).toList(), 1_000);
    }

    @Test
    void clientKeysAreReadOrRefusedWithoutShowingAKey() {
        Fuzzer.of("client-keys", input -> {
            try {
                return !ClientKeys.parse(new String(input, UTF_8)).grants().isEmpty();
            } catch (IllegalArgumentException refusal) {
                assertFalse(refusal.getMessage().contains(ClusterKeyTest.OLD.substring(0, 12)));
                throw refusal;
            }
        }).refusal(IllegalArgumentException.class).words("query", ",", "#", "\n", " ")
            .run(List.of(("# all\nada " + ClusterKeyTest.OLD + " query,feed orders-\n").getBytes(UTF_8)), 500);
    }

    @Test
    void aKeyFileIsReadOrRefusedWithoutShowingTheKey(@TempDir(factory = MemoryDir.class) Path dir) {
        final Path file = dir.resolve("key");
        ClusterKey.parse(ClusterKeyTest.OLD).write(file);
        Fuzzer.prepared("key-file", input -> {
            Files.write(file, input);
            return () -> {
                try {
                    return !ClusterKey.read(file).fingerprints().isEmpty();
                } catch (IllegalArgumentException refusal) {
                    assertFalse(refusal.getMessage().contains(ClusterKeyTest.OLD.substring(0, 12)));
                    throw refusal;
                }
            };
        }).refusal(IllegalArgumentException.class, file.toString()).words("none", ",", "#", "\n")
            .allocates(512 << 10, 0).run(List.of(("# old\n" + ClusterKeyTest.OLD + ",none\n").getBytes(UTF_8)), 500);
    }
}
