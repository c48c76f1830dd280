package io.balsa.typed.internal.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

import io.balsa.typed.FrozenMap;
import io.balsa.typed.Savepoint;
import io.balsa.typed.StateMap;
import org.jspecify.annotations.Nullable;

/** Plays one seeded history on a {@link StateMap} and a {@code TreeMap}, and asserts that they agree. */
final class MapHistory<K extends Comparable<? super K>> {
    private static final int KEPT_FROZEN_MAPS = 12;

    private final Class<K> type;
    private final Function<RandomGenerator, K> keys;
    private final RandomGenerator random;
    private final StateMap<K, String> map;
    private final NavigableMap<K, String> model = new TreeMap<>();
    private final List<Frozen<K>> frozen = new ArrayList<>();
    private int maxLevels;
    /** Is null unless the history has indexes and savepoints. */
    private @Nullable CheckedIndexes<K> indexes;
    private int openSavepoints;

    private record Frozen<K>(FrozenMap<K, String> map, NavigableMap<K, String> model, long hash) {}

    /** The same view of a map and of its model. */
    private record Views<K>(NavigableMap<K, String> actual, NavigableMap<K, String> expected) {
        void agree(Function<NavigableMap<K, String>, @Nullable Object> call) {
            assertEquals(outcome(call, expected), outcome(call, actual));
        }

        private @Nullable Object outcome(Function<NavigableMap<K, String>, @Nullable Object> call,
                                         NavigableMap<K, String> view) {
            try {
                return call.apply(view);
            } catch (IllegalArgumentException | NoSuchElementException e) {
                return e.getClass();
            }
        }
    }

    MapHistory(Class<K> type, Function<RandomGenerator, K> keys, long seed) {
        this.type = type;
        this.keys = keys;
        random = new SplittableRandom(seed);
        map = StateMap.of(type, String.class);
    }

    String keyName() {
        return type.getSimpleName();
    }

    /** Gives the map indexes, and lets the history open savepoints. */
    MapHistory<K> withIndexesAndSavepoints() {
        indexes = new CheckedIndexes<>(map, random);
        return this;
    }

    /** Plays rounds of growth, mixed calls and a mass removal, and returns the most levels that the tree had. */
    int play(int rounds, int growth, int steps) {
        for (int round = 0; round < rounds; round++) {
            for (int left = growth; left > 0; left--) {
                final K key = key();
                final String value = value();
                assertEquals(model.put(key, value), map.put(key, value));
            }
            checkAll();
            for (int left = steps; left > 0; left--) {
                step();
            }
            checkAll();
            freeze();
            removeMany(round);
            checkAll();
        }
        for (final Frozen<K> one : frozen) {
            check(one.map(), one.model());
        }
        return maxLevels;
    }

    private void step() {
        if (indexes != null && openSavepoints < 3 && random.nextInt(15) == 0) {
            savepoint(indexes);
            return;
        }
        final int kind = random.nextInt(200);
        if (kind < 110) {
            write(viewsOf(map, model));
        } else if (kind < 160) {
            read(viewsOf(map, model));
        } else if (kind < 175 && !frozen.isEmpty()) {
            final Frozen<K> one = frozen.get(random.nextInt(frozen.size()));
            read(viewsOf(one.map(), one.model()));
        } else if (kind < 187) {
            walk(viewsOf(map, model));
        } else if (kind < 197) {
            computeWithSideEffect();
        } else if (kind < 199) {
            freeze();
        } else if (random.nextInt(4) == 0) {
            restore();
        }
    }

    /** Runs some steps in a savepoint that succeeds, fails or throws. */
    private void savepoint(CheckedIndexes<K> checked) {
        final NavigableMap<K, String> before = new TreeMap<>(model);
        final long hashBefore = map.hash();
        final int outcome = random.nextInt(3);
        boolean isKept = false;
        openSavepoints++;
        try {
            isKept = Savepoint.atomically(() -> {
                for (int left = random.nextInt(12); left > 0; left--) {
                    step();
                }
                switch (random.nextInt(outcome == 0 ? 400 : 20)) {
                    case 0 -> new Views<>(map, model).agree(MapHistory::cleared);
                    case 1 -> restore();
                    case 2 -> removeMany(random.nextInt(4));
                    case 3 -> checked.freeze(model);
                    default -> checked.read(model, this::key);
                }
                if (outcome == 2) {
                    throw new ArithmeticException();
                }
                return outcome == 0;
            });
        } catch (ArithmeticException thrown) {
            assertEquals(2, outcome);
        }
        openSavepoints--;
        assertEquals(outcome == 0, isKept);
        if (!isKept) {
            model.clear();
            model.putAll(before);
            assertEquals(hashBefore, map.hash());
        }
        if (random.nextInt(10) == 0) {
            checkAll();
        }
    }

    private static <K> boolean cleared(NavigableMap<K, String> view) {
        view.clear();
        return view.isEmpty();
    }

    private void write(Views<K> views) {
        final K key = key();
        final String value = value();
        final String result = random.nextInt(4) == 0 ? null : value;
        final String expected = random.nextBoolean() ? model.getOrDefault(key, "") : "other";
        // A TreeMap's views differ among JDKs in whether a function is asked about a key out of their range.
        final Views<K> whole = new Views<>(map, model);
        switch (random.nextInt(12)) {
            case 0 -> views.agree(view -> view.put(key, value));
            case 1 -> views.agree(view -> view.putIfAbsent(key, value));
            case 2 -> views.agree(view -> view.remove(key));
            case 3 -> views.agree(view -> view.remove(key, expected));
            case 4 -> views.agree(view -> view.replace(key, value));
            case 5 -> views.agree(view -> view.replace(key, expected, value));
            case 6 -> whole.agree(view -> view.compute(key, (same, old) -> result));
            case 7 -> whole.agree(view -> view.computeIfAbsent(key, same -> result));
            case 8 -> views.agree(view -> view.computeIfPresent(key, (same, old) -> result));
            case 9 -> views.agree(view -> view.merge(key, value, (old, given) -> result == null ? null : old + "+"));
            case 10 -> views.agree(NavigableMap::pollFirstEntry);
            default -> views.agree(view -> view.navigableKeySet().pollLast());
        }
    }

    private void read(Views<K> views) {
        final K key = key();
        views.agree(view -> Arrays.asList(view.get(key), view.containsKey(key), view.isEmpty(), view.firstEntry(),
            view.lastEntry(), view.lowerEntry(key), view.floorEntry(key), view.ceilingEntry(key), view.higherEntry(key),
            view.lowerKey(key), view.floorKey(key), view.ceilingKey(key), view.higherKey(key)));
        views.agree(view -> List.of(view.firstKey(), view.lastKey()));
        if (random.nextInt(8) == 0) {
            views.agree(Map::size);
        }
    }

    private void walk(Views<K> views) {
        final Iterator<Map.Entry<K, String>> actual = views.actual().entrySet().iterator();
        final Iterator<Map.Entry<K, String>> expected = views.expected().entrySet().iterator();
        for (int left = random.nextInt(30); left > 0 && expected.hasNext(); left--) {
            final Map.Entry<K, String> entry = actual.next();
            final Map.Entry<K, String> modelEntry = expected.next();
            assertEquals(modelEntry, entry);
            final String value = value();
            final int kind = random.nextInt(60);
            if (kind < 10) {
                actual.remove();
                expected.remove();
            } else if (kind < 20) {
                assertEquals(modelEntry.setValue(value), entry.setValue(value));
            } else if (kind < 30) {
                final K other = key();
                assertEquals(model.replace(other, value), map.replace(other, value));
            } else if (kind == 30) {
                freeze();
            }
        }
        assertEquals(expected.hasNext(), actual.hasNext());
    }

    /** A TreeMap refuses such functions. The map acts as if their writes had come first. */
    private void computeWithSideEffect() {
        final K key = key();
        final String result = random.nextInt(4) == 0 ? null : value();
        final boolean isMerge = model.containsKey(key) && random.nextBoolean();
        assertEquals(result, isMerge ? map.merge(key, "", (old, given) -> sideEffect(key, result))
            : map.compute(key, (same, old) -> sideEffect(key, result)));
        model.compute(key, (same, old) -> result);
    }

    private @Nullable String sideEffect(K key, @Nullable String result) {
        final K near = Objects.requireNonNullElse(random.nextBoolean() ? model.lowerKey(key) : null, key);
        final String value = value();
        switch (random.nextInt(12)) {
            case 0 -> freeze();
            case 1, 2, 3, 4, 5 -> assertEquals(model.remove(near), map.remove(near));
            default -> assertEquals(model.put(near, value), map.put(near, value));
        }
        return result;
    }

    private void removeMany(int round) {
        final long salt = random.nextLong();
        final K bound = key();
        final BiConsumer<NavigableMap<K, String>, RandomGenerator> removal = switch (round % 4) {
            case 0 -> (all, dice) -> all.keySet().removeIf(key -> dice.nextInt(20) > 0);
            case 1 -> (all, dice) -> all.headMap(bound, dice.nextBoolean()).clear();
            case 2 -> (all, dice) -> all.descendingMap().values().removeIf(value -> value.length() > 20);
            default -> (all, dice) -> all.replaceAll((key, value) -> "");
        };
        removal.accept(map, new SplittableRandom(salt));
        removal.accept(model, new SplittableRandom(salt));
    }

    private void freeze() {
        if (frozen.size() == KEPT_FROZEN_MAPS) {
            final Frozen<K> dropped = frozen.remove(random.nextInt(frozen.size()));
            assertIterableEquals(dropped.model().entrySet(), dropped.map().entrySet());
        }
        frozen.add(new Frozen<>(map.freeze(), new TreeMap<>(model), map.hash()));
    }

    private void restore() {
        if (frozen.isEmpty() || random.nextInt(3) == 0) {
            map.restore(random.nextBoolean() ? model : map.descendingMap());
            return;
        }
        final Frozen<K> one = frozen.get(random.nextInt(frozen.size()));
        map.restore(one.map());
        model.clear();
        model.putAll(one.model());
        assertEquals(one.hash(), map.hash());
    }

    /** Returns the whole maps, or views that are narrowed or reversed up to three times. */
    private Views<K> viewsOf(NavigableMap<K, String> actual, NavigableMap<K, String> expected) {
        Views<K> views = new Views<>(actual, expected);
        for (int left = random.nextInt(6) - 2; left > 0; left--) {
            final K from = key();
            final K to = key();
            final boolean hasFrom = random.nextBoolean();
            final boolean hasTo = random.nextBoolean();
            final Function<NavigableMap<K, String>, NavigableMap<K, String>> narrow = switch (random.nextInt(4)) {
                case 0 -> NavigableMap::descendingMap;
                case 1 -> view -> view.headMap(to, hasTo);
                case 2 -> view -> view.tailMap(from, hasFrom);
                default -> view -> view.subMap(from, hasFrom, to, hasTo);
            };
            views.agree(view -> narrow.apply(view).isEmpty());
            try {
                views = new Views<>(narrow.apply(views.actual()), narrow.apply(views.expected()));
            } catch (IllegalArgumentException refusedByBoth) {
                break;
            }
        }
        return views;
    }

    private void checkAll() {
        check(map, model);
        if (indexes != null) {
            indexes.check(model);
        }
        final StateMap<K, String> restored = StateMap.of(type, String.class);
        restored.restore(model);
        check(restored, model);
        assertEquals(restored.hash(), map.hash());
    }

    private void check(RangeMap<K, String> actual, NavigableMap<K, String> expected) {
        maxLevels = Math.max(maxLevels, new CheckedPages(actual).levels());
        assertIterableEquals(expected.entrySet(), actual.entrySet());
        assertIterableEquals(expected.descendingKeySet(), actual.descendingKeySet());
        assertTrue(expected.equals(actual), "each key is found");
    }

    /** Returns a drawn key, or often the present one next to it. */
    private K key() {
        final K drawn = keys.apply(random);
        return random.nextInt(3) == 0 ? Objects.requireNonNullElse(model.ceilingKey(drawn), drawn) : drawn;
    }

    private String value() {
        final int kind = random.nextInt(1000);
        final int length = kind < 2 ? random.nextInt(65_000, 70_000)
            : kind < 30 ? random.nextInt(Leaf.MAX_SIZE - 100, Leaf.MAX_SIZE + 100)
                : kind < 200 ? random.nextInt(Leaf.MAX_SIZE) : random.nextInt(30);
        return Character.toString('a' + random.nextInt(26)).repeat(length);
    }
}
