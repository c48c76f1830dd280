package io.balsa.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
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
    /** Their entries take 17 bytes each in the pages, or 32 MiB in all. */
    private static final int PAGED_KEYS = 2_000_000;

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

    /** Restores the file that its argument names into a {@link StateMap}, and prints the number of keys. */
    static final class PagedFlags implements TypedMachine<Flag, Boolean, FrozenMap<Long, Boolean>> {
        private final StateMap<Long, Boolean> flags = StateMap.of(Long.class, Boolean.class);

        public static void main(String[] arguments) throws IOException {
            final PagedFlags machine = new PagedFlags();
            try (InputStream in = Files.newInputStream(Path.of(arguments[0]))) {
                TypedNode.stateMachine(machine).restore(in);
            }
            System.out.println(machine.flags.size());
        }

        @Override
        public Boolean apply(Flag flag) {
            return flags.containsKey(flag.key());
        }

        @Override
        public FrozenMap<Long, Boolean> snapshot() {
            return flags.freeze();
        }

        @Override
        public void restore(FrozenMap<Long, Boolean> state) {
            flags.restore(state);
        }
    }

    @Test
    void pagesThatFitTheirHeapOnlyOnceAreRestoredFromBothForms(@TempDir Path dir) throws Exception {
        final StateMap<Long, Boolean> flags = StateMap.of(Long.class, Boolean.class);
        for (long key = 0; key < PAGED_KEYS; key++) {
            flags.put(key, true);
        }
        final RecordCodec<Map<Long, Boolean>> codec = SampleMaps.codec(FrozenMap.class, Long.class, Boolean.class);
        final Path exact = dir.resolve("exact");
        final Path former = dir.resolve("former");
        try (OutputStream first = Files.newOutputStream(exact); OutputStream second = Files.newOutputStream(former)) {
            codec.writeExact(flags.freeze(), first);
            second.write(codec.encodeFormer(flags.freeze(), false));
        }

        for (final Path file : List.of(exact, former)) {
            assertEquals(List.of(String.valueOf(PAGED_KEYS)),
                Jvm.withFlags(PagedFlags.class, "-Xmx60m", "-XX:+UseG1GC").with(file).run().lines());
        }
    }
}
