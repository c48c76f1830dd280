package io.balsa.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.balsa.node.BalsaNode;
import io.balsa.raft.Events;
import io.balsa.raft.Events.Cursor;
import io.balsa.raft.shared.member.FoundEvents;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.StorageException;
import io.balsa.raft.spi.Versioned;
import io.balsa.typed.internal.codec.ReadResults;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Checks a queue's stored form, its batches and its refusals. */
class StateQueueTest {
    /** Snapshots and consumers hold these bytes and digests, so they may never change. */
    private static final String STORED = "e4bf6573616c6573bf666576656e7473bf02bf65627579657263626f626563656e747318fa"
        + "ff03bf6562757965726263796563656e747318faffff6764696765737473bf011b64442f31bfa399cc023b087de642a09ddc"
        + "4c031b41bc84476f69957affff69636f6e6669726d6564bf666e756d62657201666469676573741b64442f31bfa399ccffff";
    private static final List<Cursor> CURSORS = List.of(new Cursor(1, 7224951592924191180L),
        new Cursor(2, -611898298229185613L), new Cursor(3, 4736806350433654138L));
    private static final long HASH = 7922254395385433576L;

    private final StateQueue<Sale> sales = StateQueue.of(Sale.class);

    record Sale(String buyer, long cents, @Since(1) @Nullable String coupon) {
        static Sale to(String buyer) {
            return new Sale(buyer, 250, null);
        }
    }

    record State(FrozenQueue<Sale> sales, Cursor confirmed) {
    }

    record Live(StateQueue<Sale> sales) {
    }

    record Loose(Object part) {
    }

    static final class Shop implements TypedMachine<Sale, Boolean, FrozenQueue<Sale>>, Versioned {
        final StateQueue<Sale> sales = StateQueue.of(Sale.class);

        @Override
        public Boolean apply(Sale sale) {
            return sales.offer(sale);
        }

        @Override
        public FrozenQueue<Sale> snapshot() {
            return sales.freeze();
        }

        @Override
        public void restore(FrozenQueue<Sale> state) {
            sales.restore(state);
        }

        @Override
        public int newestVersion() {
            return 1;
        }

        @Override
        public void onVersion(int from, int to) {
            // Both versions have the same rules.
        }
    }

    private static void assertRefused(String words, Executable call) {
        final String message = assertThrows(IllegalArgumentException.class, call).getMessage();
        assertTrue(String.valueOf(message).contains(words) && message.lines().count() == 1, message);
    }

    private static <E> Events.Batch<E> batch(StateQueue<E> queue, Cursor cursor) {
        return (Events.Batch<E>) queue.after(cursor).orElseThrow().get();
    }

    private List<Cursor> sell(String... buyers) {
        final List<Cursor> cursors = new ArrayList<>();
        for (final String buyer : buyers) {
            assertTrue(sales.offer(Sale.to(buyer)));
            cursors.add(sales.lastCursor());
        }
        return cursors;
    }

    @Test
    void bytesAndDigestsAreTheRecordedOnes() {
        final List<Cursor> cursors = sell("ada", "bob", "cy");
        sales.keepLast(2);
        final byte[] bytes = RecordCodec.of(State.class).exact().encode(new State(sales.freeze(), cursors.getFirst()));
        assertEquals(List.of(STORED, CURSORS, HASH), List.of(HexFormat.of().formatHex(bytes), cursors, sales.hash()));
    }

    @Test
    void theRecordedStateServesTheRecordedCursors() {
        final State state = RecordCodec.of(State.class).decode(HexFormat.of().parseHex(STORED));
        sales.restore(state.sales());
        assertEquals(HASH, sales.hash());
        assertEquals(CURSORS.getFirst(), sales.oldestCursor());
        assertEquals(List.of(new Events.Event<>(Sale.to("bob"), CURSORS.get(1)),
            new Events.Event<>(Sale.to("cy"), CURSORS.get(2))), batch(sales, state.confirmed()).events());
    }

    @Test
    void bothFormsOfTheCodecKeepAQueue() {
        final RecordCodec<State> codec = RecordCodec.of(State.class);
        for (int round = 0; round < 3; round++) {
            final State state = new State(sales.freeze(), sales.lastCursor());
            assertEquals(state, codec.decode(codec.encode(state)));
            assertEquals(state, codec.decode(codec.exact().encode(state)));
            sell("ada", "bob");
            sales.keepLast(round);
        }
    }

    @Test
    void equalEventsAfterAnotherPastHaveOtherCursors() {
        final Cursor first = sell("ada", "cy").getLast();
        sales.keepLast(1);
        final long hash = sales.hash();
        sales.restore(null);
        assertNotEquals(first, sell("bob", "cy").getLast());
        sales.keepLast(1);
        assertNotEquals(hash, sales.hash());
        assertFalse(sales.dropUpTo(first));
        sell("di");
        sales.keepLast(1);
        assertFalse(sales.dropUpTo(first), "nor once it is below the oldest");
        assertEquals(1, sales.size());
    }

    @Test
    void aBatchHasAboutOneMebibyteOrOneEvent() {
        final StateQueue<byte[]> queue = StateQueue.of(byte[].class);
        for (final int length : new int[] {400_000, 400_000, 400_000, 5 << 20, 1, 1}) {
            assertTrue(queue.offer(new byte[length]));
        }
        final List<Integer> sizes = new ArrayList<>();
        for (Cursor cursor = Cursor.START; !cursor.equals(queue.lastCursor()); cursor = batch(queue, cursor).next()) {
            sizes.add(batch(queue, cursor).events().size());
        }
        assertEquals(List.of(2, 1, 1, 2), sizes);
    }

    @Test
    void anAnswerIsDecodedFromTheStateOfItsLook() {
        sell("ada", "bob");
        final FoundEvents<Sale> answer = sales.after(Cursor.START).orElseThrow();
        final Events<Sale> expected = batch(sales, Cursor.START);
        sales.keepLast(1);
        sell("cy");
        assertEquals(expected, answer.get());
    }

    @Test
    void aRefusedEventTakesNoNumber() {
        final StateQueue<Object> raw = uncheckedOf(sales);
        final long hash = sales.hash();
        assertThrows(ClassCastException.class, () -> raw.offer("no sale"));
        assertEquals(hash, sales.hash());
        assertEquals(1, sell("ada").getFirst().number());
    }

    @SuppressWarnings("unchecked")
    private static StateQueue<Object> uncheckedOf(StateQueue<?> queue) {
        return (StateQueue<Object>) queue;
    }

    @Test
    void aRestoredQueueMayExceedItsCapacity() {
        sell("ada", "bob", "cy");
        final StateQueue<Sale> small = StateQueue.of(Sale.class, 2);
        small.restore(sales.freeze());
        assertEquals(3, small.size());
        small.keepLast(2);
        assertFalse(small.offer(Sale.to("di")));
        small.keepLast(1);
        assertTrue(small.offer(Sale.to("di")));
    }

    @Test
    void anOutboxIsTakenOverWithItsNumbers() {
        sell("ada", "bob");
        assertEquals(sales.freeze(), FrozenQueue.of(Sale.class, 2, Map.of(2L, Sale.to("bob"), 1L, Sale.to("ada"))));

        sales.restore(FrozenQueue.of(Sale.class, 7, Map.of(7L, Sale.to("cy"))));
        assertEquals(6, sales.oldestCursor().number());
        assertEquals(8, sell("di").getFirst().number());
        assertEquals(2, batch(sales, sales.oldestCursor()).events().size());
        assertInstanceOf(Events.Gone.class, sales.after(Cursor.START).orElseThrow().get());

        sales.restore(FrozenQueue.of(Sale.class, 7, Map.of()));
        assertEquals(Optional.empty(), sales.after(sales.oldestCursor()));
        assertEquals(8, sell("di").getFirst().number());
    }

    @Test
    void wrongArgumentsAreRefusedInOneLine() {
        assertRefused("at least 1", () -> StateQueue.of(Sale.class, 0));
        assertRefused("at least 0", () -> sales.keepLast(-1));
        assertRefused("at least 0", () -> new Cursor(-1, 0));
        assertRefused("event 6 is missing", () -> FrozenQueue.of(String.class, 7, Map.of(5L, "ada", 7L, "cy")));
        assertRefused("number them from 1", () -> FrozenQueue.of(String.class, 0, Map.of(0L, "ada")));
        final FrozenQueue<Sale> empty = sales.freeze();
        sell("ada");
        assertRefused("do not fit", () -> new FrozenQueue<>(sales.freeze().events(), empty.digests()));
    }

    @Test
    void aLiveQueueIsRefusedInAStateAndInARead() {
        assertRefused("declare a FrozenQueue", () -> RecordCodec.of(Live.class));
        assertRefused("a read is a StateQueue", () -> ReadResults.refuseLiveMaps("a read", sales));
        assertRefused("a read holds a StateQueue",
            () -> ReadResults.refuseLiveMaps("a read", new Loose(List.of(sales))));
        ReadResults.refuseLiveMaps("a read", new Loose(sales.freeze()));
    }

    @Test
    void anEventThatUsesALaterVersionFailsTheSnapshot() {
        final Shop shop = new Shop();
        final StateMachine<Boolean> machine = TypedNode.stateMachine(shop);
        machine.versioned().orElseThrow().onVersion(0, 0);
        shop.apply(new Sale("ada", 1, "spring"));
        final StateMachine.View view = machine.freeze().orElseThrow();
        final String message =
            assertThrows(StorageException.class, () -> view.writeTo(new ByteArrayOutputStream())).getMessage();
        assertTrue(String.valueOf(message).contains("coupon"), message);
    }

    @Test
    void theQueueOfAnotherMachineIsRefusedWhereThatIsCertain() {
        final Shop shop = new Shop();
        new OwnQueues(shop).accept(shop.sales);
        assertRefused("belongs to another state machine", () -> new OwnQueues(shop).accept(new Shop().sales));

        record Chain(StateQueue<Sale> own, List<Shop> branches) {
        }

        new OwnQueues(new Chain(sales, List.of(shop))).accept(shop.sales);

        record Ordinary(Shop part, List<String> names, Duration pause, @Nullable Sale last,
                        Map<String, long[]> sums) {
        }

        final OwnQueues own = new OwnQueues(new Ordinary(shop, List.of(), Duration.ZERO, null, Map.of()));
        own.accept(shop.sales);
        assertRefused("belongs to another state machine", () -> own.accept(sales));
    }

    private static final class Replacing implements TypedMachine<String, Boolean, FrozenQueue<String>> {
        private StateQueue<String> queue = StateQueue.of(String.class);

        @Override
        public Boolean apply(String command) {
            return queue.offer(command);
        }

        @Override
        public FrozenQueue<String> snapshot() {
            return queue.freeze();
        }

        @Override
        public void restore(FrozenQueue<String> state) {
            queue = StateQueue.of(String.class);
            queue.restore(state);
        }
    }

    @Test
    void aQueueThatCanBeReplacedIsRefusedAtTheStart(@TempDir Path dir) {
        record Whole(Replacing part) {
        }

        assertRefused("Replacing.queue is not final",
            () -> TypedNode.start(BalsaNode.development(dir), new Replacing()).close());
        assertRefused("Replacing.queue is not final", () -> new OwnQueues(new Whole(new Replacing())).accept(sales));
    }
}
