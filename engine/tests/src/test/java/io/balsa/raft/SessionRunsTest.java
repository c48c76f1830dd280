package io.balsa.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

import io.balsa.raft.internal.session.SessionEntry;
import io.balsa.raft.internal.session.SessionMachine;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.StateHash;
import io.balsa.raft.spi.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/**
 * Applies runs with gaps, repeats, passed-over entries, views, and sessions that close or expire within them. A second
 * member is restored before each entry, and so knows of no run. A third is restored too, and gets the commands without
 * the headers that a leader would leave out.
 */
class SessionRunsTest {
    private static final SessionLimits LIMITS = new SessionLimits(4, 40);
    private static final char NEXT = 9;
    /** Version 1.1.0 gives this hash of all state hashes and snapshots. */
    private static final long RECORDED = -3923258605315825565L;

    private final Random random = new Random(1);
    private final SessionMachine<String> member = new SessionMachine<>(new Echo(), Codec.STRING, LIMITS);
    private final SessionMachine<String> restored = new SessionMachine<>(new Echo(), Codec.STRING, LIMITS);
    private final SessionMachine<String> headless = new SessionMachine<>(new Echo(), Codec.STRING, LIMITS);
    private final List<Long> sessions = new ArrayList<>();
    private final Map<Long, Long> highestBySession = new HashMap<>();
    /** Tells where each command was applied or passed over. */
    private final Map<String, Long> indexByCommand = new HashMap<>();
    private final List<Frozen> views = new ArrayList<>();
    private long index;
    private long history;
    private Optional<CommandId> implied = Optional.empty();

    private record Frozen(StateMachine.View view, byte[] bytes) {
    }

    private static final class Echo implements StateMachine<String> {
        @Override
        public String apply(long index, long term, DirectBuffer command, int offset, int length) {
            return command.getStringWithoutLengthAscii(offset, length);
        }

        @Override
        public Optional<View> freeze() {
            return Optional.of(out -> {});
        }
    }

    @Test
    void aCommandTakesEffectOnceAndInItsOwnSessionWhereverRunsBegin() throws IOException {
        member.onLevel(Levels.CLOSED_SESSIONS);
        restored.onLevel(Levels.CLOSED_SESSIONS);
        headless.onLevel(Levels.RUNS);
        while (index < 10_000) {
            if (sessions.size() < LIMITS.sessions() || random.nextInt(5) == 0) {
                open();
            } else {
                applyRun(sessions.size() - 1 - random.nextInt(LIMITS.sessions()));
            }
        }
        for (final Frozen frozen : views) {
            assertArrayEquals(frozen.bytes(), bytesOf(frozen.view()));
        }
        assertTrue(indexByCommand.size() > 2_000, indexByCommand.size() + " commands took effect");
        assertEquals(RECORDED, history);
    }

    private void open() throws IOException {
        sessions.add((Long) apply(SessionEntry.open(7, index, LIMITS)).orElseThrow());
    }

    private void applyRun(int client) throws IOException {
        final long session = sessions.get(client);
        final long first = Math.max(1, highestBySession.getOrDefault(session, 0L) + 1 - random.nextInt(6));
        final long firstUnanswered = Math.max(1, first - random.nextInt(4));
        final long end = first + random.nextInt(30);
        for (long sequence = first; sequence < end; sequence++) {
            switch (random.nextInt(200)) {
                case 0 -> apply(SessionEntry.close(7, index, session));
                case 1, 2 -> open();
                default -> applyCommand(client, new CommandId(session, sequence, firstUnanswered));
            }
        }
    }

    private void applyCommand(int client, CommandId id) throws IOException {
        final String command = client + ":" + id.sequence() + ".".repeat((int) (id.sequence() % 16));
        final byte[] entry = client % 2 == 0 ? SessionEntry.command(7, index, id, command.getBytes(UTF_8))
            : SessionEntry.ordered(7, index, id, command.getBytes(UTF_8));
        final boolean passesOver = random.nextInt(50) == 0;
        final byte[] next = (NEXT + command).getBytes(UTF_8);
        final SubmitOutcome<?> outcome = apply(entry, implied.equals(Optional.of(id)) ? next : entry, passesOver);
        implied = Optional.of(new CommandId(id.session(), id.sequence() + 1, id.firstUnanswered()));
        if (outcome instanceof SubmitOutcome.Applied<?>) {
            indexByCommand.putIfAbsent(command, index);
            assertEquals(new SubmitOutcome.Applied<>(indexByCommand.get(command), command), outcome);
            highestBySession.merge(id.session(), id.sequence(), Math::max);
        } else if (passesOver && outcome.equals(new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.REPLY_GONE))) {
            indexByCommand.putIfAbsent(command, index);
        }
    }

    private SubmitOutcome<?> apply(byte[] request) throws IOException {
        implied = Optional.empty();
        return apply(request, request, false);
    }

    private SubmitOutcome<?> apply(byte[] bytes, byte[] shortest, boolean passesOver) throws IOException {
        final SessionEntry entry = new SessionEntry(new UnsafeBuffer(bytes), 0, bytes.length);
        final SubmitOutcome<?> outcome = member.apply(++index, 1, entry, passesOver).outcome();
        assertEquals(restored.apply(index, 1, entry, passesOver).outcome(), outcome, "entry " + index);
        final byte[] snapshot = bytesOf(restored.freeze().orElseThrow());
        restored.restoreSessions(new ByteArrayInputStream(snapshot));
        assertEquals(restored.stateHash(), member.stateHash(), "entry " + index);
        final SessionEntry shortEntry = new SessionEntry(new UnsafeBuffer(shortest), 0, shortest.length);
        final SessionMachine.Answer answer = assertDoesNotThrow(() -> headless.apply(index, 1, shortEntry, passesOver));
        assertEquals(List.of(outcome, 7L, index - 1), List.of(answer.outcome(), answer.origin(), answer.ticket()));
        final ByteArrayOutputStream mark = new ByteArrayOutputStream();
        headless.writeSessions(mark);
        headless.restoreSessions(new ByteArrayInputStream(mark.toByteArray()));
        assertEquals(member.stateHash(), headless.stateHash(), "entry " + index);
        if (random.nextInt(40) == 0) {
            views.add(new Frozen(member.freeze().orElseThrow(), snapshot));
        }
        history = StateHash.of(history, StateHash.of(member.stateHash(), StateHash.of(snapshot)));
        return outcome;
    }

    private static byte[] bytesOf(StateMachine.View view) throws IOException {
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        view.writeTo(out);
        view.release();
        return out.toByteArray();
    }
}
