package io.balsa.raft.testkit.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

import io.balsa.raft.Completion;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftAgent;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.core.Role;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Transport;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts founders late, and founds them again on empty disks, in virtual time. */
class WipedFoundersTest {
    private static final Duration TIMEOUT = Duration.ofMillis(100);
    private static final Duration HEARTBEAT = TIMEOUT.dividedBy(5);
    private static final long STEP_NS = 2_000_000;
    private static final int MAX_SIZE = 5;

    private final Schedule schedule = new Schedule();
    private final SimNetwork network = new SimNetwork(MAX_SIZE, new int[] {4096, 4096, 4096},
        new int[] {1 << 16, 1 << 16, 1 << 16}, schedule, new SplittableRandom(0), Faults.none().network(),
        SimNetwork.Observer.NONE);
    private final Map<Integer, SimDisk> disks = new HashMap<>();
    private final Map<Integer, Registers> machines = new HashMap<>();
    private final Map<Integer, RaftAgent<Long>> members = new TreeMap<>();
    private final Map<Integer, String> failures = new HashMap<>();
    private SplittableRandom random = new SplittableRandom(1);
    private List<Integer> ids = List.of(0, 1, 2);
    private boolean isHosted;
    private boolean writesNoOps = true;
    /** The snapshot of the first state shows a killed member that its membership is committed. */
    private boolean hasSnapshots = true;

    @ParameterizedTest(name = "{0} founders, hosted: {1}, the survivors were killed: {2}")
    @CsvSource({"3, false, false", "3, false, true", "3, true, false", "3, true, true", "5, false, true"})
    void aWipedMajorityWaitsForTheSurvivorsAndThenNamesTheRescue(int size, boolean hosted, boolean killed) {
        ids = IntStream.range(0, size).boxed().toList();
        isHosted = hosted;
        hasSnapshots = !killed;
        final List<Integer> survivors = ids.subList(0, size / 2);
        final List<Integer> wiped = ids.subList(size / 2, size);
        foundAndCommit();
        final RaftStatus before = status(0);
        ids.forEach(id -> end(id, killed));
        wiped.forEach(this::found);
        assertNobodyCampaigns(wiped);
        wiped.forEach(id -> assertSays("waits for all its founders, and lacks " + (hosted ? "host 0" : "node 0"),
            trouble(id)));

        survivors.forEach(this::start);
        assertNobodyCampaigns(wiped);
        for (final int id : wiped) {
            assertSays(killed ? "rescue the data" : "is then rebuilt", killed ? trouble(id) : failures.get(id));
            assertFalse(killed && trouble(id).contains("bootstrap"));
        }
        if (killed) {
            assertSays("rescue this directory's data", trouble(0));
            wiped.forEach(this::rebuild);
        } else {
            wiped.forEach(this::start);
        }
        pass(10);
        assertSays("no leader can be elected", trouble(0));
        assertEquals(before.lastIndex(), status(0).lastIndex());
        assertEquals(before.members(), status(0).members());
    }

    @Test
    void killedSurvivorsThatAreAMajorityRefillAWipedFounder() {
        hasSnapshots = false;
        final long hash = foundAndCommit();
        ids.forEach(id -> end(id, true));
        found(2);
        start(0);
        start(1);
        await(() -> machines.get(2).stateHash() == hash && status(0).members().membership().find(2).orElseThrow()
            .store() == disks.get(2).storeId());
        assertEquals("", trouble(2));
    }

    @Test
    void aWipedFounderNamesTheMissingFounderBesideTheSurvivor() {
        writesNoOps = false;
        foundAndCommit();
        ids.forEach(id -> end(id, true));
        found(2);
        start(0);
        pass(5);
        assertSays("log is at node 0", trouble(2));
        assertSays("also lacks node 1", trouble(2));
    }

    /** Such a group stays at level 1, so its handshakes never show a membership. */
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3})
    void theSurvivorOfAGroupWithoutAMembershipLeadsTheWipedFounders(int seed) {
        random = new SplittableRandom(seed);
        writesNoOps = false;
        foundAndCommit();
        final Registers expected = machines.get(0);
        ids.forEach(id -> end(id, true));
        found(1);
        found(2);
        assertNobodyCampaigns(List.of(1, 2));
        start(0);
        commit();
        expected.apply(0, 0, command(), 0, Long.BYTES);
        await(() -> machines.values().stream().allMatch(machine -> machine.stateHash() == expected.stateHash()));
    }

    @ParameterizedTest(name = "it holds the entry of an election: {0}")
    @ValueSource(booleans = {false, true})
    void aWipedFounderElectsNoFounderThatHeardTheOthersLongAgo(boolean hasEntry) {
        ids.forEach(this::found);
        run(HEARTBEAT.toNanos());
        network.setRule((from, to, buffer, offset, length) -> from == 0 || to == 0 ? SimNetwork.Rule.LOST : 1);
        commit();
        if (hasEntry) {
            end(0, true);
            disks.put(0, disks.get(0).refoundedAndElected(random));
            start(0);
        }
        final long lastIndex = status(0).lastIndex();
        end(1, true);
        end(2, true);
        found(1);
        network.setRule((from, to, buffer, offset, length) -> 1);
        assertNobodyCampaigns(List.of(1));
        assertEquals(lastIndex, status(0).lastIndex());
    }

    @Test
    void aLateFounderWithoutAVoteCounts() {
        found(0);
        found(1);
        assertNobodyCampaigns(List.of(0, 1));
        newDisk(2).rebuild(true);
        start(2);
        commit();
        await(() -> status(2).voter());
    }

    @ParameterizedTest(name = "{0} founders, seed {1}")
    @CsvSource({"2, 1", "3, 1", "3, 2", "3, 3", "4, 1", "5, 1", "5, 2", "5, 3"})
    void theLastFounderToStartBringsALeaderWithoutAnotherTimeout(int size, int seed) {
        ids = IntStream.range(0, size).boxed().toList();
        random = new SplittableRandom(seed);
        ids.subList(1, size).forEach(this::found);
        pass(3);
        found(0);
        run(2 * HEARTBEAT.toNanos());
        assertTrue(leader() >= 0);
        pass(1);
        ids.forEach(id -> assertEquals("", trouble(id)));
    }

    /** Returns the hash of the state, which all members hold. */
    private long foundAndCommit() {
        ids.forEach(this::found);
        commit();
        pass(1);
        return machines.get(0).stateHash();
    }

    private void commit() {
        await(() -> leader() >= 0);
        final CompletableFuture<Object> outcome = new CompletableFuture<>();
        members.get(leader()).offer(command(), 0, Long.BYTES, new Completion<>() {
            @Override
            public void onCommitted(long index, Long reply) {
                outcome.complete(reply);
            }

            @Override
            public void onRejected(Outcome.Reason reason, int leaderHint) {
                outcome.complete(reason);
            }

            @Override
            public void onIndeterminate(Outcome.Cause cause) {
                outcome.complete(cause);
            }
        });
        await(outcome::isDone);
        assertInstanceOf(Long.class, outcome.join());
    }

    private static UnsafeBuffer command() {
        return new UnsafeBuffer(new byte[Long.BYTES]);
    }

    private void assertNobodyCampaigns(List<Integer> those) {
        for (long ns = 0; ns < 10 * TIMEOUT.toNanos(); ns += STEP_NS) {
            run(STEP_NS);
            for (final int id : those) {
                if (members.containsKey(id)) {
                    assertEquals(Role.FOLLOWER, status(id).role());
                    assertEquals(0, status(id).lastIndex());
                }
            }
        }
    }

    private void found(int id) {
        newDisk(id);
        start(id);
    }

    private void rebuild(int id) {
        end(id, false);
        newDisk(id).rebuild(true);
        start(id);
    }

    private SimDisk newDisk(int id) {
        disks.put(id, new SimDisk(id, 1, 960, 64 << 10, schedule, random, Faults.none().disk(), SimDisk.Observer.NONE));
        return disks.get(id);
    }

    private void start(int id) {
        final Transport transport = network.connect(id);
        final RaftConfig config = RaftConfig.builder(id, ids).electionTimeout(TIMEOUT).heartbeatInterval(HEARTBEAT)
            .noOpPerTerm(writesNoOps).maxCommandBytes(960).windowBytes(64 << 10).proposalBytes(8 << 10).maxPending(8)
            .build();
        final Registers machine = new Registers();
        machines.put(id, machine);
        final StateMachine<Long> given = hasSnapshots ? machine : new WithoutView(machine);
        members.put(id, new RaftAgent<>(config, disks.get(id).open(),
            isHosted ? new WatchedTransport.Shared(transport) : transport, given, Runnable::run, random,
            schedule.now()));
    }

    /** A member that is killed forgets its commit index. */
    private void end(int id, boolean isKilled) {
        final RaftAgent<Long> member = members.remove(id);
        if (!isKilled) {
            member.close();
        }
        network.disconnect(id);
        disks.get(id).crash();
    }

    private void work(int id) {
        try {
            members.get(id).doWork(schedule.now());
        } catch (RaftException stopped) {
            failures.put(id, stopped.getMessage());
            end(id, true);
        }
    }

    private void run(long ns) {
        final long endNs = schedule.now() + ns;
        for (long atNs = schedule.now() + STEP_NS; atNs <= endNs; atNs += STEP_NS) {
            schedule.at(atNs, () -> List.copyOf(members.keySet()).forEach(this::work));
        }
        while (schedule.runNext(endNs)) {
            // each call runs one event
        }
    }

    private void pass(int timeouts) {
        run(timeouts * TIMEOUT.toNanos());
    }

    private void await(BooleanSupplier condition) {
        for (long ns = 0; !condition.getAsBoolean(); ns += STEP_NS) {
            assertTrue(ns < 40 * TIMEOUT.toNanos(), "it does not happen");
            run(STEP_NS);
        }
    }

    private int leader() {
        return members.keySet().stream().filter(id -> status(id).role() == Role.LEADER).findFirst().orElse(-1);
    }

    private RaftStatus status(int id) {
        return members.get(id).status();
    }

    private String trouble(int id) {
        return status(id).quorumTrouble().orElse("");
    }

    private record WithoutView(Registers machine) implements StateMachine<Long> {
        @Override
        public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
            return machine.apply(index, term, command, offset, length);
        }
    }

    private static void assertSays(String part, String words) {
        assertTrue(words.contains(part), words);
    }
}
