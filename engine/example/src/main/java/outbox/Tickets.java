package outbox;

import java.util.Objects;

import io.balsa.typed.TypedMachine;
import org.pcollections.TreePMap;

/** Sells numbered tickets, and keeps each in an outbox until its delivery is confirmed. */
final class Tickets implements TypedMachine<Tickets.Command, Boolean, Tickets.State> {
    static final int MAX_UNDELIVERED = 10_000;

    sealed interface Command {}
    record Sell(String buyer) implements Command { Sell { Objects.requireNonNull(buyer); } }
    record Delivered(long upTo) implements Command {}
    /** Holds the last ticket's number, and the buyers of the undelivered tickets by number. */
    record State(long last, TreePMap<Long, String> outbox) {}

    private long last;
    private TreePMap<Long, String> outbox = TreePMap.empty();

    @Override public Boolean apply(Command command) {
        switch (command) {
            case Sell sell when outbox.size() >= MAX_UNDELIVERED -> { return false; }
            case Sell sell -> outbox = outbox.plus(++last, sell.buyer());
            case Delivered delivered -> outbox = outbox.tailMap(delivered.upTo(), false);
        }
        return true;
    }

    @Override public State snapshot() { return new State(last, outbox); }
    @Override public void restore(State state) {
        last = state.last();
        outbox = state.outbox();
    }
}
