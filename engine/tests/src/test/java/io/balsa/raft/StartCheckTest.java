package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;

import io.balsa.raft.internal.NodeReports;
import io.balsa.raft.internal.host.NoOpBudget;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.wire.DigestQuestionEncoder;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member's state is compared after its start, also in a quiet group, with as few no-ops as possible. */
class StartCheckTest {
    private static final int EVERY = 64;
    private static final int UNHASHED = -1;
    /** Exceeds the longest wait, which is five election timeouts of 300 ms. */
    private static final int LONG_MS = 2_000;

    private AgentGroup group;

    /** Adds a fee for each command. */
    private static final class Fees implements StateMachine<Long> {
        private final int fee;
        private final int hashVersion;
        private long sum = 1;

        Fees(int fee, int hashVersion) {
            this.fee = fee;
            this.hashVersion = hashVersion;
        }

        @Override
        public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
            sum += fee;
            return sum;
        }

        @Override
        public long stateHash() {
            return hashVersion == UNHASHED ? NO_HASH : sum;
        }

        @Override
        public int stateHashVersion() {
            return Math.max(0, hashVersion);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            sum = new DataInputStream(in).readLong();
        }

        @Override
        public Optional<View> freeze() {
            final long frozen = sum;
            return Optional.of(out -> new DataOutputStream(out).writeLong(frozen));
        }
    }

    private static Fees right() {
        return new Fees(1, 0);
    }

    private static Fees wrong() {
        return new Fees(2, 0);
    }

    private void found(int nodes, IntFunction<Fees> machines, UnaryOperator<RaftConfig.Builder> change) {
        group = new AgentGroup(nodes, 1 << 14, 256, 1 << 20, machines,
            config -> change.apply(AgentGroup.MANUAL_SNAPSHOTS.apply(config).stateHashEvery(EVERY)));
        group.nodesMayStop();
        group.cyclesTake(1);
        for (int id = 1; id <= nodes; id++) {
            group.restarts(id, machines.apply(id), storage -> storage.reopenedAtLevel(Levels.newest()));
        }
        group.elect(1);
        group.runsFor(200);
    }

    private void foundWithCommands() {
        found(3, id -> right(), config -> config);
        commit(10);
    }

    private void commit(int commands) {
        AgentGroup.offer(group.agent(1), commands, 8);
        group.runsFor(200);
    }

    private void await(CompletableFuture<?> future) {
        group.runsUntil(future::isDone, "the call is answered");
    }

    private long lastIndex() {
        return group.log(1).lastIndex();
    }

    private boolean waits(int id) {
        return NodeReports.metrics(group.parts(id), group.agent(id).status()).status().stateCheck().index() == -1;
    }

    private boolean refuses(int id) {
        return group.agent(id).status().stateCheck().mismatch().isPresent();
    }

    private void assertStopsUnready(int id) {
        group.runsUntil(() -> !waits(id) || !group.failureOf(id).isEmpty(), "the wait ends");
        assertFalse(group.failureOf(id).isEmpty(), "the wrong member is ready");
        assertTrue(group.failureOf(id).startsWith("the state of this node differs"), group.failureOf(id));
    }

    private void assertStartIsFree(Fees machine) {
        final long before = lastIndex();
        group.restarts(3, machine);
        group.runsFor(200);
        assertFalse(waits(3));
        group.runsFor(LONG_MS);
        assertEquals(before, lastIndex());
    }

    @Test
    void aWrongMemberStopsBeforeItIsReady() {
        foundWithCommands();
        group.restarts(3, wrong());
        assertStopsUnready(3);
        assertEquals(EVERY, lastIndex());
        assertFalse(refuses(1));
    }

    @Test
    void aLearnerIsCheckedToo() {
        foundWithCommands();
        await(group.agent(1).change(Change.remove(3)));
        await(group.agent(1).change(Change.addLearner(3, "")));
        group.runsFor(200);
        assertFalse(group.agent(3).status().voter());
        group.restarts(3, wrong());
        assertStopsUnready(3);
    }

    @Test
    void aMemberThatJoinsIsChecked() {
        foundWithCommands();
        await(group.agent(1).change(Change.remove(3)));
        group.restarts(3, wrong(), MemoryStorage::wiped);
        assertTrue(waits(3));
        await(group.agent(1).change(Change.addLearner(3, "")));
        assertStopsUnready(3);
        assertEquals(EVERY, lastIndex());
    }

    @Test
    void aRebuiltMemberIsChecked() {
        found(3, id -> right(), config -> config.rebuild(true));
        commit(10);
        group.restarts(3, wrong(), storage -> storage.wipedAs(Storage.Standing.VOTE_LOST));
        assertStopsUnready(3);
        assertEquals(EVERY, lastIndex());
    }

    @Test
    void anOlderCheckDoesNotCoverTheTail() {
        found(3, id -> right(), config -> config.stateHashEvery(16));
        commit(20);
        group.restarts(3, right());
        group.runsUntil(() -> !waits(3), "the wait ends");
        assertEquals(32, group.agent(3).status().stateCheck().agreedIndex());
    }

    /** The round after an election finds the difference sooner, but readiness does not wait for a late one. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewLeaderChecksItsOwnStart(boolean isRoundLate) {
        foundWithCommands();
        group.restarts(1, wrong());
        if (isRoundLate) {
            group.network.port(1).holdsTemplate = DigestQuestionEncoder.TEMPLATE_ID;
        }
        group.winsElection(1);
        assertStopsUnready(1);
    }

    @Test
    void aNewLeaderIsReadyOnceItsHashIsAgreed() {
        foundWithCommands();
        group.restarts(1, right());
        group.winsElection(1);
        group.runsUntil(() -> !waits(1), "the wait ends");
        assertEquals(EVERY, group.agent(1).status().stateCheck().agreedIndex());
    }

    @Test
    void aNewLeaderChecksAStartBeforeItsElection() {
        foundWithCommands();
        group.restarts(3, wrong());
        group.winsElection(2);
        assertStopsUnready(3);
    }

    @Test
    void aRestartOfAllFromSnapshotsFindsTheDifferenceAgain() {
        found(3, id -> new Fees(id, 0), config -> config);
        commit(EVERY);
        for (int id = 1; id <= 3; id++) {
            await(group.agent(id).takeSnapshot());
        }
        for (int id = 1; id <= 3; id++) {
            group.restarts(id, right());
        }
        group.runsUntil(() -> refuses(1) && refuses(2) && refuses(3), "all refuse");
        assertTrue(waits(1) && waits(2) && waits(3));
    }

    @Test
    void aFoundingAndAnElectionCauseNoCheck() {
        foundWithCommands();
        group.elect(2);
        assertFalse(waits(1) || waits(2) || waits(3));
        group.runsFor(LONG_MS);
        assertTrue(lastIndex() < EVERY);
    }

    @Test
    void furtherStartsUseTheSameCheck() {
        foundWithCommands();
        group.restarts(3, right());
        group.runsFor(LONG_MS);
        group.elect(2);
        assertEquals(EVERY + 1, lastIndex());
        assertStartIsFree(right());
        group.restarts(3, wrong());
        assertStopsUnready(3);
        assertEquals(EVERY + 1, lastIndex());
    }

    @Test
    void aRolloutOfANewHashVersionIsCheckedOnceAMajorityHasIt() {
        foundWithCommands();
        for (int id = 3; id >= 2; id--) {
            group.restarts(id, new Fees(1, 1));
            group.runsFor(LONG_MS);
            assertFalse(waits(id));
        }
        assertEquals(2 * EVERY, lastIndex());
        group.restarts(1, new Fees(2, 1));
        group.winsElection(2);
        assertStopsUnready(1);
    }

    @Test
    void aFaultyMajorityIsRepairedByRestartingAllMembersTogether() {
        found(3, id -> wrong(), config -> config);
        commit(10);
        group.restarts(3, right());
        assertStopsUnready(3);

        for (int id = 1; id <= 3; id++) {
            group.restarts(id, right());
        }
        group.runsFor(LONG_MS);
        for (int id = 1; id <= 3; id++) {
            assertEquals(new RaftStatus.StateCheck(EVERY, 11, EVERY, 11, Optional.empty()),
                group.agent(id).status().stateCheck());
        }
    }

    @Test
    void aBusyGroupNeedsNoNoOps() {
        foundWithCommands();
        final long before = lastIndex();
        group.restarts(3, right());
        group.runsFor(200);
        commit(EVERY);
        assertFalse(waits(3));
        group.runsFor(LONG_MS);
        assertEquals(before + EVERY, lastIndex());
    }

    @Test
    void aGroupWithoutCommandsIsNotChecked() {
        found(3, id -> right(), config -> config);
        assertStartIsFree(right());
    }

    @Test
    void aMachineWithoutAHashIsNotChecked() {
        found(3, id -> new Fees(1, UNHASHED), config -> config);
        commit(10);
        assertStartIsFree(new Fees(1, UNHASHED));
    }

    @Test
    void aGroupWithoutOwnEntriesIsNotChecked() {
        found(3, id -> right(), config -> config.noOpPerTerm(false));
        commit(10);
        assertStartIsFree(right());
    }

    @Test
    void aDistantCheckIsLeftToTheCommands() {
        found(3, id -> right(), config -> config.stateHashEvery(4_200));
        commit(10);
        assertStartIsFree(right());
        commit(100);
        group.restarts(3, wrong());
        assertStopsUnready(3);
    }

    @Test
    void aLoneMemberIsNotChecked() {
        found(1, id -> right(), config -> config);
        commit(10);
        group.restarts(1, right());
        group.runsFor(LONG_MS);
        assertTrue(lastIndex() < EVERY);
    }

    @Test
    void theWaitEndsUnderALeaderThatStartsNoCheckButTheRequestStays() {
        foundWithCommands();
        group.parts(1).freshCheck.admitBy(noOps -> false);
        group.restarts(3, wrong());
        group.runsFor(1_400);
        assertTrue(waits(3));
        assertEquals(RaftStatus.StateCheck.NONE, group.agent(3).status().stateCheck());
        group.runsFor(300);
        assertFalse(waits(3));
        group.winsElection(2);
        group.runsUntil(() -> waits(3) || !group.failureOf(3).isEmpty(), "the next leader checks it");
        assertFalse(waits(3));
    }

    @Test
    void aHostGrants32FullChecksInAQuarterOfASecond() {
        final long[] nowNs = {0};
        final NoOpBudget budget = new NoOpBudget(() -> nowNs[0]);
        for (; nowNs[0] < 1_000_000_000; nowNs[0] += 250_000_000) {
            for (int check = 0; check < 40; check++) {
                assertEquals(check < 32, budget.take(1_024));
            }
        }
    }

    @Test
    void aLeaderWithoutAHashRefusesOnlyWhileTwoRunningVotersDiffer() {
        found(3, id -> new Fees(id, id == 1 ? UNHASHED : 0), config -> config);
        commit(EVERY);
        for (int ms = 0; ms < LONG_MS; ms++) {
            assertTrue(refuses(1));
            group.cycle();
        }
        group.suspends(3, true, () -> !refuses(1));
        group.runsUntil(() -> refuses(1), "the voter is back with its hash");
        group.restarts(3, new Fees(3, UNHASHED));
        group.runsFor(LONG_MS);
        assertFalse(refuses(1) || refuses(2));
    }
}
