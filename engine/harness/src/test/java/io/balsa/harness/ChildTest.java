package io.balsa.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@OwnThread
@Tag("system")
class ChildTest {
    private static final int KILLED = 128 + 9;
    private static final int TERMINATED = 128 + 15;

    @Test
    void itAnswersUntilItsInputEnds() throws Exception {
        try (Child cat = Launch.of("cat").start()) {
            cat.send("caf\u00e9");
            assertEquals("caf\u00e9", cat.output().readLine());
            assertFalse(cat.endsWithin(Duration.ofMillis(1)));
            cat.endInput();
            assertEquals(0, cat.awaitExit());
        }
    }

    @Test
    void whatAKilledProcessWroteCanBeRead() throws Exception {
        try (Child child = Launch.of("sh", "-c", "echo last; echo written >&2; exec cat").errorsApart().start()) {
            assertEquals("written", child.errors().readLine());
            child.kill();
            assertEquals(KILLED, child.status());
            assertEquals("last", child.output().readLine());
        }
    }

    @Test
    void signalsArriveAndAnUnknownOneFails() throws Exception {
        try (Child first = Launch.of("cat").start(); Child second = Launch.of("cat").start()) {
            assertThrows(IOException.class, () -> first.signal("NONE"));
            first.signal("KILL");
            second.terminate();
            assertEquals(KILLED, first.awaitExit());
            assertEquals(TERMINATED, second.awaitExit());
        }
    }

    @Test
    void aStopKillsOnlyWhatIgnoresSigterm() throws Exception {
        try (Child willing = Launch.of("cat").start();
             Child deaf = Launch.of("sh", "-c", "trap '' TERM; echo deaf; exec cat").start()) {
            assertEquals(TERMINATED, willing.stop(Poll.PATIENCE));
            assertEquals("deaf", deaf.output().readLine());
            assertEquals(KILLED, deaf.stop(Duration.ofMillis(10)));
        }
    }

    @Test
    void closingKillsTheDescendants(@TempDir Path dir) throws Exception {
        Launch.of("mkfifo", "pipe").in(dir).run().expect(0);
        try (Child reader = Launch.of("cat", "pipe").in(dir).start()) {
            final Child parent = Launch.of("sh", "-c", "(echo open; exec sleep 600) >pipe & wait").in(dir).start();
            try (parent) {
                assertEquals("open", reader.output().readLine());
            }
            assertNull(reader.output().readLine(), "the pipe ends with its only writer");
        }
    }

    @Test
    void aRestartContinuesTheLogAndATimeoutShowsIt(@TempDir Path dir) throws Exception {
        final Children children = new Children(dir);
        final Poll poll = new Poll(Duration.ofMillis(5), children::logs);
        try (children) {
            children.start("a", Launch.of("echo", "first")).awaitExit();
            children.start("a", Launch.of("sh", "-c", "echo second >&2; exec cat"));
            poll.until(() -> children.log("a").endsWith("second\n"), Poll.PATIENCE, "no second line");
        }
        assertEquals(KILLED, children.get("a").status());
        assertEquals("no leader within 1 ms:\n--- a\nfirst\nsecond\n", assertThrows(AssertionError.class,
            () -> poll.until(() -> false, Duration.ofMillis(1), "no leader")).getMessage());
    }
}
