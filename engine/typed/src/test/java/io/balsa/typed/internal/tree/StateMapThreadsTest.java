package io.balsa.typed.internal.tree;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;

import io.balsa.typed.FrozenMap;
import io.balsa.typed.StateMap;
import org.junit.jupiter.api.Test;

/** A {@link FrozenMap} never changes, and readers on other threads never damage its origin. */
class StateMapThreadsTest {
    private static final int KEYS = 600;
    private static final int READERS = 3;

    record Item(String text, List<Long> numbers) {}

    private record Frozen(FrozenMap<String, Item> map, NavigableMap<String, Item> model) {}

    private final StateMap<String, Item> map = StateMap.of(String.class, Item.class);
    private final NavigableMap<String, Item> model = new TreeMap<>();
    private final RandomGenerator random = new SplittableRandom(1);

    @Test
    void aFrozenMapOutlivesWritesToItsOriginAndToMapsRestoredFromIt() {
        write(2 * KEYS);
        final Frozen frozen = freeze();
        write(KEYS);
        assertIntact(frozen);

        final StateMap<String, Item> other = StateMap.of(String.class, Item.class);
        for (final StateMap<String, Item> restored : List.of(other, map)) {
            restored.restore(frozen.map());
            restored.replaceAll((key, item) -> new Item(item.text().replace('t', 'T'), item.numbers()));
            restored.keySet().removeIf(key -> key.endsWith("7"));
            assertIntact(frozen);
        }
        assertEquals(other, map);
    }

    @Test
    void threadsReadFrozenMapsWhileTheOriginChanges() throws Exception {
        write(KEYS);
        final AtomicReference<Frozen> latest = new AtomicReference<>(freeze());
        whileReading(() -> {
            final Frozen frozen = latest.get();
            assertIntact(frozen);
            frozen.model().forEach((key, item) -> assertEquals(item, frozen.map().get(key)));
        }, () -> {
            write(100);
            latest.set(freeze());
            if (random.nextBoolean()) {
                map.restore(latest.get().map());
            }
        });
    }

    @Test
    void strayReadsNeverDamageTheMap() throws Exception {
        write(KEYS);
        whileReading(() -> {
            for (int number = 0; number < KEYS; number += 7) {
                readAstray("key-" + number);
            }
        }, () -> write(100));

        final StateMap<String, Item> undisturbed = StateMap.of(String.class, Item.class);
        undisturbed.restore(model);
        assertEquals(undisturbed.hash(), map.hash());
    }

    /** Returns what it has read, or the failure that a stray read may end in. */
    private Object readAstray(String key) {
        try {
            return List.of(map.tailMap(key).entrySet().iterator().next(), map.headMap(key).size(),
                map.getOrDefault(key, new Item("", List.of())), map.hash());
        } catch (RuntimeException e) {
            return e;
        }
    }

    /** Plays rounds of writes while other threads repeat {@code read}, and then compares the map with its model. */
    private void whileReading(Runnable read, Runnable round) throws Exception {
        final AtomicBoolean isWriting = new AtomicBoolean(true);
        try (ExecutorService threads = Executors.newFixedThreadPool(READERS)) {
            final List<Future<?>> readers = new ArrayList<>();
            try {
                for (int left = READERS; left > 0; left--) {
                    readers.add(threads.submit(() -> {
                        do {
                            read.run();
                        } while (isWriting.get());
                    }));
                }
                for (int left = 100; left > 0; left--) {
                    round.run();
                }
            } finally {
                isWriting.set(false);
            }
            for (final Future<?> reader : readers) {
                reader.get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
            }
        }
        assertTrue(new CheckedPages(map).levels() >= 2);
        assertIterableEquals(model.entrySet(), map.entrySet());
    }

    private static void assertIntact(Frozen frozen) {
        assertTrue(new CheckedPages(frozen.map()).levels() >= 2);
        assertIterableEquals(frozen.model().entrySet(), frozen.map().entrySet());
    }

    private Frozen freeze() {
        return new Frozen(map.freeze(), new TreeMap<>(model));
    }

    private void write(int count) {
        for (int left = count; left > 0; left--) {
            final String key = "key-" + random.nextInt(KEYS);
            final Item item = new Item("t".repeat(random.nextInt(60)), List.of(random.nextLong()));
            if (random.nextInt(3) == 0) {
                assertEquals(model.remove(key), map.remove(key));
            } else {
                assertEquals(model.put(key, item), map.put(key, item));
            }
        }
    }
}
