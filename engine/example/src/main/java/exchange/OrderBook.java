package exchange;

import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

import io.balsa.typed.TypedMachine;

/** Matches limit orders by price, then by arrival. */
final class OrderBook implements TypedMachine<OrderBook.Command, OrderBook.Receipt, OrderBook.State> {
    enum Side { BUY, SELL }
    sealed interface Command {}
    record Cancel(long order) implements Command {}
    record Place(Side side, long price, long quantity) implements Command {
        Place {
            if (side == null || price < 1 || quantity < 1) {
                throw new IllegalArgumentException("an order needs a side, a positive price and a positive quantity");
            }
        }
    }
    record Receipt(long order, long filled, boolean cancelled) {}
    record Order(long id, Side side, long price, long quantity) {}
    record State(long lastId, List<Order> orders) {}

    private static final Comparator<Order> BY_PRICE = Comparator.comparingLong(Order::price);
    private final TreeSet<Order> bids = new TreeSet<>(BY_PRICE.reversed().thenComparingLong(Order::id));
    private final TreeSet<Order> asks = new TreeSet<>(BY_PRICE.thenComparingLong(Order::id));
    private long lastId;

    @Override
    public Receipt apply(Command command) {
        return switch (command) {
            case Place(Side side, long price, long quantity) -> match(new Order(++lastId, side, price, quantity));
            case Cancel(long id) ->
                new Receipt(id, 0, bids.removeIf(o -> o.id == id) || asks.removeIf(o -> o.id == id));
        };
    }

    private Receipt match(Order order) {
        final TreeSet<Order> other = order.side == Side.BUY ? asks : bids;
        long left = order.quantity;
        while (left > 0 && other.lower(order) != null) { // an older order at this price or a better one
            final Order best = other.pollFirst();
            final long traded = Math.min(left, best.quantity);
            rest(best, best.quantity - traded);
            left -= traded;
        }
        rest(order, left);
        return new Receipt(order.id, order.quantity - left, false);
    }

    private void rest(Order order, long quantity) {
        if (quantity > 0) {
            (order.side == Side.BUY ? bids : asks).add(new Order(order.id, order.side, order.price, quantity));
        }
    }

    @Override
    public State snapshot() {
        return new State(lastId, Stream.concat(bids.stream(), asks.stream()).toList());
    }

    @Override
    public void restore(State state) {
        List.of(bids, asks).forEach(TreeSet::clear);
        lastId = state.lastId;
        state.orders.forEach(order -> rest(order, order.quantity));
    }
}
