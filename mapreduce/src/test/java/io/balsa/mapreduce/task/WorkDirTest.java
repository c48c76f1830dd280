package io.balsa.mapreduce.task;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a job gets its work directory, in a folder that the end of any other job removes if it is empty. */
final class WorkDirTest {
    private static final int ROUNDS = 300;

    @TempDir
    private Path dir;

    @Test
    @Tag("system")
    void theEndOfAnotherJobDoesNotFailAJobThatBegins() throws IOException, InterruptedException {
        final Path shared = Files.createDirectory(dir.resolve(".mr"));
        final Set<PosixFilePermission> usual = Files.getPosixFilePermissions(shared);
        for (int round = 0; round < ROUNDS; round++) {
            final AtomicBoolean began = new AtomicBoolean();
            final Thread otherJob = Thread.ofPlatform().start(() -> {
                began.set(true);
                shared.toFile().delete();
            });
            while (!began.get()) {
                Thread.onSpinWait(); // a thread that parks would wake too late for the race
            }
            final Path work = JobFiles.makeWorkDir(shared.resolve("job"));
            otherJob.join();
            assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(work)));
            assertEquals(usual, Files.getPosixFilePermissions(shared), "only the job's own folder is private");
            Files.delete(work);
        }
    }

    @Test
    void aDirectoryThatIsThereIsKept() throws IOException {
        final Path run = Files.createFile(JobFiles.makeWorkDir(dir.resolve("job")).resolve("run"));
        assertEquals(run.getParent(), JobFiles.makeWorkDir(dir.resolve("job")));
        assertEquals(0, Files.size(run));
    }

    @Test
    void aLinkToAFolderIsRefused() throws IOException {
        assertRefused(Files.createSymbolicLink(dir.resolve("job"), Files.createDirectory(dir.resolve("other"))));
    }

    @Test
    void aFolderOfAnotherAccountIsRefused() throws IOException {
        assumeTrue("root".equals(System.getProperty("user.name")), "only root may give a folder away");
        assertRefused(Files.setAttribute(Files.createDirectory(dir.resolve("job")), "unix:uid", 54_321));
    }

    private static void assertRefused(Path work) {
        final String message = assertThrows(IOException.class, () -> JobFiles.makeWorkDir(work)).getMessage();
        assertTrue(message.startsWith(work + ": it is a link or another account's folder;"), message);
    }

    @Test
    void aFileInTheWayIsNamed() throws IOException {
        final Path file = Files.createFile(dir.resolve("file"));
        for (final Path work : List.of(file, file.resolve("job"))) {
            assertEquals(file.toString(),
                assertThrows(FileAlreadyExistsException.class, () -> JobFiles.makeWorkDir(work)).getFile());
        }
    }
}
