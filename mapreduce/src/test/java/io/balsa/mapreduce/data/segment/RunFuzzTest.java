package io.balsa.mapreduce.data.segment;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;

import io.balsa.mapreduce.task.Run;
import io.balsa.raft.testkit.fuzz.Fuzzer;
import io.balsa.raft.testkit.internal.MemoryDir;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads changed runs; spill files have the same format and reader. */
@Tag("fuzz")
class RunFuzzTest {
    private static final byte[] PAIRS = {1, 2, 'a', 'x', 'y', 0, 0, 3, 1, 'b', 'c', 'd', 'z'};

    @TempDir(factory = MemoryDir.class)
    private Path dir;

    @Test
    void blocks() {
        fuzzer("run-blocks", input -> input).run(List.of(blockOf(PAIRS)), 500);
    }

    @Test
    void pairsBehindARightChecksum() {
        fuzzer("run-pairs", RunFuzzTest::blockOf).run(List.of(PAIRS), 1_000);
    }

    private Fuzzer fuzzer(String name, UnaryOperator<byte[]> toFile) {
        return Fuzzer.prepared(name, input -> {
            final byte[] bytes = toFile.apply(input);
            final Path file = Files.write(dir.resolve("run"), bytes);
            final Run run = new Run(1, bytes.length, crc(bytes, Math.min(Segment.BLOCK_HEAD, bytes.length)));
            return () -> {
                long read = 0;
                try (RunPairs pairs = new RunPairs(file, run)) {
                    while (pairs.next()) {
                        read += 2L + pairs.key().length + pairs.value().length;
                        assertTrue(read <= input.length, "the pairs lie within the file");
                    }
                }
                return true;
            };
        }).refusal(DamagedRunException.class).allocates(2L * Segment.BLOCK, 32);
    }

    private static byte[] blockOf(byte[] pairs) {
        return ByteBuffer.allocate(Segment.BLOCK_HEAD + pairs.length).order(ByteOrder.LITTLE_ENDIAN)
            .putInt(pairs.length).putInt(crc(pairs, pairs.length)).put(pairs).array();
    }

    private static int crc(byte[] bytes, int length) {
        final CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }
}
