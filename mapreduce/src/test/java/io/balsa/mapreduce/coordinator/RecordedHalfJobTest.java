package io.balsa.mapreduce.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.balsa.mapreduce.Texts;
import io.balsa.mapreduce.data.StoredPlan;
import io.balsa.mapreduce.data.Tasks;
import io.balsa.mapreduce.task.FileStamp;
import io.balsa.mapreduce.task.InputSize;
import io.balsa.mapreduce.task.JobFiles;
import io.balsa.mapreduce.task.Split;
import io.balsa.mapreduce.wire.EncodedSpec;
import io.balsa.mapreduce.wire.Ended;
import io.balsa.mapreduce.wire.JobClient;
import io.balsa.mapreduce.wire.JobStatus;
import io.balsa.mapreduce.wire.Request;
import io.balsa.mapreduce.wire.RequestCodec;
import io.balsa.mapreduce.worker.CpuPermits;
import io.balsa.mapreduce.worker.Worker;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.testkit.internal.DirectoryArchive;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A job whose first map ran on an older commit ends with its splits and files. */
final class RecordedHalfJobTest {
    /** The recorded paths are relative. */
    private static final Path DIR = Path.of("target/recorded-half-job");

    private static void unpack(String commit) throws IOException {
        for (final Path left : Texts.allFiles(DIR)) {
            Files.delete(left);
        }
        Files.deleteIfExists(DIR.resolve("out/_SUCCESS"));
        try (InputStream archive = RecordedHalfJobTest.class.getResourceAsStream("/" + commit + "/half-job")) {
            DirectoryArchive.unpack(archive, DIR);
        }
    }

    private static Request command(int number) throws IOException {
        return RequestCodec.decode(Files.readAllBytes(DIR.resolve("command-" + number)));
    }

    @Test
    void aStoredPlanHasItsPackedSplitsAndStamps() throws IOException {
        unpack("fcb8a450");
        final EncodedSpec spec = assertInstanceOf(Request.Submit.class, command(0)).spec();
        final StoredPlan plan = spec.plan().orElseThrow();
        assertEquals(new InputSize(5, 14), plan.input());
        assertEquals(List.of(new Split(DIR + "/in-0", 0, 4, Optional.of(new FileStamp(4, 11, 12, 13, 14, 15))),
            new Split(DIR + "/in-1", 0, 2, Optional.of(new FileStamp(2, 11, 12, 13, 14, 15)))),
            plan.read(JobFiles.submittedDir(spec.decode(), Play.JOB), 0).splits());
    }

    @ParameterizedTest
    @ValueSource(strings = {"98f7ee6", "fcb8a450"})
    @Tag("system")
    void itsOldRunsAreMergedWithNewOnes(String commit) throws Exception {
        unpack(commit);
        assertEndsWith(Map.of("mr-out-0", "a 2\nc 2\n", "mr-out-1", "b 1\nd 2\n"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"5df88623", "b8e52cdb", "25bf9b79", "e4ef2f68", "7d278b01", "c795d7e9", "d2ab1c2f",
        "89ba38e8", "4245c61a"})
    @Tag("system")
    void aJobOfLevelSevenPlacesAndSortsOldAndNewLinesByItsKeyFields(String commit) throws Exception {
        unpack(commit);
        assertEquals(Levels.HADOOP_RULES,
            assertInstanceOf(Request.Submit.class, command(0)).spec().decode().firstLevel());
        assertEndsWith(Map.of("mr-out-0", "b\t2\tnew\nb\t1\told\nb\t-3\tnew\n",
            "mr-out-1", "a\t100\told\na\t10\tnew\na\t9\told\n"));
    }

    private static void assertEndsWith(Map<String, String> outputs) throws Exception {
        try (Coordinator coordinator = Coordinator.inProcess()) {
            for (int i = 0; i < 3; i++) {
                coordinator.ask(command(i)).join();
            }
            try (Worker worker = new Worker(coordinator, new Tasks(), CpuPermits.ofThisComputer(), 1)) {
                worker.run();
            }
            final JobStatus end = new JobClient(coordinator).look(Play.JOB);
            assertEquals(Ended.DONE, end.ended(), end::message);
            assertEquals(3, end.map().attempts(), "the recorded map did not run again");
        }
        assertEquals(outputs, Texts.contents(DIR.resolve("out")));
        assertTrue(Files.exists(DIR.resolve("out/_SUCCESS")));
    }
}
