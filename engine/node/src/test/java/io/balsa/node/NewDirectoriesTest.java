package io.balsa.node;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.balsa.raft.spi.RaftException;
import io.balsa.raft.testkit.internal.MemoryDir;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Directories that come to be together, or not at all. */
class NewDirectoriesTest {
    @TempDir(factory = MemoryDir.class)
    private Path dir;

    private void fill(NewDirectories made, Path... places) throws IOException {
        for (final Path place : places) {
            Files.writeString(Files.createDirectory(made.unfinished(place).resolve("log")).resolve("file"), "x");
        }
    }

    private List<Path> found() throws IOException {
        try (Stream<Path> files = Files.list(dir)) {
            return files.sorted().toList();
        }
    }

    @Test
    void allAreThereWithWhatTheyWereFilledWithAndNothingElseIs() throws IOException {
        final Path empty = Files.createDirectory(dir.resolve("0"));
        final Path deep = dir.resolve("a/b/1");
        try (NewDirectories made = NewDirectories.begin(List.of(empty, deep))) {
            fill(made, empty, deep);
            assertFalse(Files.exists(deep), "not before all are whole");
            made.publish();
        }
        assertEquals("x", Files.readString(empty.resolve("log/file")));
        assertEquals("x", Files.readString(deep.resolve("log/file")));
        assertEquals(List.of(empty, dir.resolve("a")), found());
    }

    @Test
    void twoDotsBehindALinkLeadWhereTheMemberWillLook() throws IOException {
        final Path release = Files.createDirectories(dir.resolve("releases/1"));
        final Path target = Files.createSymbolicLink(dir.resolve("current"), release).resolve("../data");
        try (NewDirectories made = NewDirectories.begin(List.of(target))) {
            fill(made, target);
            made.publish();
        }
        assertEquals("x", Files.readString(dir.resolve("releases/data/log/file")));
    }

    @Test
    void whatIsNotPublishedIsGoneWithTheFoldersAroundIt() throws IOException {
        final Path stranger = Files.createDirectory(dir.resolve("1.restoring"));
        try (NewDirectories made = NewDirectories.begin(List.of(dir.resolve("0"), dir.resolve("a/b/1")))) {
            fill(made, dir.resolve("0"), dir.resolve("a/b/1"));
        }
        assertEquals(List.of(stranger), found());
    }

    @Test
    void whereOneCannotGetItsNameNoneHasOne() throws IOException {
        final Path first = dir.resolve("0");
        final Path second = dir.resolve("1");
        assertThrows(IOException.class, () -> {
            try (NewDirectories made = NewDirectories.begin(List.of(first, second))) {
                fill(made, first, second);
                Files.writeString(Files.createDirectory(second).resolve("somebody"), "else's");
                made.publish();
            }
        });
        assertEquals(List.of(second), found());
        assertEquals("else's", Files.readString(second.resolve("somebody")));
    }

    @Test
    void aFailureLeavesAVolumeLinkedAndEmpty(@TempDir Path home) throws IOException {
        final Path link = Files.createSymbolicLink(home.resolve("log"), dir);
        try (NewDirectories made = NewDirectories.begin(List.of(home))) {
            final Path hidden = dir.resolve(made.unfinished(home).resolve("log").toRealPath().getFileName());
            Files.createFile(made.unfinished(home).resolve("log/file"));
            Files.createFile(made.unfinished(home).resolve("vote"));
            Files.createDirectory(home.resolve("vote"));
            assertThrows(IOException.class, made::publish);
            assertEquals(List.of(hidden, dir.resolve("file")), found(), "the vote comes last");
        }
        assertEquals(List.of(), found());
        assertTrue(Files.isSymbolicLink(link));
    }

    @Test
    void aVolumeThatHoldsAnythingIsRefused(@TempDir Path home) throws IOException {
        Files.createFile(Files.createSymbolicLink(home.resolve("log"), dir).resolve("file"));
        assertThrows(RaftException.class, () -> NewDirectories.begin(List.of(home)).close());
    }

    /** Makes a directory {@code node} whose folders link to volumes beside it, unless their names are empty. */
    private Path machine(String log, String snapshots) throws IOException {
        final Path root = dir.resolve("machine");
        Files.createDirectories(root.resolve("node"));
        if (!log.isEmpty()) {
            Files.createDirectories(root.resolve(log).resolve("lost+found"));
            Files.createDirectories(root.resolve(snapshots));
            Files.createSymbolicLink(root.resolve("node/log"), Path.of("..", log));
            Files.createSymbolicLink(root.resolve("node/snapshots"), Path.of("..", snapshots));
        }
        return root;
    }

    private static void restore(Path root, String name, Runnable afterStep) throws IOException {
        try (NewDirectories made = NewDirectories.begin(List.of(root.resolve("node")), afterStep)) {
            for (final String part : List.of("log/run/" + name, "snapshots/" + name, "." + name, "lock", "vote")) {
                final Path file = made.unfinished(root.resolve("node")).resolve(part);
                Files.createDirectories(file.getParent());
                Files.writeString(file, name);
            }
            made.publish();
        }
    }

    /** Restores, and returns a copy of the computer from after each step. */
    private List<Path> crashesOf(Path root, String name) throws IOException {
        final List<Path> copies = new ArrayList<>();
        restore(root, name, () -> assertDoesNotThrow(() -> {
            copies.add(Files.createTempDirectory(dir, "crash").resolve("machine"));
            for (final String file : namesIn(root)) {
                Files.copy(root.resolve(file), copies.getLast().resolve(file), LinkOption.NOFOLLOW_LINKS,
                    StandardCopyOption.COPY_ATTRIBUTES);
            }
        }));
        return copies;
    }

    private static List<String> namesIn(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.map(file -> root.relativize(file).toString()).sorted().toList();
        }
    }

    private Path crashBeforeTheVote(Path root) throws IOException {
        return crashesOf(root, "first").stream().filter(copy -> !Files.exists(copy.resolve("node/vote"))).toList()
            .getLast();
    }

    @ParameterizedTest
    @CsvSource({"a,b", "a,a", "'',''"})
    void aRestoreAndItsRepetitionSurviveACrashAtEachStep(String log, String snapshots) throws IOException {
        final Path root = crashBeforeTheVote(machine(log, snapshots));
        final List<Path> crashes = crashesOf(root, "second");
        final List<String> whole = namesIn(dir.resolve("machine"));
        for (final Path crash : crashes) {
            if (Files.exists(crash.resolve("node/vote"))) {
                assertThrows(RaftException.class, () -> restore(crash, "third", () -> {}));
                assertTrue(namesIn(crash).containsAll(namesIn(root)), "a directory with a vote is whole, and stays");
            } else {
                restore(crash, "third", () -> {});
                assertEquals(whole.stream().map(name -> name.replace("first", "third")).sorted().toList(),
                    namesIn(crash));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"log/run/first", "log/run/other", "snapshots/other", "vote"})
    void nothingIsDeletedWhereAFileWasWrittenAfterTheCrash(String file) throws IOException {
        final Path crash = crashBeforeTheVote(machine("a", "b"));
        final Path written = Files.writeString(crash.resolve("node").resolve(file), "later");
        Files.setLastModifiedTime(written, FileTime.fromMillis(0));
        final List<String> before = namesIn(crash);
        assertThrows(RaftException.class, () -> restore(crash, "second", () -> {}));
        assertEquals(before, namesIn(crash));
    }

    @Test
    void aRunningRestoreIsNotTakenForAKilledOne() throws IOException {
        try (NewDirectories made = NewDirectories.begin(List.of(dir))) {
            fill(made, dir);
            assertThrows(RaftException.class, () -> NewDirectories.begin(List.of(dir)).close());
            made.publish();
        }
        assertEquals(List.of(dir.resolve("log")), found());
    }

    /** A folder that a start has locked, and no more, passes for empty elsewhere; a rename does not replace it. */
    @Test
    void whatHoldsAnythingIsRefusedBeforeAnythingIsMade() throws IOException {
        final Path used = Files.createDirectory(dir.resolve("1"));
        Files.createFile(used.resolve("lock"));
        final RaftException refused = assertThrows(RaftException.class,
            () -> NewDirectories.begin(List.of(dir.resolve("0"), used)).close());
        assertTrue(refused.getMessage().contains(used + " is not empty"), refused.getMessage());
        assertEquals(List.of(used), found());
    }
}
