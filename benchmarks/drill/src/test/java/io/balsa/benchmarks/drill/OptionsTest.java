package io.balsa.benchmarks.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.balsa.harness.LastRelease;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the command line, and what its seed decides. */
final class OptionsTest {
    @Test
    void faultsAreNamedAsTheyArePrinted() {
        final Options options = parse("--minutes 0.5 --faults kill-all,full-disk --plant stale");
        assertEquals(Set.of(Fault.KILL_ALL, Fault.FULL_DISK), options.wanted());
        assertEquals(TimeUnit.SECONDS.toNanos(30), options.lengthNs());
        assertEquals(Bug.STALE, options.bug);
        assertEquals(Set.of(), parse("--steady").wanted());
    }

    @Test
    void theUpgradeBeginsAtTheLastRelease() throws IOException {
        assertEquals(LastRelease.commit(), FormerVersion.LAST_RELEASE.commit());
    }

    @ParameterizedTest
    @ValueSource(strings = {"--minutes 0", "--minutes NaN", "--minutes 1e9", "--seed x", "--faults fire", "--plant x",
        "--steady --faults kill", "--shards 0", "--shards 51", "--wrong", "--throttle 0",
        "--throttle 100"})
    void aMistakeIsRefusedInOneLine(String arguments) {
        final String refusal = assertThrows(IllegalArgumentException.class, () -> parse(arguments)).getMessage();
        assertEquals(1, refusal.lines().count());
    }

    @Test
    void aSeedGivesOneScheduleWithEveryKindInEachDeck() {
        final List<Schedule.Step> steps = deck(7);
        assertEquals(steps, deck(7));
        assertNotEquals(steps, deck(8));
        assertEquals(List.of(Fault.values()), steps.stream().map(Schedule.Step::fault).sorted().toList());
    }

    private static List<Schedule.Step> deck(long seed) {
        final Schedule schedule = new Schedule(Set.of(Fault.values()), new Random(seed));
        return Stream.generate(schedule::next).limit(Fault.values().length).toList();
    }

    private static Options parse(String arguments) {
        return Options.parse(List.of(arguments.split(" ", -1)));
    }
}
