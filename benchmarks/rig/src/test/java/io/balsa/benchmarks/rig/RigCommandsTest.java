package io.balsa.benchmarks.rig;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;

import io.balsa.benchmarks.rig.peers.Contender;
import io.balsa.benchmarks.rig.plan.OptionParser;
import io.balsa.benchmarks.rig.plan.Plan;
import io.balsa.benchmarks.rig.scenarios.overload.OverloadPlan;
import io.balsa.benchmarks.rig.scenarios.overload.Way;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the rig's command line, and measures nothing. */
final class RigCommandsTest {
    private static List<String> words(String line) {
        return List.of(line.split(" ", -1));
    }

    @Test
    void theLastOfOptionsAndPresetsCounts() {
        assertEquals(List.of(8, 9), Plan.parse(words("--outstanding 7 --quick --outstanding 8,9")).outstanding());
        assertEquals(List.of(1, 64, 1024), Plan.parse(words("--outstanding 7 --quick")).outstanding());
        assertEquals(List.of(), Plan.parse(List.of("--full", "--rates", "")).rates());
        assertEquals(List.of(), Plan.parse(List.of("--layout", "hosts", "--systems", "")).systems());
    }

    @Test
    void optionsForTheJvmsArePassedOnAsTheyAre() {
        assertEquals(List.of("--enable-preview", "-Da=1,2"),
            Plan.parse(List.of("--jvm", "-Xmx2g", "--jvm", "--enable-preview  -Da=1,2 ")).jvmOptions());
        assertEquals(3L << 30, Plan.parse(List.of("--jvm", "-Xmx512m -Xmx3g")).heapBytes());
        assertEquals(List.of("@pom.xml"), Plan.parse(words("--jvm @pom.xml")).jvmOptions());
    }

    @Test
    void zgcRunsOnlyWhenNamed() {
        final Contender zgc = Plan.parse(words("--systems typedzgc")).systems().getFirst();
        assertEquals(List.of("-XX:+UseZGC"), zgc.jvmOptions());
        assertEquals(Contender.TYPED.family(), zgc.family());
        Plan.parse(List.of()).systems().forEach(system -> assertEquals(List.of(), system.jvmOptions()));
    }

    @Test
    void keysSelectTheTypedSystemsAndOneSize() {
        final Plan plan = Plan.parse(words("--quick --keys 1000000"));
        assertEquals(1_000_000, plan.keys());
        assertEquals(List.of(Contender.TYPED, Contender.JGROUPSTYPED), plan.systems());
        assertEquals(List.of(64), plan.sizes());
    }

    @Test
    void optionsReplaceTheDefaultsOfTheirBenchmark() {
        final OverloadPlan plan = new OverloadPlan();
        OptionParser.parse(plan, words("--ways query,query --timeout 0.5"));
        plan.check();
        assertEquals(List.of(Way.QUERY), plan.ways);
        assertEquals(Duration.ofMillis(500), plan.timeout());
        assertEquals(1_000_000, plan.callNs());
    }

    @Test
    void aLinkLeavesTheRemoteWaysWithKeys() {
        final OverloadPlan plan = new OverloadPlan();
        OptionParser.parse(plan, words("--link 2mbit"));
        plan.check();
        assertEquals(List.of(Way.STREAM, Way.QUERY), plan.ways);
        assertEquals(List.of(true), plan.keys());
    }

    @ParameterizedTest
    @CsvSource({"overload --ways door,--ways", "overload --keys,--keys", "overload --keys maybe,--keys",
        "overload --times 0,--times", "overload --times NaN,--times", "overload --rounds 1.5,--rounds",
        "overload --streams 8,--streams", "overload --clients 251,--clients",
        "overload --link wide,wide", "overload --link 2mbit --keys no,--keys", "overload --throttle 0,--throttle",
        "overload --throttle 30 --ways submit,--ways", "overload --size 7,--size",
        "reads,REPEATS", "reads often,REPEATS",
        "--quick lease,lease must be the first word", "--durability none,--durability", "--reads 1,--reads",
        "--layout hosts --tcp reno,--tcp", "--layout hosts --state 1,--state", "grow,grow",
        "--baseline=,--baseline needs", "groups --baseline=,--baseline needs", "queries 0,ROUNDS",
        "--disk-us 0,--disk-us", "--stalls leader,needs --disk-us", "--disk-us 9 --stall-ms 5,needs --stalls",
        "--apply-ms NaN,--apply-ms", "--apply-ms 1 --layout sockets,--layout", "--disk-us 9 --systems etcd,etcd",
        "--kill-timeouts long,--kill-timeouts", "--keys 0,--keys", "--keys 9 --systems ratis,ratis",
        "--records,--keys", "--keys 9 --records --map copied,--records", "--burst 0,--burst",
        "--burst 10,--rates",
        "--map small,--keys", "--keys 9 --map cow,state-map", "--snapshots -1,--snapshots",
        "--keys 9 --trim 1,--trim", "--keys 9 --layout sockets,--layout", "--keys 9 --layout hosts,--keys",
        "--disk-us 9 --kills 1,--kills", "--disk-us 9 --durability memory,forced", "--apply-ms 2 --rates 500,keep up",
        "--disk-us 9 --stalls all --rates 50,between two calls"})
    void aMistakeIsRefusedInOneLineThatNamesIt(String line, String named) {
        final String refusal =
            assertThrows(IllegalArgumentException.class, () -> RigCommands.parse(words(line))).getMessage();
        assertTrue(refusal.contains(named) && refusal.lines().count() == 1, refusal);
    }
}
