package io.balsa.mapreduce.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import io.balsa.mapreduce.Texts;
import io.balsa.mapreduce.data.Tasks;
import io.balsa.mapreduce.wire.Ended;
import io.balsa.mapreduce.wire.JobClient;
import io.balsa.mapreduce.wire.JobStatus;
import io.balsa.mapreduce.wire.RequestCodec;
import io.balsa.mapreduce.worker.CpuPermits;
import io.balsa.mapreduce.worker.Worker;
import io.balsa.raft.testkit.DirectoryArchive;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A job whose first map ran on commit 98f7ee6 ends with its splits and files. {@code .ci/formats/record} makes it. */
@Timeout(60)
final class RecordedHalfJobTest {
    /** The recorded paths are relative. */
    private static final Path DIR = Path.of("target/recorded-half-job");

    @Test
    void itsOldRunsAreMergedWithNewOnes() throws Exception {
        for (final Path left : Texts.allFiles(DIR)) {
            Files.delete(left);
        }
        try (InputStream archive = RecordedHalfJobTest.class.getResourceAsStream("/98f7ee6/half-job")) {
            DirectoryArchive.unpack(archive, DIR);
        }
        try (Coordinator coordinator = Coordinator.inProcess()) {
            for (int i = 0; i < 3; i++) {
                coordinator.ask(RequestCodec.decode(Files.readAllBytes(DIR.resolve("command-" + i)))).join();
            }
            try (Worker worker = new Worker(coordinator, new Tasks(), CpuPermits.ofThisMachine(), 1)) {
                worker.run();
            }
            final JobStatus end = new JobClient(coordinator).look(Play.JOB);
            assertEquals(Ended.DONE, end.ended(), end::message);
            assertEquals(3, end.map().attempts(), "the recorded map did not run again");
        }
        assertEquals(Map.of("mr-out-0", "a 2\nc 2\n", "mr-out-1", "b 1\nd 2\n"), Texts.contents(DIR.resolve("out")));
        assertTrue(Files.exists(DIR.resolve("out/_SUCCESS")));
    }
}
