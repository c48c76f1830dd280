package io.balsa.benchmarks.drill;

import io.balsa.client.Query;
import io.balsa.raft.spi.Codec;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.TypedMachine;
import org.pcollections.TreePMap;

/** The state machine of the typed service: texts under keys, and how far each stream of commands has come. */
final class Ledger implements TypedMachine<Ledger.Order, Long, Ledger.State> {
    static final Codec<Order> ORDERS = RecordCodec.of(Order.class).exact();
    static final Query<String, String> TEXT = new Query<>("text", Codec.STRING, Codec.STRING);
    static final Query<String, State> STATE = new Query<>("state", Codec.STRING, RecordCodec.of(State.class));

    private final Bug bug;
    private State state = new State(TreePMap.empty(), TreePMap.empty(), 0, "");
    private State older = state;
    private long reads;

    sealed interface Order {}

    /** Appends to a text. It is command number {@code sequence} of its stream, counted from 1. */
    record Append(String key, String text, int stream, long sequence) implements Order {
    }

    record Remove(String key) implements Order {
    }

    /** Takes room in the log. */
    record Pad(byte[] bytes) implements Order {
    }

    /**
     * Holds the whole state.
     *
     * @param applied  how many commands it results from
     * @param disorder describes the first command that came out of turn, or is empty
     */
    record State(TreePMap<String, String> texts, TreePMap<Integer, Long> streams, long applied, String disorder) {
    }

    Ledger(Bug bug) {
        this.bug = bug;
    }

    @Override
    public Long apply(Order order) {
        state = switch (order) {
            case Append append -> appended(append);
            case Remove(String key) ->
                new State(state.texts().minus(key), state.streams(), state.applied() + 1, state.disorder());
            case Pad pad -> new State(state.texts(), state.streams(), state.applied() + 1, state.disorder());
        };
        return state.applied();
    }

    private State appended(Append append) {
        final long last = state.streams().getOrDefault(append.stream(), 0L);
        final String disorder = append.sequence() == last + 1 || !state.disorder().isEmpty() ? state.disorder()
            : "command " + append.sequence() + " of stream " + append.stream() + " was applied after its " + last;
        final String added = switch (bug.at(append.sequence())) {
            case LOST -> "";
            case DOUBLED -> append.text().repeat(2);
            case NONE, STALE -> append.text();
        };
        return new State(state.texts().plus(append.key(), state.texts().getOrDefault(append.key(), "") + added),
            state.streams().plus(append.stream(), append.sequence()), state.applied() + 1, disorder);
    }

    String text(String key) {
        final State shown = bug.at(++reads) == Bug.STALE ? older : state;
        older = state;
        return shown.texts().getOrDefault(key, "");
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
