package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

import io.balsa.raft.DiskCounter.Commit;
import io.balsa.raft.DiskCounter.Database;
import io.balsa.raft.spi.Storage.Standing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a founder keeps the database that it finds, and that others clear theirs only for a refill. */
class FirstDatabaseTest {
    private static final long ROWS = 1_000;

    private final Database[] databases = new Database[4];
    private final DiskCounter[] counters = new DiskCounter[4];
    private boolean writesNoOps = true;
    private AgentGroup group;

    private void found(long... rows) {
        group = new AgentGroup(rows.length, 4096, 256, 64 << 10, id -> new Balance(0, false),
            config -> config.noOpPerTerm(writesNoOps));
        group.cyclesTake(2);
        for (int id = 1; id <= rows.length; id++) {
            put(id, new Commit(Optional.empty(), rows[id - 1]));
            start(id, MemoryStorage::foundedToday);
            group.log(id).keepsAll = true;
        }
    }

    private void put(int id, Commit content) {
        databases[id] = new Database();
        databases[id].committed = content;
        databases[id].forced = content;
    }

    /** The hash leaves the rows out, as a running sum does for those that were there before it. */
    private void start(int id, UnaryOperator<MemoryStorage> directory) {
        counters[id] = new DiskCounter(databases[id]) {
            @Override
            public long stateHash() {
                return 1;
            }
        };
        group.restarts(id, counters[id], directory);
    }

    private long add() {
        final AgentGroup.Answers answers = AgentGroup.offer(group.agent(1), 1, 8);
        group.runsUntil(() -> answers.committed == 1, "it is committed");
        group.runsFor(200);
        return answers.lastReply;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void foundersKeepAndMarkTheirDatabasesAndARebuiltMemberGetsTheRows(boolean withNoOps) {
        writesNoOps = withNoOps;
        found(ROWS, ROWS, ROWS);
        assertEquals(List.of("checkpoint", "force"), databases[1].calls, "before its first message");
        group.winsElection(1);
        assertEquals(ROWS + 1, add());
        group.agent(2).fail("killed");
        databases[2].losesPower();
        start(2, MemoryStorage::reopened);
        put(3, Commit.EMPTY);
        start(3, directory -> directory.wipedAs(Standing.VOTE_LOST));
        group.runsFor(3_000);
        assertEquals(List.of(ROWS + 1, ROWS + 1), List.of(counters[2].count, counters[3].count));
        assertFalse(databases[1].calls.contains("clear") || databases[2].calls.contains("clear"));
    }

    @Test
    void aLostDatabaseIsBuiltFromTheFirstSnapshotWhileTheLogIsWhole() {
        found(ROWS);
        group.elect(1);
        add();
        group.runsFor(20_000);
        group.stops(1);
        put(1, Commit.EMPTY);
        start(1, MemoryStorage::reopened);
        group.elect(1);
        assertEquals(ROWS + 2, add());
    }

    @Test
    void theFirstSnapshotIsWrittenAfterACrashAndGoesWithTheFrontOfTheLog() {
        found(ROWS);
        group.offLoop(1).hold();
        group.runsUntil(() -> databases[1].committed.index() > 0, "the checkpoint before the snapshot");
        group.agent(1).fail("killed");
        start(1, MemoryStorage::reopened);
        group.runsFor(10_000);
        assertTrue(group.snapshots(1).first().isPresent());
        group.log(1).keepsAll = false;
        add();
        group.runsFor(10_000);
        assertEquals(Optional.empty(), group.snapshots(1).newest());
    }

    @Test
    void anEmptyDatabaseInPlaceOfALostOneIsNotTrustedAtAnyStart() {
        writesNoOps = false;
        found(ROWS);
        group.winsElection(1);
        add();
        group.stops(1);
        put(1, Commit.EMPTY);
        for (int start = 0; start < 2; start++) {
            start(1, MemoryStorage::reopened);
            group.runsFor(3_000);
            assertTrue(group.agent(1).status().quorumTrouble().orElseThrow().contains("lacks the state"));
            assertEquals(0, counters[1].applied);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void databasesThatDifferAreKeptAndACopyOfTheRightOneCuresThat(boolean withNoOps) {
        writesNoOps = withNoOps;
        found(ROWS, 0, 0);
        group.winsElection(1);
        group.runsFor(10_000);
        final String said = group.agent(2).status().stateCheck().mismatch().orElseThrow();
        assertTrue(said.contains("first states differ") && said.contains("checksum"), said);
        for (int id = 1; id <= 3; id++) {
            group.stops(id);
            put(id, databases[1].committed);
            start(id, MemoryStorage::reopened);
        }
        group.winsElection(1);
        assertEquals(ROWS + 1, add());
    }

    @Test
    void aRebuiltMemberKeepsItsDatabaseAndAnswersNoReadUntilItHoldsTheRefill() {
        found(ROWS, ROWS, ROWS);
        group.elect(1);
        add();
        List.of(1, 2, 3).forEach(group::stops);
        databases[3].calls.clear();
        start(3, directory -> directory.wipedAs(Standing.VOTE_LOST));
        final CompletableFuture<LookOutcome<Long>> read = group.agent(3).look(() -> counters[3].count, Reading.STALE);
        final CompletableFuture<Long> snapshot = group.agent(3).takeSnapshot();
        group.runsFor(10_000);
        assertEquals(List.of(), databases[3].calls);
        assertFalse(read.isDone());
        assertTrue(snapshot.isCompletedExceptionally());

        start(1, MemoryStorage::reopened);
        start(2, MemoryStorage::reopened);
        group.runsUntil(read::isDone, "the read is answered");
        assertInstanceOf(LookOutcome.Seen.class, read.join());
        group.runsFor(1_000);
        assertEquals(List.of("clear", "restore"), databases[3].calls.subList(0, 2));
        assertEquals(ROWS + 1, counters[3].count);
    }
}
