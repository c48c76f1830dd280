package io.balsa.benchmarks;

import java.util.Objects;

import io.balsa.typed.TypedMachine;
import org.pcollections.TreePMap;

/** Keeps sums by name, as the README's state machine does. */
public final class Tally implements TypedMachine<Tally.Command, Long, TreePMap<String, Long>> {
    private TreePMap<String, Long> sums = TreePMap.empty();

    /** What changes the sums. */
    public sealed interface Command {}

    /** Adds to one sum. */
    public record Add(String name, long amount) implements Command {
        public Add {
            Objects.requireNonNull(name);
        }
    }

    @Override
    public Long apply(Command command) {
        return switch (command) {
            case Add(String name, long amount) -> add(name, amount);
        };
    }

    private long add(String name, long amount) {
        final long sum = sums.getOrDefault(name, 0L) + amount;
        sums = sums.plus(name, sum);
        return sum;
    }

    @Override
    public TreePMap<String, Long> snapshot() {
        return sums;
    }

    @Override
    public void restore(TreePMap<String, Long> state) {
        sums = state;
    }
}
