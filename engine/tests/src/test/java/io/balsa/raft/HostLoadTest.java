package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.balsa.raft.internal.DutyCycle;
import io.balsa.raft.internal.HostedCycle;
import io.balsa.raft.internal.Resources;
import io.balsa.raft.internal.Wiring;
import io.balsa.raft.internal.host.GroupTransport;
import io.balsa.raft.internal.host.HostLoop;
import io.balsa.raft.internal.host.HostedMember;
import io.balsa.raft.internal.host.Visits;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftLog;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs three hosts in virtual time, in which each visit and each appended entry costs its host a set time. */
@Tag("slow")
class HostLoadTest {
    private static final long MILLISECOND = 1_000_000;
    private static final long VISIT_NS = 20_000;
    private static final List<Integer> IDS = List.of(1, 2, 3);
    private static final UnsafeBuffer COMMAND = new UnsafeBuffer(new byte[1]);

    private final Loopback network = new Loopback(3, 2 << 10);
    private final List<Host> hosts = new ArrayList<>();
    private Duration batchInterval = Duration.ZERO;
    private boolean spreadsLeaders;
    private long endNs;

    private final class Host {
        final int id;
        final HostLoop<Member> loop;
        /** Counts the visits that follow a rest. */
        int wakeUps;
        long nowNs;
        long entryNs;
        long forceMs;
        long visitCount;
        long lookCount;
        boolean rests;

        Host(int id) {
            this.id = id;
            final List<Integer> peers = IDS.stream().filter(peer -> peer != id).toList();
            // The clocks differ, so that the beats do.
            loop = new HostLoop<>(id, peers, network.port(id), UnaryOperator.identity(), this::clockNs, () -> {});
            if (!spreadsLeaders) {
                loop.refuseLeaderships();
            }
        }

        long clockNs() {
            return nowNs + 70 * MILLISECOND * id;
        }

        void turn() {
            if (loop.turn(Member::visit) == 0) {
                nowNs += Math.min(MILLISECOND, loop.restNs());
                rests = true;
            }
        }
    }

    private final class Member implements HostedMember, Completion<Long> {
        final Host host;
        final Visits visits;
        final GroupTransport transport;
        final Wiring<Long> parts;
        final DutyCycle duty;
        final HostedCycle cycle;
        final RingLog log = new RingLog(64, 256);
        int commits;

        Member(Host host, int group, Duration electionTimeout) {
            this.host = host;
            visits = host.loop.newVisits();
            transport = host.loop.newTransport("g" + group, group, visits);
            final MemoryStorage storage = new MemoryStorage(host.id, log).inCluster(group);
            final RaftConfig config = RaftConfig.builder(host.id, IDS).maxCommandBytes(64).maxPending(16)
                .electionTimeout(electionTimeout).heartbeatInterval(Duration.ofMillis(250))
                .batchInterval(batchInterval).build();
            parts = new Wiring<>(config, storage, storage.votes(), transport, (index, term, bytes, at, length) -> index,
                Runnable::run, new SplittableRandom(3L * group + host.id), 0, null,
                new Resources(1 << 20, 1 << 10, 16, 1, Optional.empty()));
            duty = new DutyCycle(parts);
            cycle = new HostedCycle(parts, duty, host.loop, visits);
        }

        boolean visit() {
            if (host.rests) {
                host.wakeUps++;
                host.rests = false;
            }
            final long lastIndex = log.lastIndex();
            log.forcesEvery(host.forceMs, host.clockNs() / MILLISECOND);
            cycle.run(host.clockNs(), host.nowNs);
            host.nowNs += VISIT_NS + (log.lastIndex() > lastIndex ? host.entryNs : 0);
            host.visitCount++;
            cycle.endVisit();
            return true;
        }

        void offer() {
            parts.proposals.offer(COMMAND, 0, 1, this);
            visits.wake();
        }

        @Override
        public void onCommitted(long index, Long reply) {
            commits++;
            offer();
        }

        @Override
        public void onRejected(Outcome.Reason reason, int leaderHint) {
            // The terms show the election that causes this.
        }

        @Override
        public void onIndeterminate(Outcome.Cause cause) {
            // The terms show the election that causes this.
        }

        @Override
        public Visits visits() {
            host.lookCount++;
            return visits;
        }

        @Override
        public GroupTransport transport() {
            return transport;
        }

        @Override
        public Leadership leadership() {
            return parts.leadership.get();
        }

        @Override
        public Membership membership() {
            return duty.status().members().membership();
        }

        @Override
        public CompletableFuture<Optional<String>> handOver(int to) {
            assertTrue(spreadsLeaders);
            final CompletableFuture<Optional<String>> refusal = parts.handOvers.offer(to).outcome();
            visits.wake();
            return refusal;
        }

        @Override
        public boolean hasStalledDisk() {
            return parts.hasStalledDisk;
        }
    }

    /** Elects the leaders. Host 1 leads all groups if the others have a long timeout. */
    private void start(int groups, int timeoutSecondsOfOthers) {
        start(groups, 1, timeoutSecondsOfOthers);
    }

    private void start(int groups, int timeoutSecondsOfFirst, int timeoutSecondsOfOthers) {
        IDS.forEach(id -> hosts.add(new Host(id)));
        for (final Host host : hosts) {
            for (int group = 1; group <= groups; group++) {
                host.loop.add(new Member(host, group,
                    Duration.ofSeconds(host.id == 1 ? timeoutSecondsOfFirst : timeoutSecondsOfOthers)));
            }
        }
        run(3 + 2 * timeoutSecondsOfFirst);
        assertEquals(groups, leaders().count());
    }

    private void run(int seconds) {
        endNs += 1_000 * MILLISECOND * seconds;
        Host next;
        do {
            next = hosts.stream().min(Comparator.comparingLong(host -> host.nowNs)).orElseThrow();
            next.turn();
        } while (next.nowNs < endNs);
    }

    private Stream<Member> leaders() {
        return hosts.stream().flatMap(host -> host.loop.members().stream()).filter(one -> one.leadership().leads());
    }

    private void assertLoadCausesNoElection() {
        final List<Leadership> before = leaders().map(Member::leadership).toList();
        leaders().forEach(Member::offer);
        run(10);
        assertTrue(before.equals(leaders().map(Member::leadership).toList()), "a leadership has changed");
        final int fewest = leaders().mapToInt(leader -> leader.commits).min().orElseThrow();
        assertTrue(fewest >= 3, "a group has committed only " + fewest + " commands");
    }

    @Test
    void idleGroupsShareTheirWakeUpsAndOnlyDueMembersAreLookedAt() {
        start(100, 1);
        final Host host = hosts.getFirst();
        host.wakeUps = 0;
        host.visitCount = 0;
        host.lookCount = 0;
        run(2);
        final int beats = 8;
        assertEquals(host.visitCount, host.lookCount);
        assertTrue(host.wakeUps <= 6 * beats, host.wakeUps + " wake-ups");
        assertTrue(host.visitCount <= 3 * 100 * beats, host.visitCount + " visits");
    }

    @Test
    void aHostWhoseDiskStallsCommitsOnTheOtherDisks() {
        start(20, 1);
        for (final Member member : hosts.getFirst().loop.members()) {
            member.log.isQuick = true;
            member.log.hangs = true;
        }
        hosts.forEach(host -> host.entryNs = MILLISECOND);
        leaders().forEach(Member::offer);
        run(1);
        assertTrue(leaders().anyMatch(leader -> leader.log.hangs));
        assertEquals(20, leaders().filter(leader -> leader.commits >= 10).count());
    }

    private List<Member> leadersAtFirstHost() {
        return leaders().filter(leader -> leader.host.id == 1).toList();
    }

    private List<Long> terms() {
        return hosts.getLast().loop.members().stream().map(member -> member.leadership().term()).toList();
    }

    private void startSpread(int groups) {
        spreadsLeaders = true;
        start(groups, 1);
        run(20);
        assertEquals(groups / 3, leadersAtFirstHost().size());
    }

    @Test
    void aHostWithASlowDiskLosesItsBusyLeadersAndGetsNoOthersUntilItIsQuick() {
        startSpread(9);
        final List<Member> busy = leadersAtFirstHost();
        hosts.getFirst().forceMs = 2_000;
        busy.forEach(leader -> leader.log.tailEntries = 8);
        busy.forEach(Member::offer);
        run(4);
        assertEquals(busy, leadersAtFirstHost());
        run(4);
        for (int second = 0; second < 30; second++) {
            assertEquals(List.of(), leadersAtFirstHost());
            leaders().filter(leader -> leader.log.lastIndex() > 8)
                .forEach(leader -> leader.parts.proposals.offer(COMMAND, 0, 1, new AgentGroup.Answers()));
            run(1);
        }
        hosts.getFirst().forceMs = 0;
        run(30);
        assertEquals(3, leadersAtFirstHost().size());
    }

    @Test
    void hostsWhoseDisksAreAllSlowKeepTheirLeaders() {
        startSpread(3);
        final List<Long> before = terms();
        hosts.forEach(host -> host.forceMs = 2_000);
        leaders().forEach(leader -> leader.log.tailEntries = 2);
        for (int caller = 0; caller < 8; caller++) {
            leaders().forEach(Member::offer);
        }
        run(20);
        assertEquals(before, terms());
    }

    @Test
    void theSpreadGivesNothingToMembersThatWait() {
        startSpread(9);
        final List<Member> waiting = hosts.getFirst().loop.members();
        leaders().filter(leader -> leader.host.id != 1).forEach(leader -> leader.parts.handOvers.ask(1));
        while (leadersAtFirstHost().size() < 9 && hosts.getFirst().nowNs < endNs + 1_000 * MILLISECOND) {
            hosts.forEach(Host::turn);
        }
        waiting.forEach(member -> member.log.room = RaftLog.Room.DISK_FULL);
        run(3);
        waiting.forEach(member -> member.log.room = RaftLog.Room.YES);
        final List<Member> left =
            waiting.stream().filter(member -> member.parts.events.takeResignation().isPresent()).toList();
        assertTrue(left.size() >= 5, left.size() + " have handed over");
        run(8);
        assertTrue(left.stream().noneMatch(member -> member.leadership().leads()));
        run(40);
        assertEquals(3, leadersAtFirstHost().size());
    }

    @Test
    void aLateTickLeavesTheNextOneAtTheTimeOfTheHeartbeats() {
        final Host host = new Host(1);
        host.nowNs = 1_033 * MILLISECOND;
        host.loop.turn(Member::visit);
        assertEquals(1_250 * MILLISECOND, host.clockNs() + host.loop.restNs());
    }

    @Test
    void starvedHostsKeepTheirLeadersAndReplaceTheDeadOnes() {
        start(300, 1);
        hosts.forEach(host -> host.entryNs = 5 * MILLISECOND); // one command in each group takes 1.5 timeouts
        assertLoadCausesNoElection();
        hosts.removeLast();
        network.cut(1, 3);
        network.cut(2, 3);
        run(8);
        assertEquals(300, leaders().count());
    }

    @Test
    void leadersDoNotCountTheStallOfTheirHostAsSilenceOfTheFollowers() {
        start(20, 5);
        hosts.getFirst().nowNs += 1_100 * MILLISECOND;
        run(2);
        assertEquals(20, leaders().count());
    }

    @Test
    void leadersWithoutAMajorityStepDownThoughTheirHostKeepsStalling() {
        start(20, 5);
        network.cut(1, 2);
        network.cut(1, 3);
        for (int stall = 0; stall < 3; stall++) {
            hosts.getFirst().nowNs += 950 * MILLISECOND;
            run(1);
        }
        assertEquals(0, leaders().count());
    }

    @Test
    void aMemberThatDidWorkGetsOneMoreVisitBeforeTheNextMember() {
        start(2, 5);
        final Host host = hosts.getFirst();
        final List<Member> visited = new ArrayList<>();
        leaders().forEach(Member::offer);
        host.loop.turn(member -> visited.add(member) && member.visit());
        assertEquals(List.of(0, 0, 2, 2), visited.stream().map(visited::indexOf).toList());
    }

    @Test
    void aLeaderWakesWhenItsBatchIntervalEnds() {
        batchInterval = Duration.ofMillis(10);
        start(1, 1);
        final Member leader = leaders().findFirst().orElseThrow();
        leader.offer();
        run(1);
        assertTrue(leader.commits >= 80, leader.commits + " commands in 100 intervals");
    }

    @Test
    void leadersWithoutAMajorityLeaveTheWindowToAHealthyGroup() {
        start(150, 8, 30);
        for (final Host host : hosts.subList(1, 3)) {
            host.loop.members().stream().skip(1).forEach(host.loop::remove);
        }
        final Member healthy = hosts.getFirst().loop.members().getFirst();
        leaders().forEach(Member::offer);
        run(2);
        healthy.commits = 0;
        run(1);
        assertEquals(150, leaders().count());
        assertTrue(healthy.commits >= 100, healthy.commits + " commands in a second");
    }

    @Test
    void aQuickHostHoldsCommandsBackForStarvedFollowers() {
        start(300, 5);
        hosts.stream().skip(1).forEach(host -> host.entryNs = 5 * MILLISECOND);
        assertLoadCausesNoElection();
    }
}
