package io.balsa.mmap.internal.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

import io.balsa.mmap.internal.snapshot.SnapshotFormat.Digest;
import io.balsa.mmap.internal.snapshot.SnapshotFormat.Footer;
import io.balsa.mmap.shared.tools.SnapshotCopy;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.fuzz.Fuzzer;
import io.balsa.raft.testkit.internal.MemoryDir;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads changed snapshot files, which backups are too. */
@Tag("fuzz")
class SnapshotFuzzTest {
    private static final Snapshot ABOUT = new Snapshot(7, 2, 99, 0, 0);
    private static final StateMachine.View STATE = out -> out.write(new byte[] {1, 2, 3});
    private static final Membership.Entry MEMBERS =
        new Membership.Entry(2, Membership.of(2, List.of(new Membership.Member(1, true, false, false, 5, "a:1", 0))));

    @TempDir(factory = MemoryDir.class)
    private Path dir;

    @Test
    void withTheirChecksumsAsTheyFall() throws IOException {
        fuzz("snapshot-file", input -> input, 300);
    }

    @Test
    void withTheirChecksumsMadeRight() throws IOException {
        fuzz("snapshot-fields", SnapshotFuzzTest::withChecksums, 600);
    }

    private void fuzz(String name, UnaryOperator<byte[]> toFile, int count) throws IOException {
        final Path file = dir.resolve("snapshot");
        final List<byte[]> samples = List.of(
            Files.readAllBytes(SnapshotCopy.write(file, 1, new TreeSet<>(List.of(1, 2)), ABOUT, STATE).file()),
            Files.readAllBytes(SnapshotCopy.write(file, 1, MEMBERS, ABOUT, STATE).file()));
        Fuzzer.prepared(name, input -> {
            Files.write(file, toFile.apply(input));
            return () -> {
                final SnapshotCopy copy = SnapshotCopy.of(file);
                assertTrue(copy.snapshot().index() >= 0 && copy.snapshot().term() >= 0);
                assertEquals(input.length, copy.snapshot().length());
                try (InputStream state = copy.open()) {
                    return state.readAllBytes().length > 0;
                }
            };
        }).refusal(LogCorruptException.class).refusal(RaftException.class, "start the program")
            .refusal(RaftException.class, "the members of this group are damaged").allocates(64 << 10, 64)
            .run(samples, count);
    }

    /** Takes what lies between header and footer for one chunk, and leaves all lengths and counts as they are. */
    private static byte[] withChecksums(byte[] input) {
        final ByteBuffer file = ByteBuffer.wrap(input).order(ByteOrder.LITTLE_ENDIAN);
        try {
            final int chunk = SnapshotFormat.headerLength(file);
            final int state = chunk + SnapshotFormat.CHUNK_HEADER;
            final int footer = input.length - SnapshotFormat.FOOTER;
            file.putInt(chunk - Integer.BYTES, new Digest().chunk(file.slice(0, chunk - Integer.BYTES)));
            final Digest digest = new Digest();
            digest.header(file.slice(0, chunk).order(ByteOrder.LITTLE_ENDIAN));
            file.putInt(chunk + Integer.BYTES, digest.chunk(file.slice(state, footer - state)));
            final Footer right = new Footer(file.getLong(footer + 16), file.getLong(footer + 24), digest.contentHash());
            file.position(footer).put(right.encode(digest.headerCrc()));
        } catch (SnapshotFormat.Damage | IndexOutOfBoundsException noPlaceForThem) {
            // the reader gets the rest as it is
        }
        return input;
    }
}
