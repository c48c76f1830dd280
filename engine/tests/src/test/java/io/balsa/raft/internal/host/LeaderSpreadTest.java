package io.balsa.raft.internal.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.balsa.raft.Leadership;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.testkit.internal.Faults;
import io.balsa.raft.testkit.internal.Schedule;
import io.balsa.raft.testkit.internal.SimNetwork;
import org.junit.jupiter.api.Test;

/** Scripts the leaders of groups, and checks when the spread of host 0 rests. Few simulated seeds meet these cases. */
class LeaderSpreadTest {
    private static final int SELF = 0;
    private static final int PEER = 1;
    private static final int UNHEARD = 2;
    private static final int TICKS_TO_REST = 60;

    private final Schedule schedule = new Schedule();
    private final SimNetwork network = new SimNetwork(2, new int[] {4096, 4096, 4096}, new int[] {4096, 4096, 4096},
        schedule, new SplittableRandom(1), Faults.none().network(), SimNetwork.Observer.NONE);
    private final Host self = connect(SELF, PEER);
    private final Host peer = connect(PEER, SELF);
    private final LeaderSpread spread = new LeaderSpread(self.counts);
    private final List<Scripted> members = new ArrayList<>();
    private int moves;
    private int membershipReads;
    private long largestSurplusAtPeer;

    private record Host(LeaderCounts counts, Switchboard switchboard) {
    }

    @Test
    void aRestartedGroupLeavesTheSpreadAtRest() {
        final Scripted failing = start("failing", PEER);
        start("healthy", SELF);
        settle();
        members.remove(failing);
        failing.transport.close();
        start("failing", SELF);
        settle();
        assertEquals(0, moves);
        start("new", UNHEARD);
        settle();
        assertEquals(1, moves);
    }

    @Test
    void votersThatCannotLeadLeaveTheSpreadAtRest() {
        start("first", SELF).refuses = true;
        start("second", SELF).refuses = true;
        final Scripted healthy = start("healthy", UNHEARD);
        settle();
        healthy.leader = SELF;
        settle();
        assertEquals(0, moves);
    }

    @Test
    void aMoveTellsTheOtherHostsASurplusThatWakesThem() {
        start("first", SELF);
        start("second", SELF);
        settle();
        assertEquals(1, moves);
        assertEquals(4, largestSurplusAtPeer);
    }

    @Test
    void aSpreadAtRestReadsNoMembership() {
        for (int group = 0; group < 21; group++) {
            start("g" + group, group % 2 == 0 ? SELF : PEER);
        }
        settle();
        membershipReads = 0;
        settle();
        assertEquals(0, membershipReads);
    }

    @Test
    void aLeaderThatWasRemovedOrDeposedCountsNoMore() {
        final Scripted removed = start("removed", SELF);
        final Scripted deposed = start("deposed", SELF);
        final Scripted elected = start("elected", PEER);
        settle();
        members.remove(removed);
        deposed.leader = PEER;
        elected.leader = SELF;
        settle();
        assertEquals(1, peer.counts.ofSteadyHosts().get(SELF));
    }

    @Test
    void aHostIsOfferedNoLeadershipWhileOneOfItsMembersHasAStalledDisk() {
        start("healthy", PEER);
        final Scripted stalled = start("stalled", PEER);
        stalled.hasStalledDisk = true;
        settle();
        assertEquals(Map.of(), peer.counts.ofSteadyHosts());
        stalled.hasStalledDisk = false;
        settle();
        assertEquals(Map.of(SELF, 0), peer.counts.ofSteadyHosts());
    }

    private Host connect(int id, int other) {
        final Transport transport = network.connect(id);
        final PeerHosts hosts = new PeerHosts(transport, List.of(other), UnaryOperator.identity(), () -> {});
        final LeaderCounts counts = new LeaderCounts(id, hosts);
        return new Host(counts, new Switchboard(id, transport, hosts, counts, HostMemory.ofHeap()));
    }

    private Scripted start(String name, int leader) {
        members.add(new Scripted(self.switchboard.open(name, name.hashCode(), () -> {}), leader));
        return members.getLast();
    }

    private void settle() {
        for (int tick = 0; tick < TICKS_TO_REST; tick++) {
            members.forEach(member -> member.transport.heard.add(PEER));
            spread.tick(members);
            peer.counts.tell((int) members.stream().filter(member -> member.leader == PEER).count(), 0);
            do {
                self.switchboard.doWork(schedule.now());
                peer.switchboard.doWork(schedule.now());
            } while (schedule.pending() > 0 && schedule.runNext(Long.MAX_VALUE));
            largestSurplusAtPeer = Math.max(largestSurplusAtPeer, peer.counts.largestSurplus());
        }
    }

    private final class Scripted implements HostedMember {
        final GroupTransport transport;
        int leader;
        boolean refuses;
        boolean hasStalledDisk;

        Scripted(GroupTransport transport, int leader) {
            this.transport = transport;
            this.leader = leader;
        }

        @Override
        public Visits visits() {
            throw new UnsupportedOperationException("the spread visits no member");
        }

        @Override
        public GroupTransport transport() {
            return transport;
        }

        @Override
        public Leadership leadership() {
            return new Leadership(SELF, 1, leader, "", Levels.MEMBERS);
        }

        @Override
        public Membership membership() {
            membershipReads++;
            return Membership.of(Levels.MEMBERS, Stream.of(SELF, PEER, UNHEARD)
                .map(id -> new Membership.Member(id, true, false, false, Membership.ANY_STORE, "n" + id, 0)).toList());
        }

        @Override
        public boolean hasStalledDisk() {
            return hasStalledDisk;
        }

        @Override
        public CompletableFuture<Optional<String>> handOver(int to) {
            if (refuses) {
                return CompletableFuture.completedFuture(Optional.of("the voter cannot lead"));
            }
            leader = to;
            moves++;
            return CompletableFuture.completedFuture(Optional.empty());
        }
    }
}
