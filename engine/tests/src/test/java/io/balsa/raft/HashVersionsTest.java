package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.StateHash;
import io.balsa.raft.spi.StateMachine;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes the state hash of a group that has sessions and snapshots, by rolling restarts. */
class HashVersionsTest {
    private static final int EVERY = 8;
    private static final int NONE = 0;
    private static final int SUM_OF_ZERO = -1;

    private final AgentGroup group = new AgentGroup(3, 1024, 1024, 64 << 10, id -> counter(NONE, 0),
        config -> config.stateHashEvery(EVERY).snapshotEveryBytes(0).keepLogBytes(0));
    private int leader;

    /** Counts commands, and has no hash. */
    private static class Counter implements StateMachine<Long> {
        long count;
        private final int version;

        Counter(int version) {
            this.version = version;
        }

        @Override
        public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
            return ++count;
        }

        @Override
        public int stateHashVersion() {
            return version;
        }

        @Override
        public Optional<View> freeze() {
            final long frozen = count;
            return Optional.of(out -> new DataOutputStream(out).writeLong(frozen));
        }

        @Override
        public void restore(InputStream state) throws IOException {
            count = new DataInputStream(state).readLong();
        }
    }

    /** Each other formula gives another digest. */
    private static StateMachine<Long> counter(int formula, int version) {
        return ExactlyOnce.of(formula == NONE ? new Counter(version) : new Counter(version) {
            @Override
            public long stateHash() {
                return formula == SUM_OF_ZERO ? NO_HASH : StateHash.of(formula, count);
            }
        }, Codec.LONG);
    }

    private <T> T await(CompletableFuture<T> future) {
        group.runsUntil(future::isDone, "an answer");
        return future.join();
    }

    private void found(int level) {
        group.nodesMayStop();
        for (int id = 1; id <= 3; id++) {
            group.restarts(id, counter(NONE, 0), storage -> storage.reopenedAtLevel(level));
        }
        leader = 1;
        group.elect(leader);
        group.runsFor(100);
        assertInstanceOf(ChangeOutcome.Done.class, await(group.agent(leader).change(Change.upgrade())));
        passChecks();
    }

    private void passChecks() {
        for (int i = 0; i < 2 * EVERY; i++) {
            await(group.agent(leader).submit(new byte[1], Duration.ofMinutes(1))).orElseThrow();
        }
        group.runsFor(120);
    }

    private void restart(int id, int formula, int version) {
        if (id == leader) {
            leader = id % 3 + 1;
            group.restarts(id, counter(formula, version));
            group.elect(leader);
        } else {
            group.restarts(id, counter(formula, version));
        }
        passChecks();
    }

    private void roll(int formula, int version) {
        for (int id = 1; id <= 3; id++) {
            await(group.agent(id).takeSnapshot());
            restart(id, formula, version);
            assertEquals("", group.failureOf(1) + group.failureOf(2) + group.failureOf(3));
            assertEquals(group.agent(leader).status().appliedIndex(), group.agent(id).status().appliedIndex());
            assertEquals(Optional.empty(), group.agent(leader).status().stateCheck().mismatch());
        }
    }

    private boolean isComparing() {
        final RaftStatus status = group.agent(leader).status();
        return status.stateCheck().agreedIndex() > status.appliedIndex() - EVERY;
    }

    @ParameterizedTest
    @ValueSource(ints = {Levels.SESSIONS, Levels.HASH_VERSIONS})
    @Tag("slow")
    void aHashIsAddedChangedAndRemoved(int level) {
        found(level);
        roll(1, 0);
        assertTrue(isComparing());
        roll(2, 1);
        assertEquals(level >= Levels.HASH_VERSIONS, isComparing(), "older members know no versions");
        roll(3, 2);
        roll(NONE, 0);
    }

    @Test
    void aMemberThatDiffersWithinOneVersionStops() {
        found(Levels.HASH_VERSIONS);
        restart(1, 1, 7);
        restart(2, 1, 7);
        restart(3, 2, 7);
        assertTrue(group.failureOf(3).startsWith("the state of this node differs"), group.failureOf(3));
        assertEquals("", group.failureOf(1) + group.failureOf(2));
    }

    @Test
    void twoThatDifferBesideAnotherVersionAreReportedAndKeepRunning() {
        found(Levels.HASH_VERSIONS);
        restart(1, 1, 0);
        restart(2, 2, 1);
        restart(3, 3, 1);
        assertEquals("", group.failureOf(1) + group.failureOf(2) + group.failureOf(3));
        assertTrue(group.agent(leader).status().stateCheck().mismatch().isPresent());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void aSnapshotOfTheSameVersionIsComparedAndTheAdviceWorks(int version) {
        found(Levels.HASH_VERSIONS);
        restart(3, 1, version);
        await(group.agent(3).takeSnapshot());
        restart(3, 2, version);
        assertTrue(group.failureOf(3).contains("raise stateHashVersion, which accepts the snapshot unchecked"),
            group.failureOf(3));
        restart(3, 2, version + 1);
        assertEquals("", group.failureOf(3));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void aMemberWarnsOnceOfSnapshotsWhoseHashTheRestoredStateLacks(int version) {
        found(Levels.HASH_VERSIONS);
        for (int id = 1; id <= 3; id++) {
            restart(id, 1, version);
        }
        final long index = await(group.agent(3).takeSnapshot());
        final List<String> lines = LoggedLines.of(StateMachine.class, () -> {
            restart(3, NONE, version);
            catchUpBySnapshot();
        });
        assertEquals(List.of("balsa-3: the state after entry " + index + " was stored with a hash and has none now, so"
            + " this node goes on with it unchecked; that is harmless if stateHash was removed"),
            lines.stream().filter(line -> line.contains("hash")).toList());
        assertEquals("", group.failureOf(3));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void aHashThatARestoreMakesZeroStopsTheMemberUnlessItsVersionIsRaised(int version) {
        found(Levels.HASH_VERSIONS);
        for (int id = 1; id <= 3; id++) {
            restart(id, 1, version);
        }
        await(group.agent(3).takeSnapshot());
        restart(3, SUM_OF_ZERO, version);
        assertTrue(group.failureOf(3).contains("it was stored with a hash, and stateHash is 0 now"),
            group.failureOf(3));
        restart(3, SUM_OF_ZERO, version + 1);
        assertEquals("", group.failureOf(3));
    }

    private void catchUpBySnapshot() {
        final int other = 3 - leader;
        group.network.cut(leader, 3);
        group.network.cut(other, 3);
        group.runsFor(400);
        passChecks();
        await(group.agent(leader).takeSnapshot());
        passChecks();
        group.network.heal();
        group.runsUntil(() -> group.agent(3).status().snapshots().installed() > 0
            && group.agent(3).status().appliedIndex() == group.agent(leader).status().appliedIndex(), "it catches up");
    }

    @Test
    void theDigestOfTheSessionsAloneIsNoHashToWarnOf() {
        found(Levels.HASH_VERSIONS);
        await(group.agent(3).takeSnapshot());
        assertEquals(List.of(), LoggedLines.of(StateMachine.class, () -> restart(3, NONE, 0)));
    }

    @Test
    void aHashThatTheLevelHidesIsNotLost() {
        found(Levels.SESSIONS);
        restart(3, 1, 0);
        await(group.agent(3).takeSnapshot());
        assertEquals(List.of(), LoggedLines.of(StateMachine.class, () -> restart(3, 2, 1)));
    }

    @Test
    void aVersionOutOfRangeIsRefused() {
        assertEquals("stateHashVersion: 0 to 65535, not -1",
            assertThrows(IllegalArgumentException.class, () -> group.restarts(1, counter(1, -1))).getMessage());
    }

    @Test
    void aViewThatThrowsIsBlamedInPlaceOfTheDisk() {
        group.restarts(1, new StateMachine<>() {
            @Override
            public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
                return index;
            }

            @Override
            public Optional<View> freeze() {
                return Optional.of(out -> {
                    throw new IOException("a null key");
                });
            }
        });
        group.elect(1);
        group.runsFor(100);
        assertEquals("no snapshot was taken: the state machine could not write its state (java.io.IOException: a null"
            + " key); the log stays as it is, fix the state machine's view",
            await(group.agent(1).takeSnapshot().handle((index, failure) -> failure.getMessage())));
    }
}
