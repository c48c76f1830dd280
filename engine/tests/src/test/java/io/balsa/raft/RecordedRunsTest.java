package io.balsa.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

import io.balsa.raft.spi.Durability;
import io.balsa.raft.testkit.Seeds;
import io.balsa.raft.testkit.Simulation;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.Registers;
import io.balsa.raft.testkit.internal.SeeRaft;
import io.balsa.raft.testkit.internal.page.GoldenPlay;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Makes pages of seeds and plays; {@link RunPageTest} opens them. */
class RecordedRunsTest {
    static final Path PLAYS = Path.of("../src/test/resources/scenarios");

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @TempDir
    private Path dir;

    @Test
    @Tag("slow")
    void recordingChangesNoRun() {
        final Simulation<Long> plain = Registers.simulation().withGroupSizes(3);
        long seed = 1;
        for (final Simulation<Long> simulation : List.of(plain, plain.withNewcomers(2).withReadings(),
            plain.withDurability(Durability.MEMORY_QUORUM), Simulation.of(Alarms::new, Registers::command))) {
            assertEquals(Optional.of(simulation.run(seed)), simulation.record(seed).report());
            seed++;
        }
    }

    @Test
    void aFailureThatDoesNotRepeatSaysSoBesideItsPage() {
        final AtomicBoolean once = new AtomicBoolean(true);
        final Simulation<Boolean> fickle = Simulation.<Boolean>of(
            () -> (index, term, command, offset, length) -> once.getAndSet(false), Registers::command)
            .withGroupSizes(3);
        final String message = assertThrows(Violation.class, () -> Seeds.play(fickle, 1, 1, line -> {})).getMessage();
        assertTrue(message.contains("\npage: file:") && message.contains("this second run held"), message);
    }

    /** The reader compares its state with each "shows" of a play. */
    @Test
    void everyPlayBecomesAPage() throws IOException {
        try (Stream<Path> files = Files.list(PLAYS)) {
            for (final Path play : files.filter(file -> !file.endsWith("README.txt")).toList()) {
                assertEquals(0, run(play.toString(), dir.resolve("play.html").toString()),
                    () -> play + ": " + err.toString(UTF_8));
            }
        }
        assertTrue(out.toString(UTF_8).startsWith(dir.resolve("play.html").toUri() + "\n"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"s4 waits 1 | no server 's4'", "s1 dances | no command 'dances'",
        "s1 | a word is missing", "'  s1: leader in term 1, log [], durable 0, committed 0' | follower in term 0"})
    void aWrongLineOfAPlayIsNamed(String line, String reason) {
        final String message =
            assertThrows(IllegalArgumentException.class, () -> GoldenPlay.pageOf("", "group 3\n" + line)).getMessage();
        assertTrue(message.startsWith("line 2") && message.contains(reason), message);
    }

    @ParameterizedTest
    @CsvSource({"absent.txt, neither", "1 --nodes, 1 to 7", "1 --nodes 0, 1 to 7", "1 --fast, --fast",
        "a.txt b.txt, .html", "--readings, one play or seed", "pom.xml, group 3"})
    void aMistakeIsNamedInOneLine(String arguments, String named) {
        assertEquals(2, run(arguments.split(" ")));
        assertEquals(1, err.toString(UTF_8).lines().count());
        assertTrue(err.toString(UTF_8).contains(named), err.toString(UTF_8));
    }

    private int run(String... arguments) {
        return SeeRaft.run(List.of(arguments), new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8));
    }
}
