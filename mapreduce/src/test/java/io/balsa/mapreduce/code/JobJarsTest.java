package io.balsa.mapreduce.code;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import example.Probe;
import io.balsa.harness.Poll;
import io.balsa.mapreduce.InvalidJobException;
import io.balsa.mapreduce.Job;
import io.balsa.mapreduce.MapReduce;
import io.balsa.mapreduce.Texts;
import io.balsa.mapreduce.coordinator.Coordinator;
import io.balsa.mapreduce.data.Tasks;
import io.balsa.mapreduce.wire.Ended;
import io.balsa.mapreduce.wire.JobClient;
import io.balsa.mapreduce.worker.CpuPermits;
import io.balsa.mapreduce.worker.Worker;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/** A job runs the jars that were submitted, with one loader that prefers them. */
final class JobJarsTest {
    @TempDir
    private Path dir;
    private Path jar;

    @BeforeEach
    void writeJar() throws IOException {
        jar = ProbeJar.write(dir.resolve("job.jar"), "first", "lib/library.jar");
    }

    /** Each line is a map task. */
    private Job job(String questions) throws IOException {
        return new Probe().define(Map.of()).skipRecords(0).jar(jar).splitBytes(5).output(dir.resolve("out"))
            .overwrite(true)
            .input(Files.writeString(dir.resolve("in"), questions).toString());
    }

    private String answers(Job job) throws Exception {
        return Files.readString(MapReduce.run(job).outputs().getFirst());
    }

    private static Path jarOf(Class<?> type) throws Exception {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    @Test
    @Tag("system")
    void itsLibrariesComeFirstButNeverItsCopiesOfTheApi() throws Exception {
        Files.copy(jarOf(CommandLine.class), Files.createDirectory(dir.resolve("lib")).resolve("library.jar"));
        assertEquals("""
            io.balsa.mapreduce.Mapper shared 1
            javax.xml.XMLConstants shared 1
            org.agrona.IoUtil shared 1
            picocli.CommandLine own 1
            """,
            answers(job("picocli.CommandLine\norg.agrona.IoUtil\njavax.xml.XMLConstants\nio.balsa.mapreduce.Mapper")));
    }

    @Test
    @Tag("system")
    void itsLoaderIsTheContextOnlyWhileItRuns() throws Exception {
        final ClassLoader before = Thread.currentThread().getContextClassLoader();
        assertEquals("plugins 1 1\n", answers(job("plugins")));
        assertEquals("plugins 1 1\n", Files.readString(MapReduce.runSequentially(job("plugins")).outputs().getFirst()));
        assertSame(before, Thread.currentThread().getContextClassLoader());
    }

    @Test
    @Tag("system")
    void itsTasksShareALoaderAndTheNextJobHasAnother() throws Exception {
        final String first = answers(job("load\n".repeat(6)));
        assertTrue(first.matches("\\S+ 6\n"), first);
        assertNotEquals(first, answers(job("load\n".repeat(6))));
    }

    @Test
    @Tag("system")
    void itHasAnSlf4jOfItsOwnIfItHasABinding() throws Exception {
        final Path api = jarOf(LoggerFactory.class);
        final Path binding = jarOf(Class.forName("org.slf4j.nop.NOPServiceProvider"));
        assertEquals("binding shared 1\n", answers(job("binding").jar(api)));
        assertEquals("binding own 1\n", answers(job("binding").jar(binding)));
        assertEquals("binding own 1\n", answers(job("binding").jar(api).jar(binding)));
    }

    @Test
    @Tag("system")
    void aWorkerRunsWhatWasSubmittedAndClosesItAfterwards() throws Exception {
        final Path side = Files.writeString(dir.resolve("side"), "side as submitted");
        try (Coordinator coordinator = Coordinator.inProcess();
             Worker worker = new Worker(coordinator, new Tasks(), new CpuPermits(2), 2)) {
            final JobClient client = new JobClient(coordinator);
            client.submit(7, job("load\nload\nload\nversion\nside").file(side.toString()).spec());
            ProbeJar.write(jar, "second", "none");
            Files.delete(side);
            worker.run();
            assertEquals(Ended.DONE, client.await(7, status -> {}).ended());
        }
        final List<String> answers = Files.readAllLines(dir.resolve("out/mr-out-0"));
        assertTrue(answers.containsAll(List.of("first 1", "side as submitted 1")), answers::toString);
        assertEquals(3, answers.size(), answers::toString);
        assertFalse(Files.exists(dir.resolve("out/.mr")));
        assumeTrue(Files.isDirectory(Path.of("/proc/self/fd")), "this system does not list open files");
        Poll.await("the worker closes the jar", () -> !isOpen(dir.resolve("out")));
    }

    private static boolean isOpen(Path folder) throws IOException {
        try (Stream<Path> open = Files.list(Path.of("/proc/self/fd"))) {
            return open.anyMatch(link -> {
                try {
                    return Files.readSymbolicLink(link).startsWith(folder);
                } catch (final IOException closed) {
                    return false;
                }
            });
        }
    }

    @Test
    void heldCopiesAreRemoved() throws Exception {
        final List<String> copies;
        try (HeldJars held = HeldJars.of(List.of(jar.toString()))) {
            copies = held.paths();
            assertEquals(-1, Files.mismatch(jar, Path.of(copies.getFirst())));
        }
        assertFalse(Files.exists(Path.of(copies.getFirst()).getParent().getParent()));
        assertTrue(HeldJars.loaderOf(copies).isEmpty());
    }

    @Test
    void whatCannotBeCopiedIsNamedAndLeavesNothing() throws Exception {
        final Path half = Files.writeString(dir.resolve("half.jar"), "PK");
        for (final Map.Entry<String, Job> wrong : Map.of(half + " is not a whole jar", job("load").jar(half),
            "no side file at " + dir + "/none", job("load").file(dir + "/none"),
            "holds the job's own folder", job("load").file(dir.toString())).entrySet()) {
            final String message =
                assertThrows(InvalidJobException.class, () -> MapReduce.run(wrong.getValue())).getMessage();
            assertTrue(message.contains(wrong.getKey()), message);
        }
        assertEquals(List.of(), Texts.allFiles(dir.resolve("out")));
    }

    @Test
    @Tag("system")
    void aManifestsFolderThatHoldsTheJarIsLeftOut() throws Exception {
        Files.createSymbolicLink(dir.resolve("dangling"), dir.resolve("none"));
        Files.createDirectory(dir.resolve("conf"));
        Files.writeString(dir.resolve("log.properties"), "no jar");
        ProbeJar.write(jar, "first", ". ../ conf/ log.properties dangling");
        assertEquals(List.of(jar, dir.resolve("conf")), ClassPath.toCopy(List.of(jar.toString())));
        assertEquals("first 1\n", answers(job("version")));
    }

    @Test
    void whoeverCanEnterTheFolderCanReadTheCopies() throws Exception {
        assumeTrue(dir.getFileSystem().supportedFileAttributeViews().contains("posix"), "files have no modes");
        Files.setPosixFilePermissions(jar, PosixFilePermissions.fromString("rw-------"));
        final Copies copies = new Copies(Files.createDirectory(dir.resolve("copies")), false);
        for (final String copy : List.of(copies.jars(List.of(jar.toString())).getFirst(),
            copies.sideFile("side", jar.toString()))) {
            assertEquals("rwxr-xr-x", PosixFilePermissions.toString(Files.getPosixFilePermissions(Path.of(copy))));
        }
    }
}
