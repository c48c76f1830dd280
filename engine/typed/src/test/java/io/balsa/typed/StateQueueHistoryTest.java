package io.balsa.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;

import io.balsa.raft.Events;
import io.balsa.raft.Events.Cursor;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Plays seeded histories of offers, drops, savepoints, freezes and restores against a plain model. */
class StateQueueHistoryTest {
    private static final int CAPACITY = 120;
    private static final int STEPS = 600;
    private static final RecordCodec<Stored> STORED = RecordCodec.of(Stored.class);

    private final StateQueue<String> queue = StateQueue.of(String.class, CAPACITY);
    /** Holds what each cursor so far stands for, also those that a savepoint or a restore has taken back. */
    private final Map<Cursor, List<String>> pasts = new HashMap<>(Map.of(Cursor.START, List.of()));
    private final Map<List<String>, Cursor> cursors = new HashMap<>(Map.of(List.of(), Cursor.START));
    private final List<Cursor> issued = new ArrayList<>(List.of(Cursor.START));
    private final List<Saved> saved = new ArrayList<>();
    private Model model = new Model(List.of(), 0);

    record Stored(FrozenQueue<String> queue) {
    }

    /** Holds all events ever, of which the first {@code dropped} are gone. */
    private record Model(List<String> all, int dropped) {
        boolean beginsWith(List<String> past) {
            return past.size() <= all.size() && all.subList(0, past.size()).equals(past);
        }
    }

    private record Saved(FrozenQueue<String> state, Model model, long hash) {
    }

    static LongStream seeds() {
        return LongStream.range(0, Long.getLong("seeds", 12));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theQueueFollowsItsModel(long seed) {
        final Random random = new Random(seed);
        for (int step = 0; step < STEPS; step++) {
            step(random, 0);
        }
    }

    private void step(Random random, int depth) {
        switch (random.nextInt(20)) {
            case 0 -> keepLast(random.nextInt(8) == 0 ? 0 : random.nextInt(CAPACITY));
            case 1, 2 -> confirm(anyCursor(random));
            case 3 -> saved.add(new Saved(queue.freeze(), model, queue.hash()));
            case 4 -> restore(random);
            case 5, 6 -> savepoint(random, depth);
            case 7 -> random.ints(random.nextInt(60), 0, 90).forEach(length -> offer("x".repeat(length)));
            default -> offer("e" + random.nextInt(3)); // few values, so that histories meet again
        }
        assertEquals(model.all.size() - model.dropped, queue.size());
        assertEquals(cursors.get(model.all), queue.lastCursor());
        assertEquals(cursors.get(model.all.subList(0, model.dropped)), queue.oldestCursor());
        assertNotEquals(0, queue.hash());
        read(anyCursor(random));
    }

    private Cursor anyCursor(Random random) {
        return random.nextBoolean() ? issued.get(random.nextInt(issued.size()))
            : cursors.get(model.all.subList(0, random.nextInt(model.dropped, model.all.size() + 1)));
    }

    private void offer(String event) {
        final boolean fits = model.all.size() - model.dropped < CAPACITY;
        assertEquals(fits, queue.offer(event));
        if (fits) {
            final List<String> all = new ArrayList<>(model.all);
            all.add(event);
            model = new Model(all, model.dropped);
            final Cursor cursor = queue.lastCursor();
            assertEquals(all.size(), cursor.number());
            assertEquals(cursor, cursors.computeIfAbsent(all, any -> cursor), "one past has one cursor");
            assertEquals(all, pasts.computeIfAbsent(cursor, any -> all), "one cursor has one past");
            issued.add(cursor);
        }
    }

    private void keepLast(int count) {
        queue.keepLast(count);
        model = new Model(model.all, Math.max(model.dropped, model.all.size() - count));
    }

    private void confirm(Cursor cursor) {
        final boolean isOwn = model.beginsWith(pasts.get(cursor));
        assertEquals(isOwn && cursor.number() >= model.dropped, queue.dropUpTo(cursor));
        if (isOwn) {
            model = new Model(model.all, Math.max(model.dropped, (int) cursor.number()));
        }
    }

    private void restore(Random random) {
        if (saved.isEmpty() || random.nextInt(10) == 0) {
            queue.restore(null);
            model = new Model(List.of(), 0);
            return;
        }
        final Saved former = saved.get(Math.max(0, saved.size() - 1 - random.nextInt(3)));
        queue.restore(random.nextBoolean() ? former.state
            : STORED.decode(STORED.exact().encode(new Stored(former.state))).queue());
        model = former.model;
        assertEquals(former.hash, queue.hash());
    }

    private void savepoint(Random random, int depth) {
        final Model before = model;
        final long hash = queue.hash();
        final int end = random.nextInt(3);
        final BooleanSupplier block = () -> {
            for (int left = depth < 3 ? random.nextInt(6) : 0; left > 0; left--) {
                step(random, depth + 1);
            }
            if (end == 2) {
                throw new ArithmeticException();
            }
            return end == 0;
        };
        if (end == 2) {
            assertThrows(ArithmeticException.class, () -> Savepoint.atomically(block));
        } else {
            assertEquals(end == 0, Savepoint.atomically(block));
        }
        if (end != 0) {
            model = before;
            assertEquals(hash, queue.hash());
        }
    }

    private void read(Cursor cursor) {
        final Optional<Events<String>> answer = queue.after(cursor).map(found -> found.get());
        if (cursor.number() < model.dropped || !model.beginsWith(pasts.get(cursor))) {
            final Events.Gone<?> gone = assertInstanceOf(Events.Gone.class, answer.orElseThrow());
            assertEquals(cursor.number() < model.dropped ? Events.Cause.DROPPED : Events.Cause.OTHER_HISTORY,
                gone.cause());
            assertEquals(queue.oldestCursor(), gone.oldest());
            return;
        }
        final List<Events.Event<String>> expected = new ArrayList<>();
        for (int at = (int) cursor.number(); at < model.all.size(); at++) {
            expected.add(new Events.Event<>(model.all.get(at), cursors.get(model.all.subList(0, at + 1))));
        }
        assertEquals(expected.isEmpty() ? Optional.empty()
            : Optional.of(new Events.Batch<>(expected, expected.getLast().cursor())), answer);
    }
}
