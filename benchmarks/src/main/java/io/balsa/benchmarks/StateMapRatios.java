package io.balsa.benchmarks;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.StateMachine;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.StateMap;
import io.balsa.typed.TypedNode;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Measures calls of a {@code StateMap} of records, each beside a floor, on one thread and without a group. */
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
public class StateMapRatios {
    private static final int KEYS = 200_000;
    private static final int PAGE_ENTRIES = 1_000;

    /** Names what is measured. Each benchmark says what its floor is. */
    public enum Side {
        BALSA, FLOOR
    }

    /** Is a reply that holds a range of the map. */
    public record Page(SortedMap<String, Account> all) {}

    /** Holds the parameter of all benchmarks. */
    @State(Scope.Thread)
    @SuppressWarnings("NullAway.Init") // JMH sets the parameter
    public abstract static class Sided {
        @Param
        public Side side;

        final SplittableRandom random = new SplittableRandom(2);

        /** Returns a frozen map of accounts, or for the floor a {@code TreeMap}. */
        <K extends Comparable<K>> NavigableMap<K, Account> accounts(Class<K> type, IntFunction<K> keys) {
            final NavigableMap<K, Account> all =
                side == Side.BALSA ? StateMap.of(type, Account.class) : new TreeMap<>();
            Keys.shuffled(KEYS).mapToObj(keys).forEach(key -> all.put(key, Account.after(null, key, Accounts.AMOUNT)));
            return all instanceof StateMap<K, Account> map ? map.freeze() : all;
        }
    }

    /** Holds accounts under ids. */
    @SuppressWarnings("NullAway.Init") // JMH calls fill
    public static class Ids extends Sided {
        private NavigableMap<UUID, Account> all;

        @Setup
        public void fill() {
            all = accounts(UUID.class, Keys::id);
        }
    }

    /** Holds accounts under texts, and both encoders of a page. */
    @SuppressWarnings("NullAway.Init") // JMH calls fill
    public static class Pages extends Sided {
        private final Codec<Page> codec = RecordCodec.of(Page.class).exact();
        private final ObjectWriter jackson = new CBORMapper().writerFor(Page.class);
        private NavigableMap<String, Account> all;

        @Setup
        public void fill() {
            all = accounts(String.class, Keys::name);
        }
    }

    /** Holds a snapshot in a file, and an empty machine. Unless it is the floor, that has an index by owner. */
    @SuppressWarnings("NullAway.Init") // JMH calls write
    public static class Stored extends Sided {
        /** Entries in the map. */
        @Param("1000000")
        public int keys;

        private Path file;
        private StateMachine<Long> encoded;

        @Setup
        public void write() throws IOException {
            // The codec takes the type of the keys from the class, so this needs a subclass.
            final Accounts.InPages<String> accounts = new Accounts.InPages<>(String.class) {
            };
            for (int key = 0; key < keys; key++) {
                accounts.all.put(Keys.name(key), Account.after(null, random.nextInt(), Accounts.AMOUNT));
            }
            encoded = TypedNode.stateMachine(accounts);
            file = Files.createTempFile("balsa-snapshot", null);
            try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
                encoded.freeze().orElseThrow().writeTo(out);
            }
            accounts.all.clear();
            if (side == Side.BALSA) {
                accounts.all.index(String.class, (key, account) -> List.of(account.owner()));
            }
            System.gc(); // a restore must not pay for collecting the map that was written
        }

        @TearDown
        public void delete() throws IOException {
            Files.delete(file);
        }
    }

    @Benchmark
    @Call("get under a UUID; the floor is a TreeMap")
    public long getById(Ids state) {
        final Account account = state.all.get(Keys.id(state.random.nextInt(KEYS)));
        return account == null ? 0 : account.balance();
    }

    @Benchmark
    @Call("encode a frozen view of 1,000 entries; the floor is Jackson on a TreeMap")
    public byte[] encodeView(Pages state) throws IOException {
        final int first = state.random.nextInt(KEYS - PAGE_ENTRIES);
        final Page page = new Page(state.all.subMap(Keys.name(first), Keys.name(first + PAGE_ENTRIES)));
        return state.side == Side.BALSA ? state.codec.encode(page) : state.jackson.writeValueAsBytes(page);
    }

    @Benchmark
    @BenchmarkMode(Mode.SampleTime)
    @Call("restore a snapshot with one index; the floor has none")
    public void restore(Stored state) throws IOException {
        try (InputStream in = Files.newInputStream(state.file)) {
            state.encoded.restore(in);
        }
    }
}
