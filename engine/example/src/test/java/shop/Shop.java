package shop;

import static java.util.Objects.requireNonNull;

import java.util.SortedMap;

import io.balsa.raft.spi.StateHash;
import io.balsa.typed.FrozenMap;
import io.balsa.typed.StateMap;
import io.balsa.typed.TypedMachine;

/** Keeps shopping carts with one entry for each line, so adding an item costs the same in a cart of any size. */
public final class Shop implements TypedMachine<Shop.Command, Long, Shop.State> {
    public sealed interface Command {}
    /** Adds one piece to a cart. The reply is the number of such pieces there. */
    public record Add(Line line) implements Command { public Add { requireNonNull(line); } }
    /** Sells all that is in a cart. The reply is the order's number, or 0 for an empty cart. */
    public record Buy(String cart) implements Command { public Buy { requireNonNull(cart); } }

    public record Line(String cart, String item) implements Comparable<Line> {
        public Line { requireNonNull(cart); requireNonNull(item); }
        @Override public int compareTo(Line other) {
            return cart.equals(other.cart) ? item.compareTo(other.item) : cart.compareTo(other.cart);
        }
    }
    public record State(long orders, FrozenMap<Line, Long> lines, FrozenMap<String, Long> sold) {}

    private long orders;
    private final StateMap<Line, Long> lines = StateMap.of(Line.class, Long.class);
    private final StateMap<String, Long> sold = StateMap.of(String.class, Long.class);

    private SortedMap<Line, Long> linesOf(String cart) {
        return lines.subMap(new Line(cart, ""), new Line(cart + '\0', "")); // no text lies between these two carts
    }

    @Override public State snapshot() { return new State(orders, lines.freeze(), sold.freeze()); }
    @Override public void restore(State state) {
        orders = state.orders();
        lines.restore(state.lines());
        sold.restore(state.sold());
    }
    @Override public long stateHash() { return StateHash.of(StateHash.of(orders, lines.hash()), sold.hash()); }

    @Override public Long apply(Command command) {
        return switch (command) {
            case Add add -> lines.merge(add.line(), 1L, Long::sum);
            case Buy buy -> sell(linesOf(buy.cart()));
        };
    }

    private long sell(SortedMap<Line, Long> cart) {
        if (cart.isEmpty()) {
            return 0;
        }
        cart.forEach((line, pieces) -> sold.merge(line.item(), pieces, Long::sum));
        cart.clear();
        return ++orders;
    }
}
