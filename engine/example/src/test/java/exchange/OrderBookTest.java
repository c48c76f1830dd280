package exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import exchange.Fills.Fill;
import exchange.Fills.Page;
import exchange.OrderBook.Cancel;
import exchange.OrderBook.Command;
import exchange.OrderBook.Confirm;
import exchange.OrderBook.Order;
import exchange.OrderBook.Place;
import exchange.OrderBook.Receipt;
import exchange.OrderBook.Side;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.testkit.Simulation;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.TypedNode;
import org.junit.jupiter.api.Test;

class OrderBookTest {
    @Test
    void theBestPriceTradesFirstAndThenTheOldestOrder() {
        final OrderBook book = new OrderBook();
        List.of(101, 100, 101, 102).forEach(price -> book.apply(new Place("ann", Side.SELL, price, 5)));
        assertEquals(new Receipt(5, 12, false), book.apply(new Place("ann", Side.BUY, 101, 12)));
        assertEquals(new Receipt(3, 0, true), book.apply(new Cancel("ann", 3)));
        assertEquals(new Receipt(6, 0, false), book.apply(new Place("ann", Side.BUY, 101, 2)));
        assertEquals(new Receipt(7, 1, false), book.apply(new Place("ann", Side.SELL, 101, 1)));
        assertEquals(List.of(new Order(6, "ann", Side.BUY, 101, 1), new Order(4, "ann", Side.SELL, 102, 5)),
            List.copyOf(book.snapshot().orders()));
    }

    @Test
    void aTraderGetsItsOwnFillsAfterItsCursorUntilItConfirmsThem() {
        final OrderBook book = new OrderBook();
        book.apply(new Place("ann", Side.SELL, 100, 5));
        final CompletableFuture<Page> waiting = book.fills.after("ann", 0);
        final CompletableFuture<Page> ahead = book.fills.after("ann", 1); // as at a member that lags
        book.apply(new Place("bob", Side.BUY, 101, 3));
        assertEquals(List.of(new Fill("ann", 1, 1, 100, 3)), waiting.resultNow().fills());
        assertFalse(ahead.isDone());

        book.apply(new Place("bob", Side.BUY, 100, 9));
        assertEquals(List.of(new Fill("ann", 3, 1, 100, 2)), ahead.resultNow().fills());
        book.apply(new Confirm("bob", 3));
        final OrderBook restored = new OrderBook();
        restored.restore(book.snapshot());
        assertEquals(List.of(new Fill("bob", 4, 3, 100, 2)), restored.fills.after("bob", 0).resultNow().fills());
        assertEquals(2, restored.fills.after("ann", 0).resultNow().fills().size());
    }

    @Test
    void aCancelFindsExactlyTheOpenOrdersOfARestoredBook() {
        final OrderBook book = new OrderBook();
        List.of(100, 101).forEach(price -> book.apply(new Place("ann", Side.SELL, price, 5)));
        book.apply(new Place("bob", Side.BUY, 101, 7));
        assertFalse(book.apply(new Cancel("ann", 1)).cancelled(), "it is filled");
        final OrderBook lagging = new OrderBook();
        lagging.apply(new Place("ann", Side.SELL, 100, 5));
        lagging.restore(book.snapshot());
        assertEquals(List.of(false, false, true, false),
            Stream.of(new Cancel("ann", 1), new Cancel("bob", 2), new Cancel("ann", 2), new Cancel("ann", 2))
                .map(cancel -> lagging.apply(cancel).cancelled()).toList());
        assertEquals(0, lagging.snapshot().orders().size());
    }

    /** In the log, such a command could throw in {@code apply}, and stop every member. */
    @Test
    void noCommandLacksItsTrader() {
        assertThrows(IllegalArgumentException.class, () -> new Place(null, Side.BUY, 100, 1));
        assertThrows(NullPointerException.class, () -> new Cancel(null, 1));
        assertThrows(NullPointerException.class, () -> new Confirm(null, 1));
    }

    @Test
    void aSnapshotWithAListOfOrdersOpens() throws IOException {
        record Listed(long lastId, List<Order> orders, Fills.State fills) {}
        final Listed old = new Listed(7,
            List.of(new Order(6, "ann", Side.BUY, 101, 1), new Order(4, "ann", Side.SELL, 102, 5)),
            new Fills().state);
        final OrderBook book = new OrderBook();
        TypedNode.stateMachine(book).restore(new ByteArrayInputStream(RecordCodec.of(Listed.class).encode(old)));
        final OrderBook.State frozen = book.snapshot();
        assertEquals(new Receipt(8, 5, false), book.apply(new Place("ann", Side.BUY, 102, 9)));
        assertEquals(old.orders(), List.copyOf(frozen.orders()));
    }

    /** Fails when members reply differently, for instance because a snapshot lacks a field. */
    @Test
    void membersAgreeUnderCrashesAndPartitions() {
        final Codec<Command> codec = RecordCodec.of(Command.class);
        final Simulation<Receipt> simulation = Simulation.of(() -> TypedNode.stateMachine(new OrderBook()),
            (random, number, maxLength) -> codec.encode(anyCommand(random, number)));
        LongStream.rangeClosed(1, 5).forEach(simulation.withSessions(RecordCodec.of(Receipt.class))::run);
    }

    private static Command anyCommand(RandomGenerator random, long number) {
        final String trader = random.nextBoolean() ? "ann" : "bob";
        return switch (random.nextInt(5)) {
            case 0 -> new Cancel(trader, random.nextLong(number));
            case 1 -> new Confirm(trader, random.nextLong(number));
            default -> new Place(trader, random.nextBoolean() ? Side.BUY : Side.SELL, random.nextInt(95, 106), number);
        };
    }
}
