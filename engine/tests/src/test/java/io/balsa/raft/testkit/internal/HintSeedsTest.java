package io.balsa.raft.testkit.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

import io.balsa.raft.spi.Durability;
import io.balsa.raft.testkit.SimLab;
import io.balsa.raft.testkit.Simulation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Gives whole nodes crash hints, by script and by {@link SimHints}. {@code -Dseed=N} plays one seed and tells its last
 * events. {@code -Dseeds=N} plays that many, from {@code -Dseeds.first=N} on.
 *
 * <p>In the million seeds from 40,000,000 on, single members and hosts get true, late and false hints.
 * {@code AllServicesSeedsTest} and {@link HostSeedsTest} take the same seeds. This test plays brief runs with leases,
 * priorities, changing members and memory quorums:
 *
 * <pre>
 * mvn -pl engine/tests -am verify -Dtest=HintSeedsTest -Dseeds=10000 -Dseeds.first=40100000
 * </pre>
 */
class HintSeedsTest {
    private static final int USUAL_SEEDS = 24;
    private static final long TIMEOUT_MS = 300;

    private static Simulation<Long> simulationOf(long seed) {
        final Simulation<Long> plain = Registers.simulation().withReadings().withGroupSizes(3, 3, 3, 4, 5)
            .withNewcomers(seed % 3 == 0 ? 2 : 0)
            .withDurability(seed % 5 == 0 ? Durability.MEMORY_QUORUM : Durability.FORCED)
            .withReplay(one -> "mvn -q -pl engine/tests -am verify -Dtest=HintSeedsTest -Dseed=" + one);
        return seed % 2 == 0 ? plain.with(Simulation.Feature.LEASES) : plain;
    }

    /** Plays a seed, and returns how many campaigns began on a hint. */
    private static long play(SimCluster<Long> cluster) {
        cluster.run();
        return cluster.world().hintedCampaigns();
    }

    @Test
    void everySeedKeepsEveryPromise() throws InterruptedException {
        final Long only = Long.getLong("seed");
        if (only != null) {
            final SimCluster<Long> cluster = SimCluster.brief(simulationOf(only), only, true);
            try {
                play(cluster);
            } finally {
                System.out.println(cluster.transcript());
            }
            return;
        }
        final int count = Integer.getInteger("seeds", USUAL_SEEDS);
        final long campaigns = ParallelSeeds.play(Long.getLong("seeds.first", SimHints.FIRST_SEED), count,
            seed -> play(SimCluster.brief(simulationOf(seed), seed, false))).stream().mapToLong(Long::longValue).sum();
        System.out.println(count + " played, " + campaigns + " campaigns on a hint");
        assertTrue(campaigns >= count / USUAL_SEEDS, "hints are hardly exercised");
    }

    @Test
    @Tag("slow")
    void theSettingTurnsHintsOff() {
        final long seed = IntStream.range(0, USUAL_SEEDS).mapToLong(i -> SimHints.FIRST_SEED + i)
            .filter(one -> playWith(true, one) > 0).findFirst().orElseThrow();
        assertEquals(0, playWith(false, seed));
    }

    private static long playWith(boolean hints, long seed) {
        return play(new SimCluster<>(Registers.simulation().withGroupSizes(3), seed,
            config -> config.toBuilder().preVote(true).crashHints(hints).build()));
    }

    @Test
    @Tag("slow")
    void hostsShareTheirHints() throws InterruptedException {
        final List<HostRun> runs = ParallelSeeds.play(SimHints.FIRST_SEED, 4, seed -> new HostRun(seed, false).play());
        assertTrue(runs.stream().flatMap(run -> run.groups.stream())
            .anyMatch(group -> group.cluster.world().hintedCampaigns() > 0));
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5, 7})
    void aCrashCostsOneTermAndNoTimeout(int servers) {
        for (int seed = 1; seed <= 3; seed++) {
            try (SimLab<Long> lab = settled(servers, seed)) {
                final int crashed = leaderOf(lab);
                final long term = lab.status(crashed).orElseThrow().term();
                lab.crash(crashed);
                for (int server = 0; server < servers; server++) {
                    lab.insides().world().network().hint(server, crashed, true);
                    lab.sleep(lab.random().nextInt(4));
                }
                lab.sleep(TIMEOUT_MS / 10);
                assertEquals(term + 1, lab.status(leaderOf(lab)).orElseThrow().term(), "seed " + seed);
            }
        }
    }

    @Test
    void aSecondDeadVoterCostsNoTimeout() {
        try (SimLab<Long> lab = settled(5, 1)) {
            final int leader = leaderOf(lab);
            for (final int crashed : new int[] {(leader + 1) % 5, leader}) {
                lab.crash(crashed);
                IntStream.range(0, 5).forEach(server -> lab.insides().world().network().hint(server, crashed, true));
            }
            lab.sleep(TIMEOUT_MS / 10);
            assertNotEquals(leader, leaderOf(lab));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void falseHintsAtAMinorityDeposeNobody(int servers) {
        try (SimLab<Long> lab = settled(servers, 1)) {
            final int leader = leaderOf(lab);
            final long term = lab.status(leader).orElseThrow().term();
            for (int round = 0; round < 40; round++) {
                for (int misled = 1; misled <= servers / 2; misled++) {
                    for (int peer = 0; peer < servers; peer++) {
                        final boolean isDown = round % 2 == 0 && (peer == leader || lab.random().nextBoolean());
                        lab.insides().world().network().hint((leader + misled) % servers, peer, isDown);
                    }
                }
                lab.sleep(lab.random().nextInt(1, 60));
                for (int server = 0; server < servers; server++) {
                    assertEquals(leader, lab.status(server).orElseThrow().leaderId());
                    assertEquals(term, lab.status(server).orElseThrow().term());
                }
            }
        }
    }

    @Test
    void lastingFalseHintsAtAllCostOneElectionEach() {
        try (SimLab<Long> lab = settled(3, 1)) {
            final int elections = lab.insides().world().elections();
            for (int round = 0; round < 10; round++) {
                final int leader = leaderOf(lab);
                IntStream.range(0, 3).forEach(server -> lab.insides().world().network().hint(server, leader, true));
                lab.sleep(TIMEOUT_MS);
            }
            assertTrue(lab.insides().world().elections() <= elections + 3);
        }
    }

    private static SimLab<Long> settled(int servers, long seed) {
        final SimLab<Long> lab = new SimLab<>(SimLab.Options.of(servers).toBuilder().plainRaft(false).noOpPerTerm(true)
            .electionTimeout(Duration.ofMillis(TIMEOUT_MS)).build(), seed, server -> new Registers(), false);
        lab.sleep(5 * TIMEOUT_MS);
        return lab;
    }

    private static int leaderOf(SimLab<Long> lab) {
        return lab.insides().world().nodes().stream().filter(SimNode::leads).findFirst()
            .orElseThrow(() -> new AssertionError("nobody leads")).id();
    }
}
