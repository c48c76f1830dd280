package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.StorageException;
import org.junit.jupiter.api.Test;

/** Which events a member reports, and with which numbers. */
class EventsTest {
    private static final int NONE = Outcome.Rejected.NO_LEADER;

    private final List<Ledger> ledgers = List.of(new Ledger(100), new Ledger(100), new Ledger(100));
    private final AgentGroup group = new AgentGroup(3, 4096, 64, 1 << 20, id -> ledgers.get(id - 1),
        AgentGroup.MANUAL_SNAPSHOTS);
    private final List<RaftEvent> events = new ArrayList<>();

    private <E> List<E> all(Class<E> kind) {
        return events.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    private <E> E await(Class<E> kind) {
        group.runsUntil(() -> !all(kind).isEmpty(), kind.getSimpleName());
        return all(kind).getFirst();
    }

    private void commit(int commands) {
        final AgentGroup.Answers answers = AgentGroup.offer(group.agent(1), commands, 8);
        group.runsUntil(() -> answers.committed == commands, "all are committed");
    }

    @Test
    void eachChangeOfRoleAndLeaderIsReportedOnce() {
        group.parts(1).publishTo(events::add);
        group.elect(1);
        assertEquals(List.of("is follower in term 0", "is pre-candidate in term 0", "is candidate in term 1",
            "is leader in term 1"), all(RaftEvent.RoleChanged.class).stream().map(RaftEvent::describe).toList());
        group.elect(2);
        final List<RaftEvent.LeaderChanged> leaders = all(RaftEvent.LeaderChanged.class);
        assertEquals(List.of(List.of(1, NONE), List.of(NONE, 1), List.of(2, 1)),
            leaders.stream().map(event -> List.of(event.leaderId(), event.previousId())).toList());
        assertTrue(leaders.getFirst().leaderless().toMillis() >= 700, "the group was cut for so long");
        events.clear();
        group.runsFor(1_000);
        assertEquals(List.of(), events);
    }

    @Test
    void membersAreReportedOnceCommitted() {
        for (int id = 1; id <= 3; id++) {
            group.restarts(id, new Ledger(0), storage -> storage.reopenedAtLevel(2));
        }
        group.parts(1).publishTo(events::add);
        final CompletableFuture<ChangeOutcome> upgrade = group.elect(1).change(Change.upgrade());
        group.runsUntil(upgrade::isDone, "level 2");
        group.network.cut(1, 2);
        final CompletableFuture<ChangeOutcome> removal = group.agent(1).change(Change.remove(3));
        group.runsFor(50);
        assertEquals(3, all(RaftEvent.MembersChanged.class).getLast().members().members().size());
        group.network.heal();
        group.runsUntil(removal::isDone, "node 3 is removed");
        assertEquals("members as of entry " + group.agent(1).status().members().index() + ": voters [1, 2], level 2",
            all(RaftEvent.MembersChanged.class).getLast().describe());
    }

    @Test
    void snapshotsAreReportedWhenTheyFailAreTakenAndAreInstalled() {
        group.parts(1).publishTo(events::add);
        group.parts(3).publishTo(events::add);
        group.elect(1);
        group.network.cut(1, 3);
        commit(10);
        ledgers.getFirst().thrownByView = new StorageException("no space");
        final CompletableFuture<Long> refused = group.agent(1).takeSnapshot();
        assertEquals("no space", await(RaftEvent.SnapshotFailed.class).reason());
        assertTrue(refused.isCompletedExceptionally());
        ledgers.getFirst().thrownByView = null;
        final CompletableFuture<Long> index = group.agent(1).takeSnapshot();
        final RaftEvent.SnapshotTaken taken = await(RaftEvent.SnapshotTaken.class);
        assertEquals(index.join(), taken.index());
        assertEquals(group.snapshots(1).newest().orElseThrow().length(), taken.bytes());
        group.runsFor(10);
        group.network.heal();
        assertEquals(new RaftEvent.SnapshotInstalled(taken.index(), 1, taken.bytes()),
            await(RaftEvent.SnapshotInstalled.class));
    }

    @Test
    void aFullDiskIsReportedAndItsEnd() {
        group.parts(2).publishTo(events::add);
        group.elect(1);
        group.log(2).room = RaftLog.Room.DISK_FULL;
        group.runsFor(300);
        group.log(2).room = RaftLog.Room.YES;
        group.runsFor(300);
        assertEquals(List.of(new RaftEvent.DiskChanged(true, 1, 1), new RaftEvent.DiskChanged(false, 1, 1)),
            all(RaftEvent.DiskChanged.class));
    }

    @Test
    void aMemberThatDivergesReportsBothDigests() {
        group.nodesMayStop();
        ledgers.get(2).hashIsOffBy = 5;
        group.parts(3).publishTo(events::add);
        group.elect(1);
        commit(600);
        commit(600);
        final RaftEvent.Diverged diverged = await(RaftEvent.Diverged.class);
        final long agreed = group.agent(1).status().stateCheck().agreedHash();
        assertEquals(new RaftEvent.Diverged(0, 1024, agreed + 5, agreed), diverged);
    }
}
