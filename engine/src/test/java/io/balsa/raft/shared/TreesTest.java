package io.balsa.raft.shared;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Deleting a tree follows no link. */
final class TreesTest {
    private static final int FILES = 500;

    @TempDir
    private Path dir;

    private static Path filled(Path folder) throws IOException {
        Files.createDirectories(folder);
        for (int i = 0; i < FILES; i++) {
            Files.createFile(folder.resolve("f" + i));
        }
        return folder;
    }

    private static void assertWhole(Path folder) {
        for (int i = 0; i < FILES; i++) {
            assertTrue(Files.exists(folder.resolve("f" + i)), "f" + i + " is gone");
        }
    }

    @Test
    void linksInATreeAreDeletedAndWhatTheyNameStays() throws IOException {
        final Path other = filled(dir.resolve("other"));
        final Path inner = filled(dir.resolve("tree/a/b"));
        Files.createSymbolicLink(inner.resolve("folder"), other);
        Files.createSymbolicLink(inner.resolve("file"), other.resolve("f0"));
        Files.createSymbolicLink(inner.resolve("nothing"), dir.resolve("missing"));
        Trees.delete(dir.resolve("tree"));
        assertFalse(Files.exists(dir.resolve("tree")));
        assertWhole(other);
    }

    @Test
    void soIsALinkInPlaceOfTheTree() throws IOException {
        final Path other = filled(dir.resolve("other"));
        final Path link = Files.createSymbolicLink(dir.resolve("tree"), other);
        Trees.delete(link);
        assertFalse(Files.exists(link, NOFOLLOW_LINKS));
        Trees.delete(link);
        assertWhole(other);
    }

    @Test
    void aTreeThatIsTooDeepFailsWithoutExhaustingTheStack() throws IOException {
        assumeOpenFolders();
        Files.createDirectories(dir.resolve("tree" + "/d".repeat(300)));
        final Path beside = filled(dir.resolve("tree/beside"));
        final IOException refusal = assertThrows(IOException.class, () -> Trees.delete(dir.resolve("tree")));
        assertTrue(refusal.toString().endsWith("it lies more than 256 folders deep"), refusal::toString);
        assertFalse(Files.exists(beside));
    }

    @Test
    void oneEntryIsDeletedOnlyInAFolderThatIsNoLink() throws IOException {
        final Path kept = filled(dir.resolve("folder/kept"));
        final Path tree = filled(dir.resolve("folder/tree"));
        final Path link = Files.createSymbolicLink(dir.resolve("link"), dir.resolve("folder"));
        assertThrows(IOException.class, () -> Trees.deleteIn(link, "tree"));
        assertWhole(tree);
        Trees.deleteIn(dir.resolve("folder"), "tree");
        assertFalse(Files.exists(tree));
        assertWhole(kept);
    }

    /** Rights do not stop root, but the attribute "immutable" does. */
    @Test
    @Tag("system")
    void aFailureNamesTheWholePath() throws Exception {
        final Path inner = Files.createDirectories(dir.resolve("tree/inner"));
        final Path file = Files.createFile(inner.resolve("file"));
        Files.setPosixFilePermissions(inner, PosixFilePermissions.fromString("r-x------"));
        try {
            assumeTrue(!Files.isWritable(inner) || chattr("+i", file));
            assertEquals(file.toString(),
                assertThrows(FileSystemException.class, () -> Trees.delete(dir.resolve("tree"))).getFile());
        } finally {
            chattr("-i", file);
            Files.setPosixFilePermissions(inner, PosixFilePermissions.fromString("rwx------"));
        }
    }

    private static boolean chattr(String change, Path file) throws Exception {
        return new ProcessBuilder("sh", "-c", "chattr \"$@\"", "sh", change, file.toString()).start().waitFor() == 0;
    }

    private void assumeOpenFolders() throws IOException {
        try (DirectoryStream<Path> any = Files.newDirectoryStream(dir)) {
            assumeTrue(any instanceof SecureDirectoryStream);
        }
    }

    @Test
    void aFileSystemWithoutOpenFoldersIsWalkedByNames() throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(dir.resolve("a.zip"), Map.of("create", "true"))) {
            filled(zip.getPath("/tree/inner"));
            Trees.delete(zip.getPath("/tree"));
            assertFalse(Files.exists(zip.getPath("/tree")));
        }
    }

    /** The folder is replaced as soon as its first file is gone. */
    @ParameterizedTest
    @ValueSource(strings = {"tree", "tree/inner"})
    @Tag("system")
    void aLinkThatReplacesAFolderMeanwhileIsNotFollowed(String replaced) throws Exception {
        assumeOpenFolders();
        final Path other = filled(dir.resolve("other"));
        int replacements = 0;
        for (int round = 0; replacements < 3; round++) {
            final Path base = dir.resolve("round" + round);
            final Path folder = filled(base.resolve(replaced));
            final Path first;
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
                first = entries.iterator().next();
            }
            final CompletableFuture<Void> deletion =
                CompletableFuture.runAsync(() -> Trees.deleteQuietly(base.resolve("tree")));
            while (Files.exists(first) && !deletion.isDone()) {
                Thread.onSpinWait();
            }
            try {
                Files.move(folder, base.resolve("away"));
                Files.createSymbolicLink(folder, other);
                replacements++;
            } catch (IOException tooLate) {
                // the deletion has won this round
            }
            deletion.join();
            assertWhole(other);
        }
    }
}
