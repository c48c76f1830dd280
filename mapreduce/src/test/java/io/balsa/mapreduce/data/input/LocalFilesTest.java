package io.balsa.mapreduce.data.input;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Names files while other jobs make and remove their folders. */
final class LocalFilesTest {
    @Test
    void aFolderThatComesAndGoesKeepsItsRealName(@TempDir Path directory) throws Exception {
        final Path work = directory.toRealPath().resolve(".mr");
        final FutureTask<Path> otherJobs = new FutureTask<>(() -> {
            for (int job = 0; job < 2_000; job++) {
                Files.delete(Files.createDirectory(work));
            }
            return work;
        });
        Thread.ofPlatform().daemon().start(otherJobs);
        do {
            assertEquals(work.toString(), InputFiles.LOCAL.realName(work.toString()));
        } while (!otherJobs.isDone());
        otherJobs.get();
    }
}
