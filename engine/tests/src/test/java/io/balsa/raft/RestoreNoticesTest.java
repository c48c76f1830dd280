package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.balsa.raft.internal.LoggedWarnings;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.StateMachine;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what a member logs when it starts from a snapshot. */
class RestoreNoticesTest {
    private static final int BYTES = 20_000;

    private final AgentGroup group = new AgentGroup(1, 256, 256, 64 << 10,
        id -> new Reader(InputStream::readAllBytes), AgentGroup.MANUAL_SNAPSHOTS);
    private long index;

    private interface Restoring {
        void readFrom(InputStream state) throws IOException;
    }

    private record Reader(Restoring restoring) implements StateMachine<Long> {
        @Override
        public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
            return index;
        }

        @Override
        public Optional<View> freeze() {
            return Optional.of(out -> out.write(new byte[BYTES]));
        }

        @Override
        public void restore(InputStream state) throws IOException {
            restoring.readFrom(state);
        }
    }

    @BeforeEach
    void takeASnapshot() {
        AgentGroup.offer(group.elect(1), 3, 8);
        group.runsFor(100);
        final CompletableFuture<Long> snapshot = group.agent(1).takeSnapshot();
        group.runsUntil(snapshot::isDone, "a snapshot");
        index = snapshot.join();
    }

    private List<String> warningsOf(Restoring restoring) {
        return warningsOfStart(new Reader(restoring));
    }

    private List<String> warningsOfStart(StateMachine<Long> machine) {
        return LoggedLines.of(StateMachine.class, () -> {
            group.restarts(1, machine);
            group.runsFor(100);
            assertTrue(group.agent(1).status().appliedIndex() >= index, "the member goes on");
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 9, BYTES - 1})
    void unreadBytesAreCounted(int read) {
        assertLinesMatch(List.of(".*-1: restore has left " + (BYTES - read) + " bytes of the snapshot of entry " + index
            + " unread: .*"), warningsOf(state -> state.readNBytes(read)));
    }

    /** The sessions look at the first 16 bytes of a snapshot, even of one that holds no table. */
    @ParameterizedTest
    @ValueSource(ints = {0, 9, 16, BYTES - 1})
    void unreadBytesAreCountedBehindSessionsEvenIfTheStreamIsClosed(int read) {
        assertLinesMatch(List.of(".*-1: restore has left " + (BYTES - read) + " bytes .*"),
            warningsOfStart(ExactlyOnce.of(new Reader(state -> {
                try (state) {
                    state.readNBytes(read);
                }
            }), Codec.LONG)));
    }

    @Test
    void aRestoreThatTakesAllBytesBehindSessionsIsSound() {
        assertEquals(List.of(), warningsOfStart(ExactlyOnce.of(new Reader(InputStream::readAllBytes), Codec.LONG)));
    }

    @Test
    void aRestoreThatTakesAllBytesIsSoundEvenIfItClosesTheStream() {
        assertEquals(List.of(), warningsOf(state -> state.readNBytes(BYTES)));
        assertEquals(List.of(), warningsOf(state -> state.skipNBytes(BYTES)));
        assertEquals(List.of(), warningsOf(state -> {
            try (state) {
                state.readAllBytes();
            }
        }));
    }

    @Test
    void theBeginningIsLoggedDuringTheRestoreAndTheEndAfterIt() {
        final List<String> during = new ArrayList<>();
        final LoggedWarnings[] log = new LoggedWarnings[1];
        group.restarts(1, new Reader(state -> {
            during.addAll(log[0].pollAll());
            group.callKeepsTheLoop(1, 7);
            state.readAllBytes();
        }));
        log[0] = new LoggedWarnings(group.parts(1));
        group.runsFor(100);
        assertLinesMatch(List.of(".*node 1: restores the snapshot of entry " + index + ", which has \\d+ bytes"),
            during);
        assertLinesMatch(List.of(".*node 1: has restored the snapshot of entry " + index + " in 7 ms"),
            log[0].pollAll());
        assertEquals(List.of(), log[0].pollAll());
    }
}
