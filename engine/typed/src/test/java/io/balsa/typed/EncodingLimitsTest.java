package io.balsa.typed;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

import io.balsa.node.BalsaNode;
import io.balsa.raft.CommandId;
import io.balsa.raft.CommandStream;
import io.balsa.raft.SessionLimits;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.StateMachine;
import io.balsa.typed.LiveSnapshotTest.Shifted;
import io.balsa.typed.internal.codec.Cbor;
import io.balsa.typed.internal.codec.CborOutput;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Checks that no accepted command or reply is too long for the heap, or too deep for the state. */
class EncodingLimitsTest {
    private static final List<Long> BILLION = Collections.nCopies(1_000_000_000, 1L << 40);
    private static final RecordCodec<Doc> CODEC = RecordCodec.of(Doc.class);
    private static final Codec<Doc> COMMANDS = RecordCodec.ofMachine(Docs.class).commands();

    /** {@code replied} is the number of elements in its reply. */
    record Doc(Doc quoted, List<Long> numbers, String text, int replied) {}

    record Stored(Doc doc) {}

    record Annotated(Shifted shifted, List<Long> numbers, Annotated quoted) {}

    private static final class Docs implements TypedMachine<Doc, List<Long>, FrozenMap<Long, Stored>> {
        private final StateMap<Long, Stored> docs = StateMap.of(Long.class, Stored.class);

        @Override
        public List<Long> apply(Doc doc) {
            if (depthOf(doc) <= Cbor.MAX_COMMAND_DEPTH) {
                docs.put(0L, new Stored(doc));
            }
            return Collections.nCopies(doc.replied(), BILLION.getFirst());
        }

        @Override
        public FrozenMap<Long, Stored> snapshot() {
            return docs.freeze();
        }

        @Override
        public void restore(FrozenMap<Long, Stored> state) {
            docs.restore(state);
        }
    }

    private static Doc nested(int depth) {
        return new Doc(depth == 1 ? null : nested(depth - 1), null, null, 1);
    }

    private static int depthOf(Doc doc) {
        return doc == null ? 0 : 1 + depthOf(doc.quoted());
    }

    private static Doc textOf(int length) {
        return new Doc(null, null, "a".repeat(length), 0);
    }

    private static void assertTooLong(Executable call) {
        final String message = assertThrows(IllegalArgumentException.class, call).getMessage();
        assertTrue(message.contains("takes more than 4194304 bytes"), message);
    }

    private static void assertTooDeep(Executable call) {
        final String message = assertThrows(IllegalArgumentException.class, call).getMessage();
        assertTrue(message.contains("nested more than 900 deep"), message);
    }

    @Test
    void aValueIsWholeUpToTheLimitAndExceedsItByOneByteBeyond() {
        for (final String unit : List.of("a", "\u00fc", "\uD83D")) {
            for (int count = 0; count < 300; count++) {
                final Doc doc = new Doc(null, null, unit.repeat(count), 0);
                final byte[] whole = CODEC.encodeExact(doc);
                final byte[] bytes = CODEC.encodeExact(doc, CborOutput.limitedTo(200, Cbor.MAX_DEPTH));
                assertEquals(Math.min(whole.length, 201), bytes.length);
                assertTrue(whole.length > 200 || Arrays.equals(whole, bytes));
            }
        }
    }

    @Test
    void aBufferServesTheNextValueAfterEitherLimit() {
        final CborOutput scratch = RecordCodec.newCommandOutput();
        CODEC.encodeExact(new Doc(null, BILLION, null, 0), scratch);
        assertTooDeep(() -> CODEC.encodeExact(nested(901), scratch));
        assertArrayEquals(CODEC.encodeExact(nested(900)), CODEC.encodeExact(nested(900), scratch));
    }

    @Test
    void aClientsCodecHasBothLimits() {
        assertTooLong(() -> COMMANDS.encode(new Doc(null, BILLION, null, 0)));
        final int room = RecordCodec.MAX_MESSAGE_BYTES - COMMANDS.encode(textOf(1 << 20)).length + (1 << 20);
        assertEquals(room, COMMANDS.decode(COMMANDS.encode(textOf(room))).text().length());
        assertTooLong(() -> COMMANDS.encode(textOf(room + 1)));
        assertEquals(room + 9, CODEC.decode(CODEC.exact().encode(textOf(room + 9))).text().length());
        assertEquals(900, depthOf(COMMANDS.decode(COMMANDS.encode(nested(900)))));
        assertTooDeep(() -> COMMANDS.encode(nested(901)));
    }

    @Test
    void theFormerFormHasBothLimitsToo() {
        final RecordCodec<Annotated> codec = RecordCodec.of(Annotated.class);
        final Shifted shifted = new Shifted(new long[1]);
        assertEquals(RecordCodec.MAX_MESSAGE_BYTES + 1,
            codec.encodeExact(new Annotated(shifted, BILLION, null), RecordCodec.newCommandOutput()).length);
        Annotated deep = null;
        for (int depth = 0; depth < 900; depth++) {
            deep = new Annotated(null, null, deep);
        }
        final Annotated deeper = new Annotated(shifted, null, deep);
        assertTooDeep(() -> codec.encodeExact(deeper, RecordCodec.newCommandOutput()));
    }

    @Test
    void theGuardRefusesADeepCommandThatTheLogStillDecodes() {
        final RecordGuard<Doc> guard = new RecordGuard<>(CODEC, Docs.class);
        final byte[] deepest = CODEC.encodeExact(nested(900));
        assertSame(deepest, guard.admit(deepest));
        assertTooDeep(() -> guard.admit(CODEC.encodeExact(nested(901))));
        final byte[] stored = CODEC.encodeExact(nested(Cbor.MAX_DEPTH));
        final StateMachine<List<Long>> machine = TypedNode.stateMachine(new Docs());
        assertEquals(1, machine.apply(1, 1, new UnsafeBuffer(stored), 0, stored.length).size());
    }

    @Test
    void theEncodingOfAReplyEndsBeyondWhatItsReceiverTakes() {
        final EncodedMachine<Doc, List<Long>, ?> machine = EncodedMachine.of(new Docs());
        assertTooLong(() -> machine.sentReplies().encode(BILLION));
        assertEquals((5 << 20) + 1,
            machine.replies(SessionLimits.DEFAULT.withReplyBytes(5 << 20)).encode(BILLION).length);
    }

    @Test
    @Tag("system")
    void aMemberRefusesWhatExceedsTheLimitsAndServesOn(@TempDir Path dir) {
        final SubmitOutcome<List<Long>> tooLarge = new SubmitOutcome.Rejected<>(SubmitOutcome.Reason.TOO_LARGE);
        final Doc huge = new Doc(null, BILLION, null, 0);
        try (TypedNode<Doc, List<Long>> node = TypedNode.start(BalsaNode.development(dir), new Docs());
             CommandStream<Doc, List<Long>> stream = node.stream()) {
            assertEquals(tooLarge, node.submit(huge, PATIENCE));
            assertEquals(tooLarge, stream.submitAsync(huge, PATIENCE).join());
            assertEquals(tooLarge, node.raft().submit(CODEC.exact().encode(textOf(5 << 20)), PATIENCE));
            assertTooDeep(() -> node.submit(nested(901), PATIENCE));
            assertTooDeep(() -> node.raft().submit(CODEC.encodeExact(nested(901)), PATIENCE));
            assertInstanceOf(SubmitOutcome.Applied.class, stream.submitAsync(nested(900), PATIENCE).join());
            assertTrue(node.raft().takeSnapshot().join() > 0);
        }
    }

    @Test
    @Tag("system")
    void aWaitingCallerGetsAReplyThatIsTooLongToKeep(@TempDir Path dir) {
        final SessionLimits limits = SessionLimits.DEFAULT.withReplyBytes(6 << 20);
        try (TypedNode<Doc, List<Long>> node = TypedNode.start(BalsaNode.development(dir), new Docs(), limits)) {
            final long session = node.openSession(PATIENCE).orElseThrow();
            final Doc kept = new Doc(null, null, null, 600_000);
            final Doc dropped = new Doc(null, null, null, BILLION.size());
            for (int call = 0; call < 2; call++) {
                assertEquals(600_000, node.submit(new CommandId(session, 1), kept, PATIENCE).orElseThrow().size());
            }
            assertEquals(BILLION.size(),
                node.submit(new CommandId(session, 2), dropped, PATIENCE).orElseThrow().size());
            assertEquals(new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.REPLY_GONE),
                node.submit(new CommandId(session, 2), dropped, PATIENCE));
        }
    }
}
