package io.balsa.benchmarks.drill;

import java.util.function.LongConsumer;

import io.balsa.client.Query;
import io.balsa.raft.spi.Codec;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.TypedMachine;
import org.pcollections.TreePMap;

/** The state machine of the typed service: texts under keys, and how far each stream of commands has come. */
final class Ledger implements TypedMachine<Ledger.Order, String, Ledger.State> {
    static final Codec<Order> ORDERS = RecordCodec.of(Order.class).exact();
    static final Codec<String> REPLIES = Codec.STRING;
    static final Query<Long, Long> SLOW = new Query<>("slow", Codec.LONG, Codec.LONG);
    static final Query<String, String> TEXT = new Query<>("text", Codec.STRING, Codec.STRING);
    static final Query<String, State> STATE = new Query<>("state", Codec.STRING, RecordCodec.of(State.class));

    private final Bug bug;
    private final LongConsumer sleepMillis;
    private final Runnable beforeApply;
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

    /** Takes time, and has a reply of a given length. It has a place in its stream, as an {@link Append} has. */
    record Work(int millis, int replyBytes, int stream, long sequence) implements Order {
    }

    /**
     * Holds the whole state.
     *
     * @param applied  how many commands it results from
     * @param disorder describes the first command that came out of turn, or is empty
     */
    record State(TreePMap<String, String> texts, TreePMap<Integer, Long> streams, long applied, String disorder) {
    }

    /** Makes a ledger whose slow calls take no time, for a copy. */
    Ledger(Bug bug) {
        this(bug, millis -> {}, () -> {});
    }

    Ledger(Bug bug, LongConsumer sleepMillis, Runnable beforeApply) {
        this.bug = bug;
        this.sleepMillis = sleepMillis;
        this.beforeApply = beforeApply;
    }

    @Override
    public String apply(Order order) {
        beforeApply.run();
        state = switch (order) {
            case Append append -> appended(append);
            case Remove(String key) ->
                new State(state.texts().minus(key), state.streams(), state.applied() + 1, state.disorder());
            case Pad pad -> new State(state.texts(), state.streams(), state.applied() + 1, state.disorder());
            case Work work -> {
                sleepMillis.accept(work.millis());
                yield inTurn(state.texts(), work.stream(), work.sequence());
            }
        };
        return order instanceof Work work ? "x".repeat(work.replyBytes()) : "";
    }

    private State appended(Append append) {
        final String added = switch (bug.at(append.sequence())) {
            case LOST -> "";
            case DOUBLED -> append.text().repeat(2);
            case NONE, STALE -> append.text();
        };
        return inTurn(state.texts().plus(append.key(), state.texts().getOrDefault(append.key(), "") + added),
            append.stream(), append.sequence());
    }

    /** Returns the state after a command of a stream, and notes whether that came out of turn. */
    private State inTurn(TreePMap<String, String> texts, int stream, long sequence) {
        final long last = state.streams().getOrDefault(stream, 0L);
        final String disorder = sequence == last + 1 || !state.disorder().isEmpty() ? state.disorder()
            : "command " + sequence + " of stream " + stream + " was applied after its " + last;
        return new State(texts, state.streams().plus(stream, sequence), state.applied() + 1, disorder);
    }

    /** Answers how many commands are applied, after so many milliseconds. */
    long slowly(long millis) {
        sleepMillis.accept(millis);
        return state.applied();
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
