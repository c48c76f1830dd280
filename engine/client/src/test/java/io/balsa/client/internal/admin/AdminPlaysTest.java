package io.balsa.client.internal.admin;

import static io.balsa.client.internal.admin.AdminLab.LONG;
import static io.balsa.client.internal.admin.AdminLab.fetch;
import static io.balsa.client.internal.admin.AdminLab.lease;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.balsa.client.AdminException;
import io.balsa.client.shared.Downloads;
import io.balsa.raft.Change;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.OpenSnapshot;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.testkit.SimLab;
import io.balsa.raft.testkit.internal.SimAdmins;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Administration in virtual time, with single requests and answers held back or lost. */
class AdminPlaysTest {
    private static final Duration SHORT = Duration.ofMillis(100);

    private final AdminLab group = new AdminLab(1);
    private final SimLab<Long> lab = group.lab;
    private final int leader = group.leader().nodeId();
    private final int follower = (leader + 1) % 3;
    private final SimAdmins.Client one = group.admins.connect(leader);
    private final SimAdmins.Client other = group.admins.connect(follower);

    @BeforeEach
    void heal() {
        group.admins.heal();
    }

    @AfterEach
    void end() {
        group.close();
    }

    private static WantedChange members(Change change) {
        return new WantedChange.OfMembers(change);
    }

    private static void done(SimAdmins.Client client, WantedChange change) {
        assertInstanceOf(ChangeOutcome.Done.class, client.calls.change(change, LONG));
    }

    private static void assertSays(String words, Executable call) {
        final String message = assertThrows(RaftException.class, call).getMessage();
        assertTrue(message.contains(words), message);
    }

    private <T> CompletableFuture<T> begin(Supplier<T> call) {
        return CompletableFuture.supplyAsync(call, task -> lab.fork("admin", task));
    }

    private void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            lab.sleep(1);
        }
    }

    private <T> T await(CompletableFuture<T> call) {
        await(call::isDone);
        return call.join();
    }

    private long leaseMs() {
        return group.members().membership().lease().toMillis();
    }

    @Test
    void aLateChangeUndoesNothing() {
        one.hold(AdminOperations.CHANGE);
        assertInstanceOf(ChangeOutcome.Unknown.class, one.calls.change(lease(10), SHORT));
        done(other, lease(20));
        one.release();
        lab.sleep(1_000);
        assertEquals(20, leaseMs());
    }

    @Test
    void aLateAddDoesNotUndoARemoveThatWroteNothing() {
        final int leaving = (leader + 2) % 3;
        done(other, members(Change.remove(leaving)));
        one.hold(AdminOperations.CHANGE);
        final WantedChange add = members(Change.addLearner(leaving, group.admins.address(leaving)));
        assertInstanceOf(ChangeOutcome.Unknown.class, one.calls.change(add, SHORT));
        done(other, members(Change.remove(leaving)));
        one.release();
        lab.sleep(1_000);
        assertTrue(group.members().membership().find(leaving).isEmpty());
    }

    @Test
    void aChangeThatWasOvertakenIsAskedAgainWhileItsCallerWaits() {
        one.hold(AdminOperations.CHANGE);
        final CompletableFuture<ChangeOutcome> outcome = begin(() -> one.calls.change(lease(10), LONG));
        await(one::holdsSome);
        done(other, lease(20));
        one.release();
        assertInstanceOf(ChangeOutcome.Done.class, await(outcome));
        assertEquals(10, leaseMs());
    }

    @Test
    void aChangeThatWasMadeAndUndoneIsNotMadeAgain() {
        one.loseAnswers(AdminOperations.CHANGE);
        final CompletableFuture<ChangeOutcome> outcome = begin(() -> one.calls.change(lease(10), LONG));
        await(() -> leaseMs() == 10);
        done(other, lease(20));
        lab.sleep(3_000); // its caller gives that job up
        one.release();
        assertInstanceOf(ChangeOutcome.Unknown.class, await(outcome));
        assertEquals(20, leaseMs());
    }

    @Test
    void aLostAnswerIsRepeated() {
        one.loseAnswers(AdminOperations.CHANGE);
        final CompletableFuture<ChangeOutcome> outcome = begin(() -> one.calls.change(lease(10), LONG));
        await(() -> leaseMs() == 10);
        final long index = group.members().index();
        done(other, lease(20));
        one.release();
        assertEquals(index, assertInstanceOf(ChangeOutcome.Done.class, await(outcome)).index());
        assertEquals(20, leaseMs());
    }

    @Test
    void aChangeGoesOnAtTheNextLeader() {
        one.hold(AdminOperations.CHANGE);
        final CompletableFuture<ChangeOutcome> outcome = begin(() -> one.calls.change(lease(10), LONG));
        await(one::holdsSome);
        lab.crash(leader);
        one.release();
        assertInstanceOf(ChangeOutcome.Done.class, await(outcome));
        assertEquals(10, leaseMs());
    }

    @Test
    void aChangeWaitsForItsNewcomerUntilItIsCancelled() {
        final int leaving = (leader + 2) % 3;
        done(other, members(Change.remove(leaving)));
        lab.crash(leaving);
        final CompletableFuture<ChangeOutcome> outcome =
            begin(() -> one.calls.change(members(Change.add(leaving, group.admins.address(leaving))), LONG));
        lab.sleep(10_000);
        assertFalse(outcome.isDone());
        done(other, members(Change.cancel()));
        assertTrue(assertInstanceOf(ChangeOutcome.Refused.class, await(outcome)).reason().contains("cancelled"));
    }

    @Test
    void aLeaderThatIsCutOffDoesNotPassForTheLeader() {
        lab.disconnect(leader);
        assertEquals(lab.status(leader).orElseThrow().members(),
            one.calls.status(group.admins.port(leader), LONG).members());
        assertNotEquals(leader, one.calls.leaderStatus(LONG).nodeId());
    }

    @Test
    void withoutALeaderNothingIsChanged() {
        lab.crash(leader);
        lab.crash(follower);
        assertFalse(assertThrows(AdminException.class, () -> one.calls.change(lease(10), Duration.ofMinutes(5)))
            .isRefusal());
        assertTrue(lab.nowMs() < 60_000);
    }

    @Test
    void leadershipMovesOrTheReasonIsGiven() {
        assertEquals(Optional.empty(), other.calls.handOver(OptionalInt.of(follower), LONG));
        assertEquals(follower, group.leader().nodeId());
        assertEquals(Optional.empty(), other.calls.handOver(OptionalInt.of(follower), LONG));
        assertTrue(other.calls.handOver(OptionalInt.of(7), LONG).orElseThrow().contains("node 7 is no voter"));
        assertEquals(Optional.empty(), other.calls.handOver(OptionalInt.empty(), LONG));
        assertNotEquals(follower, group.leader().nodeId());
    }

    @Test
    void aLateHandOverDeposesNoLaterLeader() {
        one.hold(AdminOperations.HAND_OVER);
        assertThrows(AdminException.class, () -> one.calls.handOver(OptionalInt.empty(), SHORT));
        assertEquals(Optional.empty(), other.calls.handOver(OptionalInt.of(follower), LONG));
        assertEquals(Optional.empty(), other.calls.handOver(OptionalInt.of(leader), LONG));
        final RaftStatus before = group.leader();
        lab.sleep(1_000);
        one.release();
        lab.sleep(1_000);
        assertEquals(before.term(), group.leader().term());
    }

    @Test
    void aBackupHoldsAllThatWasAcknowledged() {
        group.commit();
        lab.disconnect(follower);
        final long acknowledged = group.commit();
        assertThrows(AdminException.class,
            () -> other.calls.backup(Optional.of(group.admins.port(follower)), Duration.ofSeconds(2)));
        assertTrue(fetch(other.calls.backup(Optional.empty(), LONG)) >= acknowledged);
    }

    @Test
    void aSnapshotFromBeforeTheReadIsNoBackup() {
        final long older = other.calls.takeSnapshot(group.admins.port(follower), LONG);
        assertEquals(older, lab.status(follower).orElseThrow().snapshots().index());
        group.commit();
        other.hold(AdminOperations.BACKUP_OPEN);
        final CompletableFuture<OpenSnapshot> backup =
            begin(() -> other.calls.backup(Optional.of(group.admins.port(follower)), LONG));
        await(other::holdsSome);
        lab.restart(follower);
        other.release();
        await(backup::isDone);
        assertTrue(backup.isCompletedExceptionally());
        assertTrue(backup.exceptionNow().getMessage().contains("before the acknowledged entry"), backup::toString);
    }

    @Test
    void aBackupOutlivesNewerSnapshots() {
        final OpenSnapshot backup = one.calls.backup(Optional.of(group.admins.port(leader)), LONG);
        for (int newer = 0; newer < 3; newer++) {
            group.commit();
            other.calls.takeSnapshot(group.admins.port(leader), LONG);
        }
        assertTrue(fetch(backup) < group.leader().snapshots().index());
    }

    @Test
    void abandonedBackupsGiveTheirPlacesBack() {
        final Supplier<OpenSnapshot> backup = () -> one.calls.backup(Optional.of(group.admins.port(leader)), LONG);
        final List<OpenSnapshot> open = Stream.generate(backup).limit(Downloads.MAX_OPEN).toList();
        assertSays("fetch a backup of it already", backup::get);
        open.getFirst().close();
        fetch(backup.get());
        lab.sleep(2 * Downloads.IDLE.toMillis());
        assertSays("begin again", () -> fetch(open.getLast()));
        Stream.generate(backup).limit(Downloads.MAX_OPEN).toList().forEach(AdminLab::fetch);
    }
}
