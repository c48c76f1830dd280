package io.balsa.benchmarks;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

import io.balsa.node.LocalGroup;
import io.balsa.raft.ReadCompletion;
import io.balsa.typed.TypedMachine;
import io.balsa.typed.TypedNode;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Calls the leader of a fresh group of three that runs the README's state machine, as the README does. */
@State(Scope.Benchmark)
public class TypedLeader {
    private static final String NAME = "ada";

    /** Submits a command and waits for its reply. A field, so that passing it on allocates nothing. */
    final Runnable submit = this::submitOnce;
    /** Reads a sum. */
    final Runnable read = this::readOnce;

    private Scratch scratch;
    private LocalGroup<TypedNode<Command, Long>> group;
    private TypedNode<Command, Long> node;
    private Tally tally;

    sealed interface Command {}

    record Add(String name, long amount) implements Command {
        Add {
            Objects.requireNonNull(name);
        }
    }

    static final class Tally implements TypedMachine<Command, Long, Map<String, Long>> {
        private Map<String, Long> sums = new TreeMap<>();

        @Override
        public Long apply(Command command) {
            return switch (command) {
                case Add add -> sums.merge(add.name(), add.amount(), Long::sum);
            };
        }

        @Override
        public Map<String, Long> snapshot() {
            return new TreeMap<>(sums);
        }

        @Override
        public void restore(Map<String, Long> state) {
            sums = new TreeMap<>(state);
        }
    }

    @Setup
    public void start() {
        NodeLogs.warningsOnly();
        scratch = new Scratch();
        final List<Tally> tallies = new ArrayList<>();
        group = LocalGroup.start(3, scratch.resolve("group"), member -> {
            tallies.add(new Tally());
            return TypedNode.start(member, tallies.getLast());
        });
        final int leader = group.leaderId();
        node = group.member(leader);
        tally = tallies.get(leader);
        submitOnce(); // gives reads a sum to find
    }

    @TearDown
    public void stop() {
        group.close();
        scratch.close();
    }

    int offerRead(ReadCompletion completion) {
        return node.raft().offerRead(completion);
    }

    private void submitOnce() {
        node.submit(new Add(NAME, 5), Leader.TIMEOUT).orElseThrow();
    }

    private void readOnce() {
        Objects.requireNonNull(node.read(() -> tally.sums.get(NAME), Leader.TIMEOUT), "the read found no sum");
    }
}
