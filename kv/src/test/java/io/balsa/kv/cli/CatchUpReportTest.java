package io.balsa.kv.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

import io.balsa.raft.RaftStatus;
import io.balsa.raft.core.Role;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.Membership;
import org.junit.jupiter.api.Test;

/** Reports a node that is behind, and only such a node. */
final class CatchUpReportTest {
    private final List<String> said = new ArrayList<>();
    private long nowNs;
    private long committed = 1_000;
    private int questions;
    private final CatchUpReport report = new CatchUpReport(false, leader -> {
        questions++;
        return OptionalLong.of(committed);
    }, () -> nowNs, said::add);

    @Test
    void aRebuildIsFollowedFromItsSnapshotToItsVote() {
        look(0, false, snapshots(0, 10, 100));
        look(0, false, snapshots(0, 40, 100));
        look(0, false, snapshots(500, 0, 0));
        look(600, false, snapshots(500, 0, 0));
        look(900, false, snapshots(500, 0, 0));
        look(1_000, true, snapshots(500, 0, 0));
        assertEquals(List.of("node 1 receives a snapshot: 10% of 100.0 MiB",
            "node 1 receives a snapshot: 40% of 100.0 MiB, 10.0 MiB/s, about 6 s left",
            "node 1 loads its snapshot: 0 s so far", "node 1 catches up: entry 900 of 1000 is applied, 100 to go",
            "node 1 has caught up at entry 1000", "node 1 holds the log and votes now"), said);
    }

    @Test
    void theUsualLagUnderLoadIsNotReportedAndTheLeaderIsLeftAlone() {
        for (; committed < 9_000; committed += 1_000) {
            look(committed - 10, false, RaftStatus.Snapshots.NONE);
        }
        assertEquals(List.of(), said);
        assertEquals(2, questions);
    }

    private static RaftStatus.Snapshots snapshots(long index, long receivedMib, long totalMib) {
        return new RaftStatus.Snapshots(index, index + 1, 0, 0, false, receivedMib << 20, totalMib << 20,
            Optional.empty());
    }

    private void look(long applied, boolean voter, RaftStatus.Snapshots snapshots) {
        nowNs += 3_000_000_000L;
        report.look(new RaftStatus(1, Role.FOLLOWER, 1, 0, applied, applied, applied, applied, voter, 1,
            Durability.FORCED, Optional.empty(), 0, List.of(new RaftStatus.Peer(0, 0, 0, false, true, "leader:1")), 0,
            0, snapshots, RaftStatus.StateCheck.NONE, RaftStatus.SlowApplies.NONE, List.of(), Optional.empty(),
            new Membership.Entry(0, Membership.of(1, List.of())), false));
    }
}
