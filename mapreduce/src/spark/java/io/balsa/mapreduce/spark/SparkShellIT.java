package io.balsa.mapreduce.spark;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

import io.balsa.harness.Exit;
import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;
import io.balsa.mapreduce.Texts;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code mr run --engine spark} from the shell, with the jar that is shipped and Spark's own beside it. */
@Timeout(180)
final class SparkShellIT {
    @TempDir
    private Path directory;
    private Path launcher = Path.of("bin/mr");

    @BeforeEach
    void writeTexts() throws Exception {
        Texts.write(directory.resolve("texts"), 7, 4, 5_000);
    }

    private Exit mr(Map<String, String> environment, String out, String... more) throws Exception {
        return Launch.of(launcher.toAbsolutePath(), "run").with(List.of(more))
            .with("--input", directory + "/texts/*", "--out", directory.resolve(out)).variable("MR_JAVA", Jvm.JAVA)
            .variables(environment).errorsApart().run();
    }

    @Test
    void theSameClassLeavesTheSameNamesAndBytes() throws Exception {
        final Exit here = mr(Map.of(), "local", "indexer");
        assertEquals(0, here.status(), here.errors());
        final Exit there = mr(Map.of(), "spark-out", "indexer", "--engine", "spark", "--master", "local[2]",
            "--conf", "spark.local.dir=" + directory.resolve("spark"));
        assertEquals(0, there.status(), there.errors());
        assertTrue(there.errors().contains("is done on spark"), there.errors());
        assertEquals(1, there.errors().lines().count(), there.errors());
        assertEquals(Texts.contents(directory.resolve("local")), Texts.contents(directory.resolve("spark-out")));
    }

    @Test
    void aLinkedFolderIsReadOnceAndOneLineNamesTheLink() throws Exception {
        final Path link = Files.createSymbolicLink(directory.resolve("latest"), Path.of("texts"));
        mr(Map.of(), "local", "wc").expect(0);
        final String said = mr(Map.of(), "spark-out", "wc", "--engine", "spark", "--master", "local[2]", "--input",
            link.toString()).expect(0).errors();
        assertEquals(1, said.lines().filter(line -> line.contains("symbolic link " + link)).count(), said);
        assertEquals(Texts.contents(directory.resolve("local")), Texts.contents(directory.resolve("spark-out")));
    }

    @Test
    void theJarHoldsNothingOfSparksNetty() throws Exception {
        try (Stream<Path> built = Files.list(Path.of("target"));
            ZipFile jar = new ZipFile(
                built.filter(file -> file.toString().endsWith("-all.jar")).findAny().orElseThrow().toFile())) {
            assertEquals(List.of(), jar.stream().filter(entry -> entry.getName().contains("netty")).toList());
        }
    }

    @Test
    void withoutSparkOneLineSaysWhatToDo() throws Exception {
        final Exit said = mr(Map.of("SPARK_HOME", directory.toString()), "out", "wc", "--engine", "spark");
        assertEquals(4, said.status(), said.errors());
        assertEquals(1, said.errors().lines().count(), said.errors());
        assertTrue(said.errors().contains("SPARK_HOME"), said.errors());
        assertFalse(Files.exists(directory.resolve("out")));
    }

    @Test
    void aProgramOutsideACheckoutAdvisesNoBuild() throws Exception {
        final Path lib = Files.createDirectories(directory.resolve("archive/lib"));
        final Path mr = Files.copy(Path.of("bin/mr"), Files.createDirectory(lib.resolveSibling("bin")).resolve("mr"));
        try (Stream<Path> built = Files.list(Path.of("target"))) {
            final Path jar = built.filter(file -> file.toString().endsWith("-all.jar")).findAny().orElseThrow();
            Files.createSymbolicLink(lib.resolve(jar.getFileName()), jar.toAbsolutePath());
            final String version = jar.getFileName().toString().replaceAll("^mapreduce-|-all\\.jar$", "");
            Files.writeString(lib.resolve("version"), version + "\n");
        }
        for (final Path shared : Texts.allFiles(Path.of("../engine/node/bin"))) {
            Files.copy(shared, lib.resolve(shared.getFileName()));
        }
        launcher = mr;
        final Exit said = mr(Map.of("SPARK_HOME", ""), "out", "wc", "--engine", "spark");
        assertEquals(4, said.status(), said.errors());
        assertTrue(
            said.errors().endsWith("set SPARK_HOME to Spark 4.2 or newer, whose jars are in its folder jars\n"),
            said.errors());
    }

    @Test
    void whatSparkDoesNotKeepIsRefusedByName() throws Exception {
        for (final List<String> option : List.of(List.of("--skip", "1"), List.of("--backups"),
                List.of("--task-timeout", "1m"), List.of("--memory", "256m"))) {
            final List<String> command = new ArrayList<>(List.of("wc", "--engine", "spark"));
            command.addAll(option);
            final Exit said = mr(Map.of(), "out", command.toArray(String[]::new));
            assertEquals(2, said.status(), said.errors());
            assertEquals(1, said.errors().lines().count(), said.errors());
            final String name = option.get(0).substring(2).replace("task-timeout", "taskTimeout");
            assertTrue(said.errors().contains(name), said.errors());
        }
    }
}
