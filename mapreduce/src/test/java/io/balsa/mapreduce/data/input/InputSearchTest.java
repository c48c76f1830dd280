package io.balsa.mapreduce.data.input;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import io.balsa.mapreduce.InvalidJobException;
import io.balsa.mapreduce.Job;
import io.balsa.mapreduce.data.input.InputFiles.Status;
import io.balsa.mapreduce.samples.WordCount;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which files an input stands for. */
final class InputSearchTest {
    @TempDir
    private Path dir;

    private void write(String... names) throws IOException {
        for (final String name : names) {
            Files.createDirectories(dir.resolve(name).getParent());
            Files.writeString(dir.resolve(name), "x\n");
        }
    }

    private Job job(String input, String out) {
        return new WordCount().define(Map.of()).input(dir + "/" + input).output(dir.resolve(out));
    }

    private String found(Job job) {
        return Splits.of(job.spec(), dir, InputFiles.LOCAL).stream()
            .map(split -> dir.relativize(Path.of(split.file())).toString()).collect(Collectors.joining(" "));
    }

    private void assertRefused(String why, Job job) {
        final String message = assertThrows(InvalidJobException.class, () -> found(job)).getMessage();
        assertTrue(message.contains(why), message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        l/**/*.log     | l/2026/12/c.log l/2026/b.log l/a.log
        l/**.log       | l/2026/12/c.log l/2026/b.log l/a.log
        **/12/*        | l/2026/12/c.log l/2026/12/d.txt
        l/*            | l/2026/12/c.log l/2026/12/d.txt l/2026/b.log l/a.log
        l/**           | l/2026/12/c.log l/2026/12/d.txt l/2026/b.log l/a.log
        l/20*          | l/2026/12/c.log l/2026/12/d.txt l/2026/b.log
        l/20*/12/?.txt | l/2026/12/d.txt
        l/*.log        | l/a.log
        l/_*           | l/_temporary/e.log
        l/*/*.log      | l/2026/b.log
        l/{_t*,x}/*    | l/_temporary/e.log
        l/.g*/*        | l/.git/f.log
        """)
    void globsReadTheFoldersThatTheyMatch(String glob, String expected) throws IOException {
        write("l/a.log", "l/2026/b.log", "l/2026/12/c.log", "l/2026/12/d.txt", "l/_temporary/e.log", "l/.git/f.log",
            "l/_SUCCESS", "l/2026/_SUCCESS");
        assertEquals(expected, found(job(glob, "out")));
    }

    @ParameterizedTest
    @CsvSource({"d,d/out,d", "d,d,d", "d/*/*,d/out,d", "d/**,d,d", "d/*,d,d", "link,d/out,link", "d,link/out,d",
        "link/*,d,link"})
    void aSecondRunLeavesOutWhatTheFirstOneWrote(String input, String out, String through) throws IOException {
        write("d/day/a.txt");
        Files.createSymbolicLink(dir.resolve("link"), dir.resolve("d"));
        write(out + "/mr-out-0", out + "/big-out-0", out + "/_SUCCESS");
        Files.writeString(dir.resolve(out + "/.mr-named-outputs"), "big-out-0\n");
        Files.createSymbolicLink(dir.resolve("d/day/latest"), dir.resolve(out + "/mr-out-0"));
        assertEquals(through + "/day/a.txt", found(job(input, out)));
    }

    @Test
    void inputThatLiesInTheOutputOrWorkFolderIsRead() throws IOException {
        write("d/check-out-1", "d/job-0123456789abcdef/map-0.1", "d/scratch/other");
        assertEquals("d/check-out-1 d/scratch/other", found(job("d", "d").work(dir.resolve("d"))));
        assertEquals("d/check-out-1 d/scratch/other", found(job("d/[cs]*", "out").work(dir.resolve("d/scratch"))));
    }

    @Test
    void aLinkOrAGlobThatLeadsIntoTheOutputOrWorkFolderLosesNoFile() throws IOException {
        write("in/a.log", "scratch/raw/b.log", "data/2023/x.log", "data/2024/x.log", "data/2024/mr-out-0");
        Files.createSymbolicLink(dir.resolve("in/b.log"), dir.resolve("scratch/raw/b.log"));
        assertEquals("in/a.log in/b.log", found(job("in", "out").work(dir.resolve("scratch"))));
        assertEquals("data/2023/x.log data/2024/x.log", found(job("data/*/x.log", "data/2024")));
        assertEquals("data/2023/x.log data/2024/x.log", found(job("data", "data/2024")));
    }

    @Test
    void anInputThatIsOnlyTheJobsOwnOutputIsRefused() throws IOException {
        write("a.txt", "out/mr-out-0", "out/_SUCCESS");
        assertRefused("own output", job("out", "out"));
        assertRefused("own output", job("a.txt", "out").input(dir + "/out/mr-out-0"));
    }

    @Test
    void theMarkerOfAnOutputIsNeverInput() throws IOException {
        write("first/mr-out-0", "first/_SUCCESS");
        assertEquals("first/mr-out-0", found(job("first/_SUCCESS", "out").input(dir + "/first/*")));
        assertRefused("no input but _SUCCESS", job("first/_SUCCESS", "out"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        l                   | l/mon/a l/mon/b l/x   | l/first l/latest l/y
        l/*/a               | l/mon/a               | l/latest
        l/**/b              | l/mon/b               | l/latest
        l/latest/a l/mon/a  | l/mon/a               | l/latest
        l/mon/a l/latest    | l/latest/b l/mon/a    | l/latest
        l/**/x              | l/x                   | ''
        l/y l/x             | l/x                   | l/y
        via/*/a             | via/mon/a             | via/latest
        l/latest l/latest/a | l/latest/a l/latest/b | ''
        loop                | loop/a                | loop/self
        l/mon/a hard        | hard l/mon/a          | ''
        """)
    void aFileThatLinksRepeatIsReadOnceAndTheLinkIsNamed(String inputs, String read, String links) throws IOException {
        write("l/mon/a", "l/mon/b", "outside", "loop/a");
        for (final Map.Entry<String, String> link : Map.of("l/latest", "mon", "l/first", "mon/a", "l/x", "../outside",
            "l/y", "../outside", "via", "l", "loop/self", ".").entrySet()) {
            Files.createSymbolicLink(dir.resolve(link.getKey()), Path.of(link.getValue()));
        }
        Files.createLink(dir.resolve("hard"), dir.resolve("l/mon/a"));
        Job job = new WordCount().define(Map.of()).output(dir.resolve("out"));
        for (final String input : inputs.split(" ", -1)) {
            job = job.input(dir + "/" + input);
        }
        assertEquals(read, found(job));
        assertEquals(links, Splits.find(job.spec(), InputFiles.LOCAL).warnings().stream()
            .map(line -> line.replace("the symbolic link " + dir + "/", "").replaceFirst(" .*", ""))
            .collect(Collectors.joining(" ")));
    }

    @ParameterizedTest
    @CsvSource({"me,13", "me/*,13", "me/**/f,13", "me/**/**/f,26"})
    void foldersThatLinkToEachOtherAreListedOnceInEachWalk(String input, int listings) throws IOException {
        final List<String> names = List.of("a", "b", "c", "d", "e", "g", "h", "i", "j", "k", "l", "m");
        for (final String name : names) {
            write("me/" + name + "/f");
            for (final String other : names) {
                Files.createSymbolicLink(dir.resolve("me/" + name + "/" + other), Path.of("..", other));
            }
        }
        final Comparator<Status> byName = Comparator.comparing(Status::name);
        for (final Comparator<Status> order : List.of(byName, byName.reversed())) {
            final DistinctFiles found = Splits.find(job(input, "out").spec(), new Listings(order, listings));
            assertEquals(names.stream().map(name -> dir + "/me/" + name + "/f").toList(),
                found.all().stream().map(Status::name).sorted().toList());
            assertTrue(found.warnings().getLast().startsWith("144 symbolic links"), found.warnings()::toString);
        }
    }

    @Test
    void linksToNamesThatAreNoTextLoseNoFile() throws IOException {
        Files.createDirectory(dir.resolve("in"));
        for (final String hex : List.of("FE", "FF")) {
            final Path folder = Files.createDirectory(Path.of(URI.create(dir.toUri() + "%" + hex)));
            Files.writeString(folder.resolve("a"), "x\n");
            Files.createSymbolicLink(dir.resolve("in/" + hex), folder);
            Files.createSymbolicLink(dir.resolve("in/again" + hex), folder.resolve("a"));
        }
        assertEquals("in/FE/a in/FF/a", found(job("in", "out")));
    }

    @Test
    void manyLinksAreCounted() throws IOException {
        write("d/a");
        for (int i = 0; i < 30; i++) {
            Files.createSymbolicLink(dir.resolve("d/" + i), Path.of("a"));
        }
        final List<String> warnings = Splits.find(job("d", "out").spec(), InputFiles.LOCAL).warnings();
        assertEquals(11, warnings.size());
        assertTrue(warnings.getLast().startsWith("30 symbolic links"), warnings::toString);
    }

    @Test
    void aLoopOfLinksEndsAndALinkToNothingIsRefused() throws IOException {
        write("d/sub/a");
        Files.createSymbolicLink(dir.resolve("d/sub/up"), dir.resolve("d"));
        assertEquals("d/sub/a", found(job("d/**/a", "out")));
        Files.createSymbolicLink(dir.resolve("d/broken"), dir.resolve("nothing"));
        assertEquals("d/sub/a", found(job("d/**/a", "out")));
        assertRefused("d/broken cannot be read: it is a symbolic link to nothing", job("d", "out"));
    }

    @Test
    void aGlobMayBeLongerThanANameAndOneWithAMistakeIsRefused() throws IOException {
        write("d/a");
        assertRefused("has ** inside the name a**.log", job("d/a**.log", "out"));
        assertRefused("is no glob", job("d/[a", "out"));
        assertRefused("no file matches", job("d/a/b/*", "out"));
        assertEquals("d/a", found(job("d/{" + "other,".repeat(50) + "a}", "out")));
    }

    /** Lists local folders in a given order, and fails after a given number of listings. */
    private static final class Listings extends InputChangesTest.Local {
        private final Comparator<Status> order;
        private int left;

        Listings(Comparator<Status> order, int allowed) {
            this.order = order;
            left = allowed;
        }

        @Override
        public List<Status> list(String folder) throws IOException {
            left--;
            assertTrue(left >= 0, "one listing too many: " + folder);
            return LOCAL.list(folder).stream().sorted(order).toList();
        }
    }
}
