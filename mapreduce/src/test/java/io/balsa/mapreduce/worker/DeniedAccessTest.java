package io.balsa.mapreduce.worker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.Map;

import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.samples.WordCount;
import io.balsa.mapreduce.task.JobFiles;
import org.junit.jupiter.api.Test;

/** Which folder a worker names when its account is denied a file. */
final class DeniedAccessTest {
    private static final long JOB = 7;
    private final JobSpec spec = new WordCount().define(Map.of()).input("/in").output(Path.of("/data/out")).spec();

    private String advice(String file) {
        return DeniedAccess.advice(new IOException("wrapped", new AccessDeniedException(file)), spec, JOB);
    }

    @Test
    void theAdviceNamesTheFolderAndTheAccount() {
        final String ofOut = advice("/data/out/" + JobFiles.temporary("mr-out-0", JOB, 1));
        assertTrue(ofOut.contains("(" + System.getProperty("user.name") + ") must be able to write in --out"), ofOut);
        assertEquals(ofOut, advice("/data/out"));
        assertEquals(DeniedAccess.adviceOnWork(), advice(JobFiles.workDir(spec, JOB).toString()));
    }

    @Test
    void otherFilesAndOtherFailuresGetNone() {
        assertEquals("", advice("/data/out/input"));
        assertEquals("", advice(JobFiles.submittedDir(spec, JOB) + "/plan"));
        assertEquals("", DeniedAccess.advice(new IOException("No space left on device"), spec, JOB));
    }
}
