package exchange;

import java.util.Comparator;
import java.util.Iterator;
import java.util.Objects;
import java.util.TreeMap;

import io.balsa.typed.TypedMachine;
import org.pcollections.TreePSet;

/** Matches limit orders by price, then by arrival. */
final class OrderBook implements TypedMachine<OrderBook.Command, OrderBook.Receipt, OrderBook.State> {
    enum Side { BUY, SELL }
    sealed interface Command { String trader(); }
    record Cancel(String trader, long order) implements Command { Cancel { Objects.requireNonNull(trader); } }
    record Confirm(String trader, long fill) implements Command { Confirm { Objects.requireNonNull(trader); } }
    record Place(String trader, Side side, long price, long quantity) implements Command {
        Place {
            if (trader == null || side == null || price < 1 || quantity < 1) {
                throw new IllegalArgumentException("an order needs a trader, a side, and price and quantity above 0");
            }
        }
    }
    record Receipt(long order, long filled, boolean cancelled) {}
    record State(long lastId, TreePSet<Order> orders, Fills.State fills) {} // persistent, so a snapshot copies nothing
    record Order(long id, String trader, Side side, long price, long quantity) implements Comparable<Order> {
        /** Sorts bids before asks, and on each side the next to trade first. */
        private static final Comparator<Order> RANK = Comparator.comparing(Order::side)
            .thenComparingLong(o -> o.side == Side.BUY ? -o.price : o.price).thenComparingLong(Order::id);

        @Override public int compareTo(Order other) { return RANK.compare(this, other); }
    }

    final Fills fills = new Fills();
    private TreePSet<Order> orders = TreePSet.empty();
    private final TreeMap<Long, Order> byId = new TreeMap<>(); // an index: restore rebuilds it
    private long lastId;

    @Override public Receipt apply(Command command) {
        return switch (command) {
            case Place place -> match(new Order(++lastId, place.trader, place.side, place.price, place.quantity));
            case Cancel(String trader, long id) -> {
                final Order order = byId.get(id);
                yield new Receipt(id, 0, order != null && order.trader.equals(trader) && rest(order, 0) == 0);
            }
            case Confirm(String trader, long fill) -> { // the trader needs no fill up to this one again
                fills.confirm(trader, fill);
                yield new Receipt(0, 0, false);
            }
        };
    }

    private Receipt match(Order order) {
        final Side other = order.side == Side.BUY ? Side.SELL : Side.BUY;
        final Order top = new Order(0, "", other, other == Side.BUY ? Long.MAX_VALUE : 0, 0);
        final Iterator<Order> offers = orders.subSet(top, new Order(order.id, "", other, order.price, 0)).iterator();
        long left = order.quantity;
        while (left > 0 && offers.hasNext()) { // an older order at this price or a better one
            final Order best = offers.next();
            final long traded = Math.min(left, best.quantity);
            rest(best, best.quantity - traded);
            fills.add(best, best.price, traded);
            fills.add(order, best.price, traded);
            left -= traded;
        }
        return new Receipt(order.id, order.quantity - rest(order, left), false);
    }

    /** Leaves this much of an order in the book, and returns it. */
    private long rest(Order order, long quantity) {
        final Order left = byId.compute(order.id,
            (id, before) -> quantity == 0 ? null : new Order(id, order.trader, order.side, order.price, quantity));
        orders = left == null ? orders.minus(order) : orders.minus(order).plus(left);
        return quantity;
    }

    @Override public State snapshot() { return new State(lastId, orders, fills.state); }
    @Override public void restore(State state) {
        lastId = state.lastId; orders = state.orders; fills.state = state.fills;
        byId.clear();
        orders.forEach(order -> byId.put(order.id, order));
    }
}
