package io.balsa.mmap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

import io.balsa.mmap.internal.directory.VoteFile;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.mmap.internal.snapshot.SnapshotDirectory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No locale changes a name or a line, and names that earlier versions wrote under one are read. */
@Tag("system")
class LocaleTest {
    private static final int COUNT = 9;

    @TempDir
    private Path temp;
    private final Locale before = Locale.getDefault();

    @AfterEach
    void restore() {
        Locale.setDefault(before);
    }

    /** Egypt, Iran, Maharashtra, Myanmar: where numbers are written with other digits. */
    @ParameterizedTest
    @ValueSource(strings = {"ar-EG", "fa-IR", "mr-IN", "my-MM", "tr-TR"})
    void namesAndLinesAreWhatTheyAreAnywhere(String tag) throws IOException {
        final Path here = fill("here");
        final List<String> lines = linesOf(here);
        Locale.setDefault(Locale.forLanguageTag(tag));
        final Path there = fill("there");
        assertEquals(names(here), names(there));
        assertEquals(lines, linesOf(there));
    }

    private Path fill(String name) {
        final Path dir = Directories.formatted(temp.resolve(name).resolve("node"));
        Directories.use(dir, storage -> {
            Directories.appendDurably(storage.log(), 1, COUNT, 100);
            Snapshots.save(storage.snapshots(), COUNT - 1);
            Snapshots.save(storage.snapshots(), COUNT);
        });
        return dir;
    }

    private static List<String> names(Path dir) throws IOException {
        try (Stream<Path> files = Files.walk(dir)) {
            return files.map(file -> dir.relativize(file).toString()).sorted().toList();
        }
    }

    private static List<String> linesOf(Path dir) {
        final List<String> lines = new ArrayList<>(LogStats.read(dir).lines());
        LogDump.dump(dir, lines::add);
        lines.replaceAll(line -> line.replace(dir.toString(), "DIR").replaceAll("last written [^,]*", "last written"));
        return lines;
    }

    @ParameterizedTest
    @ValueSource(chars = {'\u0660', '\u06F0', '\u0966', '\u1040'})
    void namesWithOtherDigitsAreReadAndMadePlain(char zero) throws IOException {
        final Path dir = fill("former");
        final List<String> plain = names(SnapshotDirectory.of(dir));
        for (final Path run : SegmentFiles.runs(dir, RealDisk.REAL)) {
            write(run, zero, run.getFileName().toString().length());
        }
        for (final Path snapshot : Snapshots.files(dir)) {
            write(snapshot, zero, snapshot.getFileName().toString().lastIndexOf('-')); // the hash is hexadecimal
        }

        assertEquals(List.of(), LogVerify.verify(dir));
        assertEquals(COUNT, LogStats.read(dir).lastIndex());
        Directories.use(dir, storage -> {
            assertEquals(COUNT, Directories.terms(storage.log()).size());
            assertEquals(COUNT, storage.snapshots().newest().orElseThrow().index());
        });
        assertEquals(plain, names(SnapshotDirectory.of(dir)));
        assertTrue(names(dir).stream().allMatch(name -> name.chars().allMatch(c -> c < 128)), names(dir).toString());
    }

    private static void write(Path file, char zero, int end) throws IOException {
        final StringBuilder name = new StringBuilder(file.getFileName().toString());
        for (int i = 0; i < end; i++) {
            if (Character.isDigit(name.charAt(i))) {
                name.setCharAt(i, (char) (name.charAt(i) - '0' + zero));
            }
        }
        // A URI names the bytes, which a JVM without a locale cannot make from a string.
        final String encoded = URLEncoder.encode(name.toString(), StandardCharsets.UTF_8);
        Files.move(file, Path.of(URI.create(file.getParent().toUri() + encoded)));
    }

    @Test
    void aVoteFileOlderThanTheLogIsFoundOutUnderAnyDigits() throws IOException {
        final Path dir = fill("older");
        final byte[] vote = Files.readAllBytes(VoteFile.path(dir));
        Directories.use(dir, storage -> Directories.appendDurably(storage.log(), 2, 1, 100));
        Files.write(VoteFile.path(dir), vote);
        final Path run = SegmentFiles.runs(dir, RealDisk.REAL).getLast();
        write(run, '\u0660', run.getFileName().toString().length());
        final List<String> problems = LogVerify.verify(dir);
        assertEquals(1, problems.size(), problems.toString());
        assertTrue(problems.getFirst().contains("is older than the log"), problems.toString());
    }
}
