package io.balsa.benchmarks.drill;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

import io.balsa.raft.testkit.linearizability.History;
import io.balsa.raft.testkit.linearizability.KeyValue;
import io.balsa.raft.testkit.linearizability.Model;
import io.balsa.raft.testkit.linearizability.Operation;

/**
 * Models {@link KeyValue} for one history, and merges the values that none of its reads can show. A key that is only
 * appended to can be read only while its value begins the longest one that was read. Without the merge, the checker
 * would try every order of the appends between two reads. The verdicts stay the same.
 */
final class SeenValues implements Model<String, KeyValue.Request, String> {
    /** Differs from all values that the drill writes. */
    private static final String UNSEEN = "a value that no read saw";

    private final KeyValue plain = new KeyValue();
    private final Map<String, String> longest = new HashMap<>();

    SeenValues(History<KeyValue.Request, String> history) {
        for (Operation<KeyValue.Request, String> operation : history.operations()) {
            if (operation.input() instanceof KeyValue.Get(String key) && !operation.isOpen()) {
                longest.merge(key, operation.output(), (one, other) -> one.length() < other.length() ? other : one);
            }
        }
        history.operations().stream().map(Operation::input).filter(KeyValue.Put.class::isInstance)
            .forEach(put -> longest.remove(put.key()));
    }

    @Override
    public String initialState() {
        return plain.initialState();
    }

    @Override
    public Optional<String> step(String state, KeyValue.Request input, String output) {
        return plain.step(state, input, output).map(next -> merged(input, next));
    }

    @Override
    public String stepUnseen(String state, KeyValue.Request input) {
        return merged(input, plain.stepUnseen(state, input));
    }

    private String merged(KeyValue.Request input, String value) {
        return longest.getOrDefault(input.key(), value).startsWith(value) ? value : UNSEEN;
    }

    @Override
    public boolean mayNotice(KeyValue.Request open, KeyValue.Request other, Optional<String> output) {
        return plain.mayNotice(open, other, output);
    }

    @Override
    public Object partition(KeyValue.Request input) {
        return plain.partition(input);
    }

    @Override
    public String describe(KeyValue.Request input) {
        return plain.describe(input);
    }

    @Override
    public String describeOutput(KeyValue.Request input, String output) {
        return plain.describeOutput(input, output);
    }

    @Override
    public String describeState(String state) {
        return state.equals(UNSEEN) ? state : plain.describeState(state);
    }
}
