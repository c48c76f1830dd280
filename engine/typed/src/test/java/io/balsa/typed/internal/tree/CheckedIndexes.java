package io.balsa.typed.internal.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.balsa.typed.StateIndex;
import io.balsa.typed.StateIndex.Entry;
import io.balsa.typed.StateMap;

/** Gives a map an index for each kind of key, and asserts that they agree with what a plain model of the map gives. */
final class CheckedIndexes<K extends Comparable<? super K>> {
    private static final int KEPT_FROZEN_VIEWS = 6;

    private final RandomGenerator random;
    private final List<Checked<?>> all = new ArrayList<>();
    private final PageTree pages;
    private final List<Runnable> frozenChecks = new ArrayList<>();

    CheckedIndexes(StateMap<K, String> map, RandomGenerator random) {
        this.random = random;
        all.add(new Checked<>(map, Integer.class, value -> List.of(value.length() % 7)));
        all.add(new Checked<>(map, String.class, value -> value.length() % 3 == 0 ? List.of()
            : List.of(value.substring(0, Math.min(value.length(), 300)), "every", value.substring(0, 1), "every")));
        // These keys compare as equal although they differ.
        all.add(new Checked<>(map, BigDecimal.class, value -> List.of(BigDecimal.ONE.setScale(value.length() % 3),
            BigDecimal.valueOf(value.length() % 2))));
        pages = Indexes.add(PageTree.of(map), EntryType.of(Long.class, plain -> {
            throw new AssertionError("a Long holds no map");
        }), (key, value) -> List.of((long) ((String) value).length(), -1L)).tree();
    }

    void check(NavigableMap<K, String> model) {
        new CheckedPages(pages);
        assertEquals(2 * model.size(), pages.size());
        all.forEach(one -> assertIterableEquals(one.expected(model), one.index));
        frozenChecks.forEach(Runnable::run);
    }

    void read(NavigableMap<K, String> model, Supplier<K> keys) {
        any().read(model, keys);
    }

    void freeze(NavigableMap<K, String> model) {
        if (frozenChecks.size() == KEPT_FROZEN_VIEWS) {
            frozenChecks.removeFirst().run();
        }
        final Checked<?> one = any();
        final List<?> expected = one.expected(model);
        final StateIndex<?, K> frozen = one.index.freeze();
        frozenChecks.add(() -> assertIterableEquals(expected, frozen));
    }

    private Checked<?> any() {
        return all.get(random.nextInt(all.size()));
    }

    private final class Checked<I extends Comparable<? super I>> {
        private final Comparator<Entry<I, K>> order =
            Comparator.<Entry<I, K>, I>comparing(Entry::indexKey).thenComparing(Entry::key);
        private final Function<String, List<I>> function;
        private final StateIndex<I, K> index;

        Checked(StateMap<K, String> map, Class<I> type, Function<String, List<I>> function) {
            this.function = function;
            index = map.index(type, (key, value) -> function.apply(value));
        }

        List<Entry<I, K>> expected(NavigableMap<K, String> model) {
            final TreeSet<Entry<I, K>> entries = new TreeSet<>(order);
            model.forEach((key, value) -> function.apply(value).forEach(one -> entries.add(new Entry<>(one, key))));
            return List.copyOf(entries);
        }

        /** Narrows or reverses the index up to three times, and reads the view in each way. */
        void read(NavigableMap<K, String> model, Supplier<K> keys) {
            StateIndex<I, K> view = index;
            List<Entry<I, K>> expected = expected(model);
            boolean isReversed = false;
            for (int left = random.nextInt(4); left > 0; left--) {
                final Entry<I, K> bound = anyEntry(keys);
                final I at = bound.indexKey();
                final int kind = random.nextInt(7);
                view = switch (kind) {
                    case 0 -> view.at(at);
                    case 1 -> view.atLeast(at);
                    case 2 -> view.above(at);
                    case 3 -> view.atMost(at);
                    case 4 -> view.below(at);
                    case 5 -> view.after(bound);
                    default -> view.reversed();
                };
                expected = kind == 6 ? expected.reversed()
                    : expected.stream().filter(admitted(kind, bound, isReversed)).toList();
                isReversed ^= kind == 6;
            }
            assertEquals(expected, view.stream().toList());
            assertEquals(expected.size(), view.size());
            assertEquals(expected.stream().limit(5).map(Entry::key).toList(), view.keys(5));
            final Entry<I, K> any = anyEntry(keys);
            assertEquals(expected.stream().anyMatch(entry -> order.compare(entry, any) == 0), view.contains(any));
            if (!expected.isEmpty()) {
                assertEquals(List.of(expected.getFirst(), expected.getLast()),
                    List.of(view.getFirst(), view.getLast()));
            }
        }

        private Predicate<Entry<I, K>> admitted(int kind, Entry<I, K> bound, boolean isReversed) {
            return entry -> {
                final int sign = entry.indexKey().compareTo(bound.indexKey());
                return switch (kind) {
                    case 0 -> sign == 0;
                    case 1 -> sign >= 0;
                    case 2 -> sign > 0;
                    case 3 -> sign <= 0;
                    case 4 -> sign < 0;
                    default -> (isReversed ? order.reversed() : order).compare(entry, bound) > 0;
                };
            };
        }

        private Entry<I, K> anyEntry(Supplier<K> keys) {
            final List<I> some =
                function.apply(Character.toString('a' + random.nextInt(26)).repeat(1 + 3 * random.nextInt(7)));
            return new Entry<>(some.get(random.nextInt(some.size())), keys.get());
        }
    }
}
