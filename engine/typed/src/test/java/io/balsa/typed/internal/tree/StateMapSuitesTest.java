package io.balsa.typed.internal.tree;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.stream.Stream;

import com.google.common.collect.testing.ListTestSuiteBuilder;
import com.google.common.collect.testing.MapTestSuiteBuilder;
import com.google.common.collect.testing.NavigableMapTestSuiteBuilder;
import com.google.common.collect.testing.QueueTestSuiteBuilder;
import com.google.common.collect.testing.SampleElements;
import com.google.common.collect.testing.SetTestSuiteBuilder;
import com.google.common.collect.testing.TestStringListGenerator;
import com.google.common.collect.testing.TestStringMapGenerator;
import com.google.common.collect.testing.TestStringQueueGenerator;
import com.google.common.collect.testing.TestStringSetGenerator;
import com.google.common.collect.testing.TestStringSortedMapGenerator;
import com.google.common.collect.testing.features.CollectionFeature;
import com.google.common.collect.testing.features.CollectionSize;
import com.google.common.collect.testing.features.Feature;
import com.google.common.collect.testing.features.ListFeature;
import com.google.common.collect.testing.features.MapFeature;
import io.balsa.typed.FrozenMap;
import io.balsa.typed.StateMap;
import io.balsa.typed.internal.codec.CodecInsides;
import junit.framework.TestResult;
import junit.framework.TestSuite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs Guava's collection suites on both maps with their views, and on the collections of their values. */
@Tag("slow")
class StateMapSuitesTest {
    private static final int MAX_REPORTED = 20;
    private static final List<Feature<?>> WRITABLE = List.of(MapFeature.GENERAL_PURPOSE,
        MapFeature.FAILS_FAST_ON_CONCURRENT_MODIFICATION, CollectionFeature.SUPPORTS_ITERATOR_REMOVE);

    record Held(List<String> list, Deque<String> deque, Set<String> set, Map<String, String> map) {}

    private interface Finish extends Function<StateMap<String, String>, SortedMap<String, String>> {}

    @Test
    void aStateMapIsANavigableMap() {
        run(navigable(0, map -> map).withFeatures(WRITABLE).withFeatures(CollectionSize.ANY).createTestSuite());
    }

    @Test
    void soIsOneOfSeveralLeavesThatItSharesWithAFrozenMap() {
        run(navigable(Leaf.MAX_SIZE * 2 / 3, map -> {
            map.restore(map.freeze());
            return map;
        }).withFeatures(WRITABLE).withFeatures(CollectionSize.SEVERAL).createTestSuite());
    }

    @Test
    void aFrozenMapIsAnUnmodifiableOne() {
        run(navigable(0, map -> {
            final FrozenMap<String, String> frozen = map.freeze();
            map.replaceAll((key, value) -> "later");
            return frozen;
        }).withFeatures(CollectionSize.ANY).createTestSuite());
    }

    @Test
    void theCollectionsOfAValueAreUnmodifiableOnes() {
        final TestSuite all = new TestSuite();
        all.addTest(ListTestSuiteBuilder.using(lists(list -> handedOut(list, Map.of()).list())).named("list")
            .withFeatures(CollectionSize.ANY, CollectionFeature.ALLOWS_NULL_VALUES).createTestSuite());
        all.addTest(QueueTestSuiteBuilder.using(queues(list -> handedOut(list, Map.of()).deque())).named("deque")
            .withFeatures(CollectionSize.ANY, CollectionFeature.ALLOWS_NULL_VALUES, CollectionFeature.KNOWN_ORDER)
            .createTestSuite());
        all.addTest(SetTestSuiteBuilder.using(new TestStringSetGenerator() {
            @Override
            protected Set<String> create(String[] elements) {
                return handedOut(Arrays.asList(elements), Map.of()).set();
            }
        }).named("set")
            .withFeatures(CollectionSize.ANY, CollectionFeature.ALLOWS_NULL_VALUES, CollectionFeature.KNOWN_ORDER)
            .createTestSuite());
        all.addTest(MapTestSuiteBuilder.using(new TestStringMapGenerator() {
            @Override
            protected Map<String, String> create(Map.Entry<String, String>[] entries) {
                final Map<String, String> map = new LinkedHashMap<>();
                for (final Map.Entry<String, String> entry : entries) {
                    map.put(Objects.requireNonNull(entry.getKey()), entry.getValue());
                }
                return handedOut(List.of(), map).map();
            }
        }).named("map").withFeatures(CollectionSize.ANY, MapFeature.ALLOWS_NULL_VALUES,
            MapFeature.ALLOWS_ANY_NULL_QUERIES, CollectionFeature.KNOWN_ORDER).createTestSuite());
        run(all);
    }

    @Test
    void aConstructorGetsAModifiableListOrDeque() {
        final TestSuite all = new TestSuite();
        all.addTest(ListTestSuiteBuilder.using(lists(CodecInsides::guardedList)).named("list")
            .withFeatures(CollectionSize.ANY, CollectionFeature.ALLOWS_NULL_VALUES, ListFeature.GENERAL_PURPOSE)
            .createTestSuite());
        all.addTest(QueueTestSuiteBuilder.using(queues(CodecInsides::guardedQueue)).named("deque")
            .withFeatures(CollectionSize.ANY, CollectionFeature.ALLOWS_NULL_VALUES, CollectionFeature.KNOWN_ORDER,
                CollectionFeature.GENERAL_PURPOSE)
            .createTestSuite());
        run(all);
    }

    private static Held handedOut(List<String> elements, Map<String, String> entries) {
        final StateMap<Long, Held> map = StateMap.of(Long.class, Held.class);
        map.put(1L, new Held(elements, new LinkedList<>(elements), new LinkedHashSet<>(elements), entries));
        return map.firstEntry().getValue();
    }

    private static TestStringListGenerator lists(Function<List<String>, List<String>> make) {
        return new TestStringListGenerator() {
            @Override
            protected List<String> create(String[] elements) {
                return make.apply(Arrays.asList(elements));
            }
        };
    }

    private static TestStringQueueGenerator queues(Function<List<String>, Queue<String>> make) {
        return new TestStringQueueGenerator() {
            @Override
            protected Queue<String> create(String[] elements) {
                return make.apply(Arrays.asList(elements));
            }
        };
    }

    /** Returns a builder for the maps that {@code finish} makes, whose values are longer by {@code padding}. */
    private static MapTestSuiteBuilder<String, String> navigable(int padding, Finish finish) {
        final List<Map.Entry<String, String>> samples = Stream.of("one", "two", "three", "four", "five")
            .map(key -> Map.entry(key, key + ".".repeat(padding))).toList();
        return NavigableMapTestSuiteBuilder.using(new TestStringSortedMapGenerator() {
            @Override
            public SampleElements<Map.Entry<String, String>> samples() {
                return new SampleElements<>(samples.get(0), samples.get(1), samples.get(2), samples.get(3),
                    samples.get(4));
            }

            @Override
            protected SortedMap<String, String> create(Map.Entry<String, String>[] entries) {
                final StateMap<String, String> map = StateMap.of(String.class, String.class);
                for (final Map.Entry<String, String> entry : entries) {
                    map.put(entry.getKey(), entry.getValue());
                }
                return finish.apply(map);
            }
        }).named("map").withFeatures(CollectionFeature.KNOWN_ORDER);
    }

    /** Runs a suite as one test, since a report of each of its many thousand cases would take megabytes. */
    private static void run(TestSuite suite) {
        final TestResult result = new TestResult();
        suite.run(result);
        assertAll((result.errorCount() + result.failureCount()) + " of " + result.runCount() + " cases failed",
            Stream.concat(Collections.list(result.errors()).stream(), Collections.list(result.failures()).stream())
                .limit(MAX_REPORTED).map(failure -> () -> {
                    throw new AssertionError(failure.toString(), failure.thrownException());
                }));
        assertTrue(result.runCount() > 500, result.runCount() + " cases ran");
    }
}
