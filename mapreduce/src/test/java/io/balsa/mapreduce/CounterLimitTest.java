package io.balsa.mapreduce;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Only a job with a command has a limit on its counters, however it runs in this process. */
final class CounterLimitTest {
    private static final String SETTING = "mapreduce.job.counters.max";

    @TempDir
    private Path dir;

    /** Uses as many counters as its option says, which begin with the line. */
    public static final class Counts implements Mapper<String, Long> {
        @Override
        public void map(InputRecord record, MapOutput<String, Long> output) {
            for (int i = Integer.parseInt(output.option("each", "")); i > 0; i--) {
                output.count(record.text() + output.option("pad", "") + i, 1);
            }
        }
    }

    @BeforeEach
    void writeInput() throws IOException {
        Files.writeString(Files.createDirectory(dir.resolve("in")).resolve("a"), "a\n");
        Files.writeString(dir.resolve("in/b"), "b\n");
    }

    private Job job() {
        return Job.named("counts").input(dir + "/in").reduces(1).maxAttempts(1).output(dir.resolve("out"))
            .overwrite(true);
    }

    private Job classes(int each) {
        return job().mapper(Counts.class).combiner(LongSum.class).reducer(SumReducer.class).values(LongCodec.class)
            .option("each", "" + each);
    }

    private Job commands(int each) {
        return job().mapperCommand("read g; seq -f reporter:counter:$g,%g,1 " + each + " >&2").reducerCommand("cat");
    }

    private void assertFails(String why, List<Executable> runs) {
        for (final Executable run : runs) {
            final String message = assertThrows(JobFailedException.class, run).getMessage();
            assertTrue(message.contains(why) && message.lines().count() == 1, message);
            assertFalse(Files.exists(dir.resolve("out/mr-out-0")));
        }
    }

    @Test
    @Tag("system")
    void theCommandsOfAJobShareHadoopsLimit() throws Exception {
        assertFails("more than 120 counters; emit such figures as pairs, or raise -D " + SETTING,
            List.of(() -> MapReduce.run(commands(61)), () -> MapReduce.runSequentially(commands(61))));
        assertFails("reports more than 120 counters; emit such figures as pairs, or raise -D " + SETTING,
            List.of(() -> MapReduce.run(commands(121))));
        assertEquals(120, MapReduce.run(commands(60)).counters().values().size());
        assertEquals(300, MapReduce.run(commands(150).option(SETTING, "300")).counters().values().size());
    }

    @Test
    void aLimitThatIsNoNumberIsRefused() {
        for (final String wrong : List.of("many", "-1", "65535")) {
            assertTrue(assertThrows(InvalidJobException.class, () -> MapReduce.run(commands(1).option(SETTING, wrong)))
                .getMessage().contains(SETTING));
        }
    }

    @Test
    @Tag("system")
    void classesMayUseMoreThanAMessageHolds() throws Exception {
        final Job job = classes(600).option("pad", "x".repeat(2000));
        assertEquals(1200, MapReduce.run(job).counters().values().size());
        assertEquals(1200, MapReduce.runSequentially(job).counters().values().size());
        assertEquals(1200, MapReduce.runInMemory(job, OutputStream.nullOutputStream()).counters().values().size());
        assertEquals(140_000, MapReduce.run(classes(70_000)).counters().values().size());
    }
}
