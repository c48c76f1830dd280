package io.balsa.benchmarks;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

import io.balsa.raft.spi.StateMachine;
import io.balsa.typed.TypedNode;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * Measures a {@code StateMap} of records beside a {@code TreePMap}, on one thread and without a group. Each change
 * makes its key anew, as the decoding of a command does. With {@code -jvmArgsAppend -XX:+UseSerialGC}, a time includes
 * all the work of the collector.
 */
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class StateMapCost {
    /** Names the map that is measured. */
    public enum Kind {
        STATE_MAP, TREE_PMAP
    }

    /** Is a key of two parts. */
    record Holding(String owner, int number) implements Comparable<Holding> {
        private static final int PER_OWNER = 16;

        static Holding of(int key) {
            return new Holding(Keys.name(key / PER_OWNER), key % PER_OWNER);
        }

        @Override
        public int compareTo(Holding other) {
            final int byOwner = owner.compareTo(other.owner);
            return byOwner != 0 ? byOwner : Integer.compare(number, other.number);
        }
    }

    /** Holds the parameters of all benchmarks. */
    @State(Scope.Thread)
    public abstract static class Sized {
        @Param
        public Kind map;

        /** Entries in the map. */
        @Param({"1024", "1000000"})
        public int keys;

        private final SplittableRandom random = new SplittableRandom(2);

        int anyKey() {
            return random.nextInt(keys);
        }

        <K extends Comparable<K>> Accounts<K, ?> empty(Class<K> type) {
            return map == Kind.STATE_MAP ? new Accounts.InPages<>(type) : new Accounts.Persistent<K>();
        }
    }

    /** Holds accounts under texts, and a snapshot of them. */
    public static class Texts extends Sized {
        private Accounts<String, ?> accounts;
        private StateMachine<Long> encoded;
        private byte[] snapshot;

        @Setup
        public void fill() throws IOException {
            // The codec takes the type of the keys from the class, so each needs a subclass.
            accounts = map == Kind.STATE_MAP ? new Accounts.InPages<String>(String.class) {
            }
                : new Accounts.Persistent<String>() {
                };
            Keys.shuffled(keys).forEach(key -> accounts.apply(Keys.name(key)));
            encoded = TypedNode.stateMachine(accounts);
            final ByteArrayOutputStream out = new ByteArrayOutputStream();
            encoded.freeze().orElseThrow().writeTo(out);
            snapshot = out.toByteArray();
        }
    }

    /** Holds accounts under keys of two parts. */
    public static class Holdings extends Sized {
        private Accounts<Holding, ?> accounts;

        @Setup
        public void fill() {
            accounts = empty(Holding.class);
            Keys.shuffled(keys).forEach(key -> accounts.apply(Holding.of(key)));
        }
    }

    /** Holds entries under ascending numbers, and a list of those numbers. */
    public static class Orders extends Sized {
        private Accounts<Long, ?> orders;
        private long[] open;
        private long next;

        @Setup
        public void fill() {
            orders = empty(Long.class);
            open = LongStream.range(0, keys).toArray();
            LongStream.of(open).forEach(orders::apply);
            next = keys;
        }
    }

    @Benchmark
    @Call("change a record under a text")
    public Long changeByText(Texts state) {
        return state.accounts.apply(Keys.name(state.anyKey()));
    }

    @Benchmark
    @Call("change a record under a key of two parts")
    public Long changeByTwoParts(Holdings state) {
        return state.accounts.apply(Holding.of(state.anyKey()));
    }

    @Benchmark
    @Call("remove any entry, and add the highest")
    public Long comeAndGo(Orders state) {
        final int place = state.anyKey();
        state.orders.remove(state.open[place]);
        state.open[place] = state.next++;
        return state.orders.apply(state.open[place]);
    }

    /** Includes the next change, since that copies the pages on its path. */
    @Benchmark
    @BenchmarkMode(Mode.SampleTime)
    @Call("freeze, and change one record")
    public Object freeze(Texts state) {
        final Object frozen = state.accounts.snapshot();
        state.accounts.apply(Keys.name(state.anyKey()));
        return frozen;
    }

    @Benchmark
    @BenchmarkMode(Mode.SampleTime)
    @Call("write a snapshot, without a disk")
    public void writeSnapshot(Texts state) throws IOException {
        state.encoded.freeze().orElseThrow().writeTo(OutputStream.nullOutputStream());
    }

    @Benchmark
    @BenchmarkMode(Mode.SampleTime)
    @Call("restore a snapshot from memory")
    public void restoreSnapshot(Texts state) throws IOException {
        state.encoded.restore(new ByteArrayInputStream(state.snapshot));
    }
}
