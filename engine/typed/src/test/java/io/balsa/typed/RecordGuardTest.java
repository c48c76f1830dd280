package io.balsa.typed;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.balsa.node.BalsaNode;
import io.balsa.raft.CommandId;
import io.balsa.raft.CommandStream;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftNode;
import io.balsa.raft.shared.PortBatch;
import io.balsa.raft.shared.member.NodeAccess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Raw bytes reach a typed node's log only if its machine can read them. */
class RecordGuardTest {
    private static final RecordCodec<Command> CODEC = RecordCodec.of(Command.class);
    private static final AtomicInteger MADE = new AtomicInteger();

    private final RecordGuard<Command> guard = new RecordGuard<>(CODEC, Count.class);

    sealed interface Command {}

    record Add(long amount) implements Command {
        Add {
            MADE.incrementAndGet();
        }
    }

    record Store(String name, byte[] value, List<Long> marks) implements Command {
    }

    record Then(Command next) implements Command {
    }

    record Lossy(@JsonIgnore String value) {
    }

    private static final class Count implements TypedMachine<Command, Long, Long> {
        private long count;

        @Override
        public Long apply(Command command) {
            return ++count;
        }

        @Override
        public Long snapshot() {
            return count;
        }

        @Override
        public void restore(Long state) {
            count = state;
        }
    }

    private static void assertRefused(Executable call) {
        final String message = assertThrows(IllegalArgumentException.class, call).getMessage();
        assertTrue(message.contains("RecordCodec.ofMachine(Count.class)") && message.lines().count() == 1
            && message.length() < 400, message);
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits);
    }

    @Test
    void nullFalseLengthsAndDeepNestingAreRefusedInBothForms() {
        final String store = "bf6553746f7265bf";
        for (final String form : List.of("", "e4")) {
            for (final String damage : List.of("", "f6", "ff", store + "646e616d657a7fffffff61",
                store + "6576616c75655b7fffffffffffffff", store + "656d61726b739a7fffffff01", "c0".repeat(100_000),
                "bf645468656ebf646e657874".repeat(50_000), "bf791000" + "0a".repeat(0x1000) + "bfffff")) {
                assertRefused(() -> guard.admit(hex(form + damage)));
            }
        }
    }

    @Test
    void everyTrailingByteIsRefusedInBothForms() {
        for (final byte[] bytes : List.of(CODEC.encode(new Add(5)), CODEC.exact().encode(new Add(5)))) {
            assertSame(bytes, guard.admit(bytes));
            for (int last = 0; last < 256; last++) {
                final byte[] longer = Arrays.copyOf(bytes, bytes.length + 1);
                longer[bytes.length] = (byte) last;
                assertRefused(() -> guard.admit(longer));
            }
        }
    }

    @Test
    void whatTheCodecWritesIsAdmittedAsItIs() {
        final Random random = new Random(1);
        for (int i = 0; i < 300; i++) {
            final byte[] bytes = CODEC.encode(CODEC.sample(random));
            assertSame(bytes, guard.admit(bytes));
        }
    }

    @Test
    void theExactFormIsLoggedAsItIs() {
        final RecordCodec<Lossy> lossy = RecordCodec.of(Lossy.class);
        final byte[] bytes = lossy.exact().encode(new Lossy("dropped by Jackson"));
        assertSame(bytes, new RecordGuard<>(lossy, Count.class).admit(bytes));
    }

    @Test
    void aDeepCommandIsLoggedInTheFormThatNeedsLessStack() {
        Command deep = new Add(1);
        for (int i = 0; i < 60; i++) {
            deep = new Then(deep);
        }
        assertArrayEquals(CODEC.exact().encode(deep), guard.admit(CODEC.encodeFormer(deep, false)));
    }

    @Test
    @Tag("system")
    void everyWayInIsGuardedAndTypedCallsAreDecodedOnlyToBeApplied(@TempDir Path dir) {
        final byte[] wrong = RecordCodec.of(Add.class).exact().encode(new Add(2));
        final Add add = new Add(2);
        final byte[] right = CODEC.exact().encode(add);
        try (TypedNode<Command, Long> node = TypedNode.start(BalsaNode.development(dir), new Count());
             CommandStream<byte[], Long> stream = node.raft().stream();
             CommandStream<Command, Long> typed = node.stream()) {
            final RaftNode<Long> raft = node.raft();
            final CommandId id = new CommandId(node.openSession(PATIENCE).orElseThrow(), 1);
            assertRefused(() -> raft.propose(wrong, PATIENCE));
            assertRefused(() -> raft.proposeAsync(wrong).join());
            assertRefused(() -> raft.submit(wrong, PATIENCE));
            assertRefused(() -> raft.submit(id, wrong, PATIENCE));
            assertRefused(() -> raft.submitAsync(wrong, PATIENCE).join());
            assertRefused(() -> raft.submitAsync(id, wrong, PATIENCE).join());
            assertRefused(() -> NodeAccess.of(raft).submitInOrder(id, PortBatch.ordered(List.of(right, wrong)),
                PATIENCE));
            assertRefused(() -> stream.submitAsync(wrong, PATIENCE).join());
            assertRefused(() -> NodeAccess.of(raft).guardedBy(command -> wrong).submit(right, PATIENCE));
            assertEquals(1, stream.submitAsync(right, PATIENCE).join().orElseThrow());
            assertEquals(2, ((Outcome.Committed<Long>) raft.propose(right, PATIENCE)).reply());

            MADE.set(0);
            assertEquals(3, node.submit(add, PATIENCE).orElseThrow());
            assertEquals(4, typed.submitAsync(add, PATIENCE).join().orElseThrow());
            assertEquals(4, MADE.get(), "for each, one check of the constructor while writing, and one decoding");
        }
    }
}
