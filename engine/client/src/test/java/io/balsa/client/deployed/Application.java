package io.balsa.client.deployed;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.balsa.client.BalsaClient;
import io.balsa.client.ClientPort;
import io.balsa.harness.Poll;
import io.balsa.monitor.Monitor;
import io.balsa.node.BalsaNode;
import io.balsa.raft.CommandStream;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.typed.FrozenMap;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.StateMap;
import io.balsa.typed.TypedMachine;
import io.balsa.typed.TypedNode;
import org.pcollections.TreePVector;

/** Runs a member, its port, its monitor and a client, and closes them, as an application in a server would. */
public final class Application implements Consumer<Path> {
    private static final Duration TIMEOUT = Poll.PATIENCE;

    /** Jackson remembers the annotations that it has met. */
    @Retention(RetentionPolicy.RUNTIME)
    @interface Checked {
    }

    enum Unit {
        PIECE
    }

    sealed interface Command {}

    /** Only the exact form keeps the note. */
    record Add(@Checked long amount, Optional<Unit> unit, @JsonIgnore String note) implements Command {}

    record Used(Set<Unit> units) {}

    record State(TreePVector<Command> commands, FrozenMap<Long, Used> used) {}

    private static final class Commands implements TypedMachine<Command, Long, State> {
        private final StateMap<Long, Used> used = StateMap.of(Long.class, Used.class);
        private TreePVector<Command> commands = TreePVector.empty();

        @Override
        public Long apply(Command command) {
            commands = commands.plus(command);
            used.put((long) commands.size(), new Used(Set.of(Unit.PIECE)));
            return (long) commands.size();
        }

        @Override
        public State snapshot() {
            return new State(commands, used.freeze());
        }

        @Override
        public void restore(State state) {
            commands = state.commands();
            used.restore(state.used());
        }
    }

    @Override
    @SuppressWarnings("try") // the port and the monitor only have to run
    public void accept(Path directory) {
        final Command add = new Add(5, Optional.of(Unit.PIECE), "note");
        final RecordCodec<State> states = RecordCodec.of(State.class);
        final Commands applied = new Commands();
        assertEquals(1, applied.apply(add));
        final State state = applied.snapshot();
        assertEquals(state, states.decode(states.encode(state)));

        final Codec<Command> commands = RecordCodec.of(Command.class).exact();
        final String address = "127.0.0.1:" + FreePorts.neighbours(2);
        try (TypedNode<Command, Long> node =
            TypedNode.start(BalsaNode.development(directory).cluster("deployed"), new Commands())) {
            assertEquals(1, node.submit(add, TIMEOUT).orElseThrow());
            try (Monitor monitor = Monitor.of(node.raft()).directory(directory).start();
                 ClientPort port = ClientPort.on(address).serve(node.raft(), commands, Codec.LONG).start();
                 BalsaClient client = BalsaClient.of(List.of(address)).cluster("deployed").open();
                 CommandStream<Command, Long> stream = client.stream(commands, Codec.LONG, TIMEOUT)) {
                assertEquals(2, stream.submitAsync(add, TIMEOUT).join().orElseThrow());
                client.admin().backup(TIMEOUT).close();
            }
        }
    }
}
