package io.balsa.typed;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Logger;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.StorageException;
import io.balsa.raft.spi.Versioned;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.pcollections.TreePMap;
import org.pcollections.TreePVector;

/** Marks keep additions out of the log and the snapshots until their version. */
class SinceTest {
    private static final RecordCodec<Command> COMMANDS = RecordCodec.of(Command.class);

    private final Till till = new Till(3);
    private final EncodedMachine<Command, Receipt, State> machine = EncodedMachine.of(till);
    private final Versioned versions = machine.versioned().orElseThrow();

    sealed interface Command {}

    record Pay(long cents, @Since(1) int tip, @Since(2) Optional<String> note, @Since(3) List<String> tags)
        implements Command {
    }

    @Since(1)
    record Refund() implements Command {
    }

    @Since(2)
    sealed interface Audit extends Command {}

    record Count() implements Audit {
    }

    enum Control implements Command {
        OPEN, @Since(1)
        LOCK
    }

    record Batch(List<Command> list, Command[] array, Optional<Command> optional, Map<Control, Command> map,
                 TreePVector<Command> vector)
        implements Command {
    }

    record Receipt(long fees, @Since(1) boolean isRefund) {
    }

    record State(long fees, @Since(1) TreePMap<String, Long> refunds) {
    }

    record FormerState(long fees) {
    }

    @JsonInclude(JsonInclude.Include.ALWAYS)
    record SpeltOut(long fees, @Since(1) String note) {
    }

    private static class Undeclared implements TypedMachine<Command, Receipt, State> {
        State state = new State(7, null);

        @Override
        public Receipt apply(Command command) {
            return new Receipt(state.fees(), command instanceof Refund);
        }

        @Override
        public State snapshot() {
            return state;
        }

        @Override
        public void restore(State restored) {
            state = restored;
        }
    }

    private static final class Till extends Undeclared implements Versioned {
        final int newest;

        Till(int newest) {
            this.newest = newest;
        }

        @Override
        public int newestVersion() {
            return newest;
        }

        @Override
        public void onVersion(int from, int to) {
            if (from < 1 && to >= 1) {
                state = new State(state.fees(), TreePMap.empty());
            }
        }
    }

    private void assertVersion(int version, Command command) {
        for (final byte[] bytes : List.of(COMMANDS.encodeExact(command), COMMANDS.encode(command))) {
            final UnsafeBuffer padded = new UnsafeBuffer(new byte[bytes.length + 2]);
            padded.putBytes(1, bytes);
            assertEquals(version, versions.versionOf(padded, 1, bytes.length), command.toString());
        }
    }

    private Receipt apply(Command command) {
        final byte[] bytes = COMMANDS.encodeExact(command);
        return machine.apply(9, 1, new UnsafeBuffer(bytes), 0, bytes.length);
    }

    private static byte[] bytesOf(StateMachine.View view) throws IOException {
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        view.writeTo(out);
        return out.toByteArray();
    }

    private static void assertFails(Class<? extends Exception> type, String words, Executable call) {
        final String line = assertThrows(type, call).getMessage();
        assertTrue(line.contains(words), line);
    }

    @Test
    void aCommandHasTheVersionOfTheLatestMarkThatItUses() {
        assertVersion(0, new Pay(5, 0, Optional.empty(), null));
        assertVersion(1, new Pay(5, 1, Optional.empty(), null));
        assertVersion(2, new Pay(5, 1, Optional.of(""), null));
        assertVersion(3, new Pay(5, 1, Optional.empty(), List.of()));
        assertVersion(1, new Refund());
        assertVersion(2, new Count());
        assertVersion(0, Control.OPEN);
        assertVersion(1, Control.LOCK);
        assertFails(IllegalArgumentException.class, "cannot be read",
            () -> versions.versionOf(new UnsafeBuffer(new byte[] {-1}), 0, 1));
    }

    @Test
    void aMarkCountsInEachKindOfContainer() {
        for (final Command inner : List.of(Control.OPEN, new Count())) {
            final int version = inner instanceof Count ? 2 : 0;
            assertVersion(version, new Batch(List.of(inner), null, Optional.empty(), null, null));
            assertVersion(version, new Batch(null, new Command[] {null, inner}, Optional.empty(), null, null));
            assertVersion(version, new Batch(null, null, Optional.of(inner), null, null));
            assertVersion(version, new Batch(null, null, Optional.empty(), Map.of(Control.OPEN, inner), null));
            assertVersion(version, new Batch(null, null, Optional.empty(), null, TreePVector.singleton(inner)));
        }
        assertVersion(1, new Batch(null, null, Optional.empty(), Map.of(Control.LOCK, Control.OPEN), null));
    }

    @Test
    void anUnusedComponentThatTheSenderNamesStaysOutOfTheLog() {
        final RecordCodec<SpeltOut> codec = RecordCodec.of(SpeltOut.class);
        final RecordCodec<FormerState> former = RecordCodec.of(FormerState.class);
        final byte[] sent = codec.encode(new SpeltOut(7, null));
        assertFails(IllegalArgumentException.class, "has no component note", () -> former.decode(sent));
        assertEquals(new FormerState(7),
            former.decode(new RecordGuard<>(codec, Till.class).admit(sent)));
    }

    @Test
    void aCycleEndsTheSearch() {
        final List<Command> list = new ArrayList<>();
        list.add(new Batch(list, null, Optional.empty(), null, null));
        assertFails(IllegalArgumentException.class, "nested more than", () -> COMMANDS.latestMarkIn(list.getFirst()));
    }

    @Test
    void theFormerReleaseReadsEachSnapshotFromBeforeTheRaise() throws IOException {
        final RecordCodec<FormerState> former = RecordCodec.of(FormerState.class);
        versions.onVersion(0, 0);
        assertArrayEquals(former.encodeExact(new FormerState(7)), bytesOf(machine.freeze().orElseThrow()));
        till.state = new State(7, TreePMap.empty());
        final StateMachine.View early = machine.freeze().orElseThrow();
        versions.onVersion(0, 1);
        assertFails(StorageException.class, "uses State.refunds, which is @Since(1), at version 0",
            () -> bytesOf(early));
        final byte[] raised = bytesOf(machine.freeze().orElseThrow());
        assertFails(IllegalArgumentException.class, "has no component refunds; a release with changed types wrote it",
            () -> former.decode(raised));
        machine.storeAnyVersion();
        assertArrayEquals(raised, bytesOf(early), "as in a rescue");
    }

    @Test
    void anEarlyReplyIsDeliveredWithOneWarning() {
        final List<String> warnings = new ArrayList<>();
        final CompletableFuture<Boolean> end = new CompletableFuture<>();
        final Logger logger = Logger.getLogger(TypedNode.class.getName());
        logger.setFilter(line -> line.getMessage().equals("end") ? !end.complete(true)
            : !line.getMessage().contains(Till.class.getName()) || !warnings.add(line.getMessage()));
        try {
            versions.onVersion(1, 1);
            apply(new Refund());
            versions.onVersion(0, 0);
            apply(Control.OPEN);
            assertTrue(apply(new Refund()).isRefund());
            apply(new Refund());
            GuardedLogger.of(TypedNode.class).log(System.Logger.Level.WARNING, "end"); // lines keep their order
            end.join();
        } finally {
            logger.setFilter(null);
        }
        assertEquals(1, warnings.size());
        assertTrue(warnings.getFirst().contains("entry 9 uses Receipt.isRefund, which is @Since(1), at version 0"));
    }

    @Test
    void aMarkThatNoGroupCanReachIsRefusedAtTheStart() {
        record Negative(@Since(-1) long cents) {
        }
        assertFails(IllegalArgumentException.class, "has Pay.tags, which is @Since(3), but its newestVersion is 2",
            () -> TypedNode.stateMachine(new Till(2)));
        assertFails(IllegalArgumentException.class, "but declares no versions: implement Versioned",
            () -> TypedNode.stateMachine(new Undeclared()));
        assertFails(IllegalArgumentException.class, "Negative.cents has @Since(-1)",
            () -> RecordCodec.of(Negative.class));
    }

    @Test
    void aWrapperThatHidesTheDeclarationIsCaught() {
        for (final Executable call : List.<Executable>of(() -> apply(Control.OPEN), machine::freeze,
            () -> machine.restoreWithLosses(new ByteArrayInputStream(new byte[0])))) {
            assertFails(IllegalStateException.class, "forward versioned()", call);
        }
    }
}
