package ledger;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.balsa.mmap.MmapStorage;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Storage.Standing;
import io.balsa.raft.testkit.FreePorts;
import ledger.Accounts.Command;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts members before and after the time until which they may found their group. */
class MemberTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Instant UNTIL = Instant.parse("2030-01-01T12:00:00Z");
    private static final Instant IN_TIME = UNTIL.minusMillis(1);

    @TempDir
    private Path dir;
    private final int port = FreePorts.neighbours(6);
    private final Map<Integer, String> members =
        Map.of(0, "127.0.0.1:" + port, 1, "127.0.0.1:" + (port + 2), 2, "127.0.0.1:" + (port + 4));
    private final List<LedgerNode> nodes = new ArrayList<>();

    @AfterEach
    void closeAll() {
        nodes.forEach(LedgerNode::close);
        nodes.clear();
    }

    @Test
    void oneLateFounderIsRebuiltByTheOthers() {
        start(member(2, UNTIL, ""), UNTIL);
        assertEquals(Standing.VOTE_LOST, standingOf(2));
        start(member(0, UNTIL, ""), IN_TIME);
        start(member(1, UNTIL, ""), IN_TIME);

        await().atMost(PATIENCE).until(() -> nodes.getFirst().raft().status().voter());
        assertEquals(5, nodes.getFirst().submit(new Command("ada", 5, null), PATIENCE).orElseThrow().balance());
    }

    @Test
    void twoLateFoundersElectNobody() {
        start(member(0, UNTIL, ""), IN_TIME);
        start(member(1, UNTIL, ""), UNTIL);
        start(member(2, UNTIL, ""), UNTIL);

        await().atMost(PATIENCE).until(() -> nodes.getFirst().raft().status().quorumTrouble().orElse(""),
            trouble -> trouble.startsWith("no leader can be elected"));
    }

    @Test
    void aNewTimeMakesNoFounderOfADirectoryThatCameLate() {
        start(member(0, UNTIL, ""), UNTIL);
        closeAll();
        start(member(0, UNTIL.plusSeconds(60), ""), UNTIL);
        assertEquals(Standing.VOTE_LOST, standingOf(0));
    }

    @Test
    void withoutATimeNothingIsFounded() {
        start(member(0, null, ""), IN_TIME);
        assertEquals(Standing.VOTE_LOST, standingOf(0));
    }

    @Test
    void aRestoredGroupIsNeverFoundedAgain() {
        start(member(0, UNTIL, "c0ffee"), IN_TIME);
        assertEquals(Standing.VOTE_LOST, standingOf(0));
        assertEquals(0xc0ffee, nodes.getFirst().raft().status().clusterId());
    }

    @Test
    void aDistantTimeStopsOnlyAnEmptyDirectory() {
        final Instant earliest = UNTIL.minus(Duration.ofHours(1));
        final String refusal = assertThrows(IllegalArgumentException.class,
            () -> start(member(0, UNTIL, ""), earliest.minusMillis(1))).getMessage();
        assertTrue(refusal.startsWith("ledger.found-until is 2030-01-01T12:00:00Z, more than an hour"), refusal);
        assertTrue(MmapStorage.isEmpty(dirOf(0)));

        start(member(0, UNTIL, ""), earliest);
        closeAll();
        start(member(0, UNTIL, ""), Instant.EPOCH);
        assertEquals(Standing.VOTER, standingOf(0));
    }

    @Test
    void aDamagedDirectoryWaitsForAnOperator() throws IOException {
        start(member(0, UNTIL, ""), IN_TIME);
        closeAll();
        Files.delete(dirOf(0).resolve("vote"));

        assertThrows(RaftException.class, () -> start(member(0, UNTIL, ""), UNTIL));
        assertFalse(MmapStorage.isFormatted(dirOf(0)));
    }

    private Member member(int id, Instant foundUntil, String clusterId) {
        return new Member(id, members, dirOf(id).toString(), false, foundUntil, clusterId, null, null, null);
    }

    private void start(Member member, Instant now) {
        nodes.add(new LedgerNode(member.builderAt(now)));
    }

    private Standing standingOf(int id) {
        return MmapStorage.identityOf(dirOf(id)).orElseThrow().standing();
    }

    private Path dirOf(int id) {
        return dir.resolve("member" + id);
    }
}
