package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members freeze at the same entry and write one after the other. */
@Tag("slow")
class SnapshotTurnsTest {
    private static final int COMMANDS_BETWEEN = 120;
    private static final long ENTRY_BYTES = 64 + 13;

    private final List<Ledger> ledgers = new ArrayList<>();
    private AgentGroup group;
    private RaftAgent<Long> leader;

    /** Starts three members, and lets so much time pass that a turn lasts for half a second or more. */
    private void start(int stateBytes, int commandsBetween) {
        IntStream.range(0, 3).forEach(id -> ledgers.add(new Ledger(stateBytes)));
        group = new AgentGroup(3, 1 << 15, 64, 64 << 10, id -> ledgers.get(id - 1),
            config -> config.snapshotEveryBytes(commandsBetween * ENTRY_BYTES).keepLogBytes(0)
                .snapshotBytesPerSecond(1 << 20));
        leader = group.elect(1);
        group.runsFor(3_000);
    }

    private void commits(int commands) {
        final AgentGroup.Answers answers = AgentGroup.offer(leader, commands, 64);
        group.runsUntil(() -> answers.committed == commands, "they are committed");
    }

    private RaftStatus.Snapshots status(int id) {
        return group.agent(id).status().snapshots();
    }

    private List<Long> taken() {
        return group.agents.stream().map(agent -> agent.status().snapshots().taken()).toList();
    }

    @Test
    @DisplayName("they write in the order of their ids, and the same file, whatever is applied meanwhile")
    void oneAfterTheOther() {
        start(0, COMMANDS_BETWEEN);
        commits(COMMANDS_BETWEEN);
        group.runsFor(100);
        assertEquals(List.of(1L, 0L, 0L), taken());
        commits(5);
        group.runsUntil(() -> status(2).taken() == 1, "the second has written");
        group.runsFor(100);
        assertEquals(List.of(1L, 1L, 0L), taken());
        group.runsUntil(() -> status(3).taken() == 1, "the third has written");
        assertEquals(group.snapshots(1).newest(), group.snapshots(2).newest());
        assertEquals(group.snapshots(1).newest(), group.snapshots(3).newest());
    }

    @Test
    @DisplayName("a log that grows fast ends the wait, so the next freeze is at the same entry again")
    void aBurstEndsTheWait() {
        start(0, COMMANDS_BETWEEN);
        for (int i = 0; i < COMMANDS_BETWEEN * 5 / 2; i++) {
            commits(1);
        }
        group.runsFor(60);
        assertEquals(List.of(2L, 2L, 2L), taken());
        assertEquals(group.snapshots(1).newest(), group.snapshots(3).newest());
    }

    @Test
    @DisplayName("a view that cannot wait is written at once, and is the same file")
    void aViewEndsTheWait() {
        start(0, COMMANDS_BETWEEN);
        commits(COMMANDS_BETWEEN + 5);
        group.runsFor(100);
        ledgers.get(2).canWait = false;
        group.runsFor(10);
        assertEquals(List.of(1L, 0L, 1L), taken());
        assertEquals(group.snapshots(1).newest(), group.snapshots(3).newest());
    }

    @Test
    @DisplayName("a view that waits is released when a newer snapshot is installed")
    void anInstallReleasesTheView() {
        start(0, COMMANDS_BETWEEN);
        group.runsFor(20_000);
        commits(COMMANDS_BETWEEN);
        group.runsFor(100);
        group.network.cut(1, 3);
        group.network.cut(2, 3);
        IntStream.range(0, 20).forEach(batch -> commits(50));
        group.network.heal();
        group.runsUntil(() -> status(3).installed() == 1, "it is installed");
        assertEquals(0, status(3).taken());
        assertEquals(1, ledgers.get(2).released);
    }

    @Test
    @DisplayName("a member whose write takes three quarters of the way between two freezes regains the common entry")
    void aSlowWriterWaitsLess() {
        start(0, COMMANDS_BETWEEN);
        writesSlowlyUnderLoad(4); // its first write is not timed yet, and ends too late
        group.runsUntil(() -> taken().equals(List.of(4L, 4L, 4L)), "all have written");
        assertEquals(group.snapshots(1).newest(), group.snapshots(3).newest());
    }

    /** Commits a command every 25 ms, while each write of the third member lasts for 90 of them. */
    private void writesSlowlyUnderLoad(int freezes) {
        int steps = 0;
        group.offLoop(3).hold();
        for (int i = 0; i < freezes * COMMANDS_BETWEEN + 30; i++) { // so that a late freeze is at another entry
            AgentGroup.offer(leader, 1, 64);
            group.runsFor(25);
            if (status(3).writing() && ++steps == 90) {
                steps = 0;
                group.offLoop(3).release();
                group.runsUntil(() -> !status(3).writing(), "it has written");
                group.offLoop(3).hold();
            }
        }
        group.offLoop(3).release();
    }

    @Test
    @DisplayName("a request waits for no turn, and is answered with what is applied by then")
    void aRequestDoesNotWait() {
        start(0, COMMANDS_BETWEEN);
        commits(COMMANDS_BETWEEN + 5);
        group.runsFor(100);
        final CompletableFuture<Long> asked = group.agent(3).takeSnapshot();
        group.runsFor(1);
        assertEquals(leader.status().appliedIndex(), asked.getNow(0L));
        group.runsFor(2_000);
        assertEquals(List.of(1L, 1L, 1L), taken(), "the state that waited is not written as well");
        assertEquals(List.of(1, 1, 2), ledgers.stream().map(ledger -> ledger.released).toList());
    }

    @Test
    @DisplayName("a member whose last write failed takes no turn for the next attempt")
    void aSecondAttemptDoesNotWait() {
        start(0, COMMANDS_BETWEEN);
        group.snapshots(3).setBroken(true);
        commits(COMMANDS_BETWEEN);
        group.runsUntil(() -> status(3).failure().isPresent(), "it has failed");
        assertEquals(1, ledgers.get(2).released);
        group.snapshots(3).setBroken(false);
        group.runsFor(3_000);
        commits(COMMANDS_BETWEEN / 4);
        group.runsFor(60);
        assertEquals(1, status(3).taken());
    }

    @Test
    @DisplayName("a request ends a failure, also if nothing was applied since a snapshot was installed")
    void aRequestEndsAFailureInAnIdleGroup() {
        start(0, COMMANDS_BETWEEN);
        group.runsFor(20_000);
        group.snapshots(3).setBroken(true);
        commits(COMMANDS_BETWEEN);
        group.runsUntil(() -> status(3).failure().isPresent(), "it has failed");
        List.of(1, 2).forEach(id -> group.network.cut(id, 3));
        IntStream.range(0, 20).forEach(batch -> commits(50));
        group.runsUntil(leader.takeSnapshot()::isDone, "the leader's snapshot holds all entries");
        group.snapshots(3).setBroken(false);
        group.network.heal();
        group.runsUntil(() -> status(3).index() == leader.status().lastIndex(), "it is installed");

        group.runsUntil(group.agent(3).takeSnapshot()::isDone, "the request is answered");
        assertEquals(Optional.empty(), status(3).failure());
    }

    @Test
    @DisplayName("a new leader that is late with its write ends it first, and the transfer goes on from the same byte")
    void aTransferResumesUnderALeaderThatWaited() {
        start(128 << 10, 10_000); // so many that the hold for the silent member runs out in between
        group.network.cut(1, 3);
        group.network.cut(2, 3);
        IntStream.range(0, 200).forEach(batch -> commits(50));
        group.runsUntil(() -> status(2).taken() == 1, "both have lost the front of their logs");
        group.offLoop(2).hold();
        IntStream.range(0, 200).forEach(batch -> commits(50));
        group.runsUntil(() -> status(1).taken() == 2, "the leader has written the second");
        group.runsFor(400); // the leader gives up the first one, which it has offered to the silent member
        final long length = group.snapshots(1).newest().orElseThrow().length();
        group.network.heal();
        group.runsUntil(() -> group.network.port(1).snapshotBytes[2] > length / 2, "half of it is sent");
        assertEquals(1, status(2).taken());
        leader = group.elect(2);
        group.runsFor(50);
        assertTrue(status(2).writing());
        assertTrue(sentByTwo() < length / 100, "the older snapshot would displace what has arrived");
        group.offLoop(2).release();
        group.runsUntil(() -> status(3).installed() == 1, "it is installed");
        assertEquals(group.snapshots(1).newest(), group.snapshots(3).newest());
        assertTrue(sentByTwo() < length * 3 / 4, "bytes on the wire: " + sentByTwo());
    }

    private long sentByTwo() {
        return group.network.port(2).snapshotBytes[2];
    }
}
