package io.balsa.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

import io.balsa.harness.Jvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pcollections.TreePMap;

@Tag("system")
final class RestoreHeapTest {
    /** They take 43 MiB, and a plain tree of them would take 27 MiB more. */
    private static final int KEYS = 700_000;

    record Flag(long key) {}

    record State(TreePMap<Long, Boolean> flags) {}

    /** Restores the file that its argument names, and prints the number of keys. */
    static final class Flags implements TypedMachine<Flag, Boolean, State> {
        private State state = new State(TreePMap.empty());

        public static void main(String[] arguments) throws IOException {
            final Flags machine = new Flags();
            try (InputStream in = Files.newInputStream(Path.of(arguments[0]))) {
                TypedNode.stateMachine(machine).restore(in);
            }
            System.out.println(machine.state.flags().size());
        }

        @Override
        public Boolean apply(Flag flag) {
            return state.flags().containsKey(flag.key());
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

    @Test
    void aStateThatFitsItsHeapOnlyOnceIsRestored(@TempDir Path dir) throws Exception {
        final SortedMap<Long, Boolean> flags = new TreeMap<>();
        for (long key = 0; key < KEYS; key++) {
            flags.put(key, true);
        }
        final State state = new State(TreePMap.from(flags));
        final Path file = Files.write(dir.resolve("state"), RecordCodec.of(State.class).exact().encode(state));

        assertEquals(List.of(String.valueOf(KEYS)),
            Jvm.withFlags(Flags.class, "-Xmx60m", "-XX:+UseG1GC").with(file).run().lines());
    }
}
