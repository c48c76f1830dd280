package io.balsa.mapreduce.data.input;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

import io.balsa.mapreduce.InputFormat;
import io.balsa.mapreduce.InvalidJobException;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.samples.WordCount;
import io.balsa.raft.spi.Levels;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads the files of Hadoop's codecs. Those in {@code hadoop/} were written by Hadoop 3.5.0. */
final class HadoopFilesTest {
    @TempDir
    private Path directory;

    /** Writes Hadoop's blocks, each with one chunk that holds its text as a literal. */
    static byte[] blocks(Packing packing, byte[] text, int blockBytes) throws IOException {
        final ByteArrayOutputStream file = new ByteArrayOutputStream();
        final DataOutputStream out = new DataOutputStream(file);
        for (int at = 0; at < text.length; at += blockBytes) {
            final int length = Math.min(blockBytes, text.length - at);
            final ByteArrayOutputStream chunk = new ByteArrayOutputStream();
            if (packing == Packing.LZ4) {
                chunk.write(Math.min(length, 15) << 4);
                for (int rest = length - 15; rest >= 0; rest -= 255) {
                    chunk.write(Math.min(rest, 255));
                }
            } else {
                for (int rest = length; rest > 0; rest >>= 7) {
                    chunk.write(rest < 128 ? rest : rest | 128);
                }
                chunk.writeBytes(new byte[] {(byte) (61 << 2), (byte) (length - 1), (byte) ((length - 1) >> 8)});
            }
            chunk.write(text, at, length);
            out.writeInt(length);
            out.writeInt(chunk.size());
            chunk.writeTo(out);
        }
        return file.toByteArray();
    }

    private static byte[] recorded(String name) throws IOException {
        try (InputStream in = Objects.requireNonNull(HadoopFilesTest.class.getResourceAsStream("/hadoop/" + name))) {
            return in.readAllBytes();
        }
    }

    private JobSpec job(String name, byte[] contents) throws IOException {
        return new WordCount().define(Map.of()).format(InputFormat.LINES).splitBytes(1000)
            .input(Files.write(directory.resolve(name), contents).toString()).output(directory.resolve("out")).spec();
    }

    private InputPlan plan(String name, byte[] contents) throws IOException {
        return InputPlan.of(job(name, contents), directory, InputFiles.LOCAL);
    }

    private static List<String> lines(InputPlan plan) throws Exception {
        final Records records = Records.of(plan.spec(), plan.splits(), InputFiles.LOCAL);
        assertEquals(List.of(), records.warnings());
        return records.texts().stream().map(text -> text.substring(text.indexOf(':') + 1)).toList();
    }

    /** The long line takes a block of several chunks. */
    @ParameterizedTest
    @CsvSource({"deflate,part.deflate", "snappy,part.snappy", "lz4,part.lz4", "deflate,stdin", "snappy,stdin",
        "lz4,stdin", "lz4,wrong.snappy"})
    void aPackedFileIsReadWholeWhateverItsName(String suffix, String name) throws Exception {
        final InputPlan plan = plan(name, recorded("part." + suffix));
        assertEquals(IntStream.range(0, 600).mapToObj(i -> i == 300 ? "long ".repeat(60_000) : "line " + i).toList(),
            lines(plan));
        assertEquals(1, plan.maps().size());
        assertEquals(Levels.HADOOP_RULES, plan.spec().firstLevel());
    }

    @ParameterizedTest
    @ValueSource(strings = {"empty.deflate", "empty.snappy", "empty.lz4"})
    void theOutputOfAnEmptyReduceHasNoLines(String name) throws Exception {
        assertEquals(List.of(), lines(plan(name, recorded(name))));
    }

    @Test
    void aSequenceFileIsRefused() throws IOException {
        final byte[] file = recorded("part.seq");
        assertEquals("input " + directory.resolve("part") + " is a SequenceFile of Hadoop; make it text with 'hadoop "
            + "fs -text'", assertThrows(InvalidJobException.class, () -> plan("part", file)).getMessage());
    }

    @ParameterizedTest
    @CsvSource({"a.deflate,789cffff00", "a.snappy,0000000900000003ffffff", "a.lz4,000000090000", "a.lzo_deflate,00ff"})
    void aFileThatOnlyItsNameShowsAsPackedIsRefused(String name, String bytes) {
        final InvalidJobException refused =
            assertThrows(InvalidJobException.class, () -> plan(name, HexFormat.of().parseHex(bytes)));
        assertTrue(refused.getMessage().contains(name + " is named " + name.substring(1)), refused::getMessage);
    }

    @ParameterizedTest
    @CsvSource({"part.deflate,true", "object.zz,false"})
    void aJobOfWholeFilesUnpacksByTheSuffix(String name, boolean isUnpacked) throws IOException {
        assertEquals(isUnpacked,
            Packing.ofHadoop(name, recorded("part.deflate"), InputFormat.WHOLE_FILES).isPresent());
    }

    @Test
    void textStaysTextAndNeedsNoNewLevel() throws Exception {
        final InputPlan plan = plan("text.lz4", "x^2\n".getBytes(UTF_8));
        assertEquals(List.of("x^2"), lines(plan));
        assertFalse(plan.spec().followsHadoop());
    }

    @Test
    void aJobOfAnEarlierVersionReadsSuchAFileAsItBegan() throws Exception {
        final JobSpec earlier = job("part", recorded("empty.deflate")).withoutStrictRules();
        assertTrue(Records.of(earlier).texts().getFirst().startsWith("0:x"));
    }
}
