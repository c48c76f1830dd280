package io.balsa.typed;

import java.util.Map;

import io.balsa.raft.Events;

/**
 * Holds what a {@link StateQueue} had when it was {@linkplain StateQueue#freeze frozen}. It never changes, and any
 * number of threads may read it. Use it as the state of a {@link TypedMachine}, or within one.
 *
 * @param events the events that were not dropped, by number
 * @param digests the {@linkplain Events.Cursor#digest running digest} at each of those events, and at the last one that
 *     was dropped
 * @param <E> the events
 */
public record FrozenQueue<E>(FrozenMap<Long, E> events, FrozenMap<Long, Long> digests) {
    /** Checks that the numbers have no gap, and that each event has its digest. */
    public FrozenQueue {
        if (events == null || digests == null || !fit(events, digests)) {
            throw new IllegalArgumentException("the events and digests of a FrozenQueue do not fit each other; take it"
                + " from StateQueue.freeze or FrozenQueue.of");
        }
    }

    private static boolean fit(FrozenMap<Long, ?> events, FrozenMap<Long, Long> digests) {
        final long last = digests.isEmpty() ? 0 : digests.lastKey();
        final long dropped = last - events.size();
        return dropped >= 0 && spans(events, dropped + 1, last) && spans(digests, Math.max(dropped, 1), last);
    }

    private static boolean spans(FrozenMap<Long, ?> map, long first, long last) {
        return map.size() == last - first + 1 && (map.isEmpty() || (map.firstKey() == first && map.lastKey() == last));
    }

    /**
     * Returns a queue of events that the program has numbered itself, to take over an outbox of its own. The digests
     * begin at the first of them. So all members must call it at the same entry, as in {@code onVersion}, before any
     * cursor is served or {@link StateQueue#hash} is used.
     *
     * @param lastNumber the number of the last event so far, also if that was dropped; 0 if there was none
     * @param events the events that remain, under the numbers up to {@code lastNumber}
     * @throws IllegalArgumentException if those numbers have a gap, or as {@link StateQueue#of(Class)} does
     */
    public static <E> FrozenQueue<E> of(Class<E> type, long lastNumber, Map<Long, ? extends E> events) {
        final StateMap<Long, E> taken = StateMap.of(Long.class, type);
        final StateMap<Long, Long> digests = StateMap.of(Long.class, Long.class);
        final QueueMaps<E> maps = new QueueMaps<>(taken, digests);
        final long dropped = lastNumber - events.size();
        if (lastNumber < events.size()) {
            throw new IllegalArgumentException("FrozenQueue.of: " + events.size() + " events cannot end at number "
                + lastNumber + "; number them from 1");
        }
        if (dropped > 0) {
            digests.put(dropped, 0L);
        }
        for (int at = 1; at <= events.size(); at++) {
            final E event = events.get(dropped + at);
            if (event == null) {
                throw new IllegalArgumentException("FrozenQueue.of: event " + (dropped + at) + " is missing; number"
                    + " the events up to " + lastNumber + " without a gap");
            }
            maps.append(event);
        }
        return new FrozenQueue<>(taken.freeze(), digests.freeze());
    }
}
