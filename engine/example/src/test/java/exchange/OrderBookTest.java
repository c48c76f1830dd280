package exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

import exchange.OrderBook.Cancel;
import exchange.OrderBook.Command;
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
        List.of(101, 100, 101, 102).forEach(price -> book.apply(new Place(Side.SELL, price, 5)));
        assertEquals(new Receipt(5, 12, false), book.apply(new Place(Side.BUY, 101, 12)));
        assertEquals(new Receipt(3, 0, true), book.apply(new Cancel(3)));
        assertEquals(new Receipt(6, 0, false), book.apply(new Place(Side.BUY, 101, 2)));
        assertEquals(new Receipt(7, 1, false), book.apply(new Place(Side.SELL, 101, 1)));
        assertEquals(List.of(new Order(6, Side.BUY, 101, 1), new Order(4, Side.SELL, 102, 5)),
            List.copyOf(book.snapshot().orders()));
    }

    @Test
    void aSnapshotWithAListOfOrdersOpens() throws IOException {
        record Listed(long lastId, List<Order> orders) {}
        final Listed old = new Listed(7, List.of(new Order(6, Side.BUY, 101, 1), new Order(4, Side.SELL, 102, 5)));
        final OrderBook book = new OrderBook();
        TypedNode.stateMachine(book).restore(new ByteArrayInputStream(RecordCodec.of(Listed.class).encode(old)));
        final OrderBook.State frozen = book.snapshot();
        assertEquals(new Receipt(8, 5, false), book.apply(new Place(Side.BUY, 102, 9)));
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
        return random.nextInt(4) == 0 ? new Cancel(random.nextLong(number))
            : new Place(random.nextBoolean() ? Side.BUY : Side.SELL, random.nextInt(95, 106), number);
    }
}
