package io.balsa.benchmarks.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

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
    void theUpgradeBeginsAtTheLastFormerVersionUnlessAnotherIsNamed() {
        assertEquals(new FormerVersion("d2ab1c2f", 9), parse("--seed 1").former);
        assertEquals(new FormerVersion("c795d7e9", 9), parse("--upgrade-from c795d7e9").former);
        assertEquals(new FormerVersion("fcb8a450", 5), parse("--upgrade-from fcb8a450").former);
        assertEquals(new FormerVersion("98f7ee6", 2), parse("--upgrade-from 98f7ee6").former);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--minutes 0", "--minutes NaN", "--minutes 1e9", "--seed x", "--faults fire", "--plant x",
        "--steady --faults kill", "--upgrade-from main", "--shards 0", "--shards 51", "--wrong", "--throttle 0",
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
