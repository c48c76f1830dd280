package io.balsa.benchmarks;

import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

import io.balsa.typed.Savepoint;
import io.balsa.typed.StateIndex;
import io.balsa.typed.StateMap;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * Measures the savepoints and indexes of a {@code StateMap} beside the same work without them, on one thread and
 * without a group. Each {@code put} replaces a random entry, and moves it in the index.
 */
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class StatePartsCost {
    /** The writes of one savepoint, as a transfer has them: two accounts, a booking and an event. */
    private static final int WRITES = 4;

    /** Names the type of the map's keys. */
    public enum Key {
        NUMBER, TEXT, ID
    }

    record Task(long due, String note) {}

    /** Is the key of an index by hand. Each type of key needs a record of its own. */
    record ByNumber(long due, long key) implements Comparable<ByNumber> {
        @Override
        public int compareTo(ByNumber other) {
            return due != other.due ? Long.compare(due, other.due) : Long.compare(key, other.key);
        }
    }

    record ByText(long due, String key) implements Comparable<ByText> {
        @Override
        public int compareTo(ByText other) {
            return due != other.due ? Long.compare(due, other.due) : key.compareTo(other.key);
        }
    }

    record ById(long due, UUID key) implements Comparable<ById> {
        @Override
        public int compareTo(ById other) {
            return due != other.due ? Long.compare(due, other.due) : key.compareTo(other.key);
        }
    }

    interface HandKey<K, H> {
        H of(long due, K key);
    }

    /** Holds a map of tasks, and keeps an index of them only where its methods say so. */
    static final class Tasks<K extends Comparable<K>, H extends Comparable<H>> {
        private final SplittableRandom random = new SplittableRandom(2);
        private final StateMap<K, Task> all;
        private final StateMap<H, Boolean> byHand;
        private final IntFunction<K> keys;
        private final HandKey<K, H> handKeys;
        private final String note;
        private final int size;

        Tasks(Class<K> type, IntFunction<K> keys, Class<H> handType, HandKey<K, H> handKeys, Plain sizes) {
            all = StateMap.of(type, Task.class);
            byHand = StateMap.of(handType, Boolean.class);
            this.keys = keys;
            this.handKeys = handKeys;
            note = "n".repeat(sizes.bytes);
            size = sizes.keys;
            Keys.shuffled(size).forEach(key -> all.put(keys.apply(key), anyTask()));
        }

        StateIndex<Long, K> index() {
            return all.index(Long.class, (key, task) -> List.of(task.due()));
        }

        @Nullable
        Task put() {
            return all.put(keys.apply(random.nextInt(size)), anyTask());
        }

        void putAndIndexByHand() {
            final K key = keys.apply(random.nextInt(size));
            final Task task = anyTask();
            final Task old = all.put(key, task);
            if (old != null) {
                byHand.remove(handKeys.of(old.due(), key));
            }
            byHand.put(handKeys.of(task.due(), key), true);
        }

        void restoreFrozen() {
            all.restore(all.freeze());
        }

        void rebuildByHand() {
            byHand.clear();
            all.forEach((key, task) -> byHand.put(handKeys.of(task.due(), key), true));
        }

        private Task anyTask() {
            return new Task(random.nextLong(1L << 40), note);
        }
    }

    /** Holds a map without an index. */
    @State(Scope.Thread)
    @SuppressWarnings("NullAway.Init") // JMH sets the parameters, and calls fill
    public static class Plain {
        @Param
        public Key key;

        /** Entries in the map. */
        @Param({"1024", "1000000"})
        public int keys;

        /** Bytes of text in each value. */
        @Param({"16", "500"})
        public int bytes;

        Tasks<?, ?> tasks;

        @Setup
        public void fill() {
            tasks = switch (key) {
                case NUMBER -> new Tasks<>(Long.class, number -> (long) number, ByNumber.class, ByNumber::new, this);
                case TEXT -> new Tasks<>(String.class, Keys::name, ByText.class, ByText::new, this);
                case ID -> new Tasks<>(UUID.class, Keys::id, ById.class, ById::new, this);
            };
            makeIndex();
        }

        void makeIndex() {
            // This map has none.
        }
    }

    /** Holds a map that keeps an index. */
    public static class Indexed extends Plain {
        @Override
        void makeIndex() {
            tasks.index();
        }
    }

    /** Holds a map, and a second one as its index. */
    public static class ByHand extends Plain {
        @Override
        void makeIndex() {
            tasks.rebuildByHand();
        }
    }

    @Benchmark
    @OperationsPerInvocation(WRITES)
    @Call("put")
    public boolean put(Plain state) {
        return putSeveral(state.tasks);
    }

    @Benchmark
    @OperationsPerInvocation(WRITES)
    @Call("put, four in a savepoint")
    public boolean putInSavepoint(Plain state) {
        return Savepoint.atomically(() -> putSeveral(state.tasks));
    }

    @Benchmark
    @OperationsPerInvocation(WRITES)
    @Call("put, four in a savepoint that is undone")
    public boolean putAndUndo(Plain state) {
        return Savepoint.atomically(() -> !putSeveral(state.tasks));
    }

    @Benchmark
    @Call("put with an index")
    public @Nullable Object putWithIndex(Indexed state) {
        return state.tasks.put();
    }

    @Benchmark
    @Call("put with an index by hand")
    public void putWithIndexByHand(ByHand state) {
        state.tasks.putAndIndexByHand();
    }

    @Benchmark
    @BenchmarkMode(Mode.SampleTime)
    @Call("build an index")
    public void build(Indexed state) {
        state.tasks.restoreFrozen();
    }

    @Benchmark
    @BenchmarkMode(Mode.SampleTime)
    @Call("build an index by hand")
    public void buildByHand(ByHand state) {
        state.tasks.rebuildByHand();
    }

    private static boolean putSeveral(Tasks<?, ?> tasks) {
        boolean hasReplaced = true;
        for (int left = WRITES; left > 0; left--) {
            hasReplaced &= tasks.put() != null;
        }
        return hasReplaced;
    }
}
