package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

import io.balsa.raft.internal.session.SessionEntry;
import io.balsa.raft.internal.session.SessionMachine;
import io.balsa.raft.shared.MemoryBudget;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Which replies a member keeps within its bound in bytes. A command names the length of its reply. */
class ReplyBytesTest {
    private static final int BOUND = 10_000;
    private static final SubmitOutcome<?> GONE = new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.REPLY_GONE);

    private final Member member = new Member(BOUND);

    /** Counts the commands that it is given. */
    private static final class Counter implements StateMachine<Integer> {
        private int count;

        @Override
        public Integer apply(long index, long term, DirectBuffer command, int offset, int length) {
            count++;
            return ByteBuffer.wrap(command.byteArray()).getInt(offset);
        }

        @Override
        public Optional<View> freeze() {
            final byte[] frozen = ByteBuffer.allocate(Integer.BYTES).putInt(count).array();
            return Optional.of(out -> out.write(frozen));
        }

        @Override
        public void restore(InputStream in) throws IOException {
            count = ByteBuffer.wrap(in.readAllBytes()).getInt();
        }

        @Override
        public long stateHash() {
            return count + 1L;
        }
    }

    private static final class Member {
        private final Counter counter = new Counter();
        private final SessionMachine<Integer> machine;
        private long index;

        Member(long bound) {
            machine = new SessionMachine<>(counter, Codec.of(length -> new byte[length], bytes -> bytes.length),
                SessionLimits.DEFAULT.withReplyBytes(bound));
        }

        SubmitOutcome<?> apply(byte[] entry) {
            return machine.apply(++index, 1, new SessionEntry(new UnsafeBuffer(entry), 0, entry.length)).outcome();
        }

        long open() {
            return (Long) apply(SessionEntry.open(7, index, new SessionLimits(8, 500))).orElseThrow();
        }

        SubmitOutcome<?> command(long session, long sequence, int replyBytes) {
            return apply(entry(new CommandId(session, sequence, 1), replyBytes));
        }

        void restore(byte[] snapshot, long itsIndex) throws IOException {
            machine.restore(new ByteArrayInputStream(snapshot));
            index = itsIndex;
        }

        byte[] snapshot() throws IOException {
            return written(machine.freeze().orElseThrow());
        }

        /** Repeats the first commands of a session, and returns those whose replies are kept. */
        List<Integer> kept(long session, int commands) {
            return IntStream.rangeClosed(1, commands).filter(sequence -> !command(session, sequence, 0).equals(GONE))
                .boxed().toList();
        }

        long bytes() {
            return machine.replies().bytes();
        }
    }

    private static byte[] entry(CommandId id, int replyBytes) {
        return SessionEntry.ordered(7, 1, id, ByteBuffer.allocate(Integer.BYTES).putInt(replyBytes).array());
    }

    private static byte[] written(StateMachine.View view) throws IOException {
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        view.writeTo(out);
        view.release();
        return out.toByteArray();
    }

    private static long fill(Member one, int commands, int replyBytes) {
        final long session = one.open();
        for (int sequence = 1; sequence <= commands; sequence++) {
            assertEquals(replyBytes, one.command(session, sequence, replyBytes).orElseThrow());
        }
        return session;
    }

    @Test
    void theFirstCallerGetsEachReplyAndARepetitionOnlyThoseThatFit() throws IOException {
        final long session = fill(member, 20, 3_000);
        assertEquals(BOUND + 1, member.command(session, 21, BOUND + 1).orElseThrow());
        assertEquals(new RaftMetrics.Replies(9_000, BOUND, 18), member.machine.replies());
        assertEquals(List.of(18, 19, 20), member.kept(session, 21));
        assertEquals(21, member.counter.count);
        assertTrue(member.snapshot().length < BOUND);
    }

    @Test
    void largeRepliesGoBeforeOlderSmallOnes() {
        final long small = fill(member, 10, 40);
        final long large = fill(member, 10, 4_000);
        assertEquals(10, member.kept(small, 10).size());
        assertEquals(List.of(9, 10), member.kept(large, 10));
    }

    @Test
    void abandonedRepliesGoBeforeLargerOnesOfABusyClient() {
        final long abandoned = fill(member, 99, 100);
        final long busy = member.open();
        for (int sequence = 1; sequence <= 200; sequence++) {
            final int first = Math.max(1, sequence - 3);
            member.apply(entry(new CommandId(busy, sequence, first), 500));
            assertEquals(500, member.apply(entry(new CommandId(busy, first, first), 0)).orElseThrow());
        }
        assertEquals(80, member.kept(abandoned, 99).size());
    }

    @Test
    void shortRepliesNeedNoRoom() {
        final Member poor = new Member(0);
        assertEquals(List.of(1, 2), poor.kept(fill(poor, 2, 16), 2));
        assertEquals(List.of(), poor.kept(fill(poor, 2, 17), 2));
    }

    @Test
    void closingAndMovingOnGiveTheBytesBack() {
        final long closed = fill(member, 2, 1_000);
        final long open = fill(member, 2, 2_000);
        member.apply(SessionEntry.close(7, 1, closed));
        assertEquals(4_000, member.bytes());
        member.apply(entry(new CommandId(open, 3), 1));
        assertEquals(new RaftMetrics.Replies(0, BOUND, 0), member.machine.replies());
    }

    @Test
    void aSnapshotOfAnUnboundedMemberIsReadWithinTheBound() throws IOException {
        final Member rich = new Member(Long.MAX_VALUE);
        final long session = fill(rich, 100, 3_000);
        fill(member, 3, 3_000);
        member.restore(rich.snapshot(), rich.index);
        assertEquals(rich.machine.stateHash(), member.machine.stateHash());
        assertEquals(9_000, member.bytes());
        assertEquals(List.of(98, 99, 100), member.kept(session, 100));
    }

    @Test
    void whatOnlyAViewHoldsIsCountedUntilItsReleaseAndGoesFirst() throws IOException {
        final long closed = fill(member, 3, 3_000);
        final long hash = member.machine.stateHash();
        final long frozenIndex = member.index;
        final StateMachine.View view = member.machine.freeze().orElseThrow();
        member.apply(SessionEntry.close(7, 1, closed));
        assertEquals(9_000, member.bytes());
        fill(member, 1, 6_000);
        assertEquals(new RaftMetrics.Replies(9_000, BOUND, 0), member.machine.replies());
        final byte[] snapshot = written(view);
        assertEquals(6_000, member.bytes());

        member.restore(snapshot, frozenIndex);
        assertEquals(hash, member.machine.stateHash());
        assertEquals(List.of(3), member.kept(closed, 3));
    }

    @Test
    void membersWithOtherBoundsApplyTheSameAndHaveOneHash() throws IOException {
        final SplittableRandom random = new SplittableRandom(1);
        final Member rich = new Member(Long.MAX_VALUE);
        final long[] sessions = new long[10];
        final int[] last = new int[sessions.length];
        StateMachine.View view = member.machine.freeze().orElseThrow();
        for (int step = 0; step < 10_000; step++) {
            final int client = random.nextInt(sessions.length);
            final int choice = random.nextInt(100);
            if (choice < 3) {
                sessions[client] = member.open();
                assertEquals(sessions[client], rich.open());
                last[client] = 0;
            } else if (choice < 5) {
                assertTrue(written(view).length < BOUND + 500 * (20 + 16) + 1_000);
                view = member.machine.freeze().orElseThrow();
            } else if (choice < 6) {
                member.restore((random.nextBoolean() ? rich : member).snapshot(), rich.index);
            } else {
                final int sequence = choice < 30 ? 1 + random.nextInt(last[client] + 1) : ++last[client];
                final byte[] entry = choice < 7 ? SessionEntry.close(7, 1, sessions[client])
                    : entry(new CommandId(sessions[client], sequence, choice > 95 ? sequence : 1),
                        random.nextInt(1 << random.nextInt(15)));
                final int before = rich.counter.count;
                final SubmitOutcome<?> expected = rich.apply(entry);
                final SubmitOutcome<?> outcome = member.apply(entry);
                assertTrue(outcome.equals(expected) || (outcome.equals(GONE) && rich.counter.count == before));
            }
            assertEquals(rich.machine.stateHash(), member.machine.stateHash(), "step " + step);
            assertTrue(member.bytes() <= BOUND, "step " + step);
        }
        assertTrue(member.machine.replies().dropped() > 1_000);
        view.release();
        for (final long session : sessions) {
            member.apply(SessionEntry.close(7, 1, session));
        }
        IntStream.range(0, 8).forEach(any -> member.open());
        assertEquals(0, member.bytes());
    }

    @Test
    void aNegativeBoundIsRefused() {
        assertEquals("session limits: replyBytes is at least 0, not -1",
            assertThrows(IllegalArgumentException.class, () -> SessionLimits.DEFAULT.withReplyBytes(-1)).getMessage());
    }

    @Test
    void membersOfAHostDivideItsBudgetAndKeepTheirState() throws IOException {
        final MemoryBudget host = new MemoryBudget(BOUND, () -> 0);
        final Member early = new Member(SessionLimits.DEFAULT.replyBytes());
        final Member late = new Member(SessionLimits.DEFAULT.replyBytes());
        final Member withOwnBound = new Member(5 * BOUND);
        long session = 0;
        for (final Member one : List.of(early, late, withOwnBound)) {
            one.machine.shareReplies(host.newShare());
            session = one.open();
            for (int sequence = 1; sequence <= 30; sequence++) {
                assertEquals(1_000, one.command(session, sequence, 1_000).orElseThrow());
                assertTrue(host.usedBytes() <= 2 * BOUND);
            }
        }
        early.machine.settleReplies();
        late.machine.settleReplies();
        assertEquals(List.of(5_000L, 5_000L, 30_000L), List.of(early.bytes(), late.bytes(), withOwnBound.bytes()));
        member.restore(early.snapshot(), early.index);
        assertEquals(withOwnBound.machine.stateHash(), member.machine.stateHash());
        assertEquals(List.of(26, 27, 28, 29, 30), early.kept(session, 30));
        assertEquals(30, early.counter.count);
    }
}
