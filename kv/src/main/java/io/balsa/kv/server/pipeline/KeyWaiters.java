package io.balsa.kv.server.pipeline;

import java.io.InterruptedIOException;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

import io.balsa.kv.data.ValueType;
import io.balsa.kv.store.StoreListener;

/**
 * Queues the clients of this member that block on keys, with one queue for each key and value type. The creation of a
 * key wakes the client that has waited longest for a list there, and likewise for a sorted set. Its creation and each
 * edit wake all clients that wait for a stream. A wake-up is only a hint to check the key again. The class is
 * thread-safe.
 */
public final class KeyWaiters implements StoreListener {
    private final Map<ValueType, Map<byte[], SequencedSet<Place>>> queues = Map.of(
        ValueType.LIST, new TreeMap<>(Arrays::compareUnsigned), ValueType.ZSET, new TreeMap<>(Arrays::compareUnsigned),
        ValueType.STREAM, new TreeMap<>(Arrays::compareUnsigned));
    private volatile int waiting;

    /** Stands for one client in the queue of each of its keys. */
    public final class Place implements AutoCloseable {
        private final List<byte[]> keys;
        private final ValueType type;
        private final Semaphore wakes = new Semaphore(0);

        private Place(List<byte[]> keys, ValueType type) {
            this.type = type;
            this.keys = keys;
        }

        /** Returns the keys in whose queues this client is first. Call it only before {@link #close}. */
        public List<byte[]> keysFirstFor() {
            synchronized (queues) {
                return keys.stream().filter(key -> queues.get(type).get(key).getFirst().equals(this)).toList();
            }
        }

        /**
         * Blocks until this client is woken or {@code timeoutNs} have passed. A wake-up since the previous call ends
         * the wait at once, and several count as one.
         *
         * @throws InterruptedIOException if the thread is interrupted
         */
        public void await(long timeoutNs) throws InterruptedIOException {
            try {
                if (wakes.tryAcquire(timeoutNs, TimeUnit.NANOSECONDS)) {
                    wakes.drainPermits();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("this node is closing");
            }
        }

        /** Leaves the queues, and wakes the first client of each, which checks whether elements are left. */
        @Override
        public void close() {
            synchronized (queues) {
                for (final byte[] key : keys) {
                    queues.get(type).computeIfPresent(key,
                        (same, queue) -> queue.remove(this) && queue.isEmpty() ? null : queue);
                    wakeFirst(key, type);
                }
                waiting--;
            }
        }
    }

    /**
     * Appends a client to the queue of each of {@code keys} for values of {@code type}, which must be LIST, ZSET or
     * STREAM. The caller must close the returned place once.
     */
    public Place join(List<byte[]> keys, ValueType type) {
        final Place place = new Place(keys, type);
        synchronized (queues) {
            keys.forEach(key -> queues.get(type).computeIfAbsent(key, same -> new LinkedHashSet<>()).add(place));
            waiting++;
        }
        return place;
    }

    /** Counts the clients that wait. */
    public int size() {
        return waiting;
    }

    /**
     * Wakes the first list waiter, the first sorted set waiter and all stream waiters of {@code key}, whatever type the
     * new value has.
     */
    @Override
    public void created(byte[] key) {
        if (waiting > 0) {
            synchronized (queues) {
                wakeFirst(key, ValueType.LIST);
                wakeFirst(key, ValueType.ZSET);
                edited(key);
            }
        }
    }

    /** Wakes all clients that wait for a stream at {@code key}, and no others. */
    @Override
    public void edited(byte[] key) {
        if (waiting > 0) {
            synchronized (queues) {
                final SequencedSet<Place> readers = queues.get(ValueType.STREAM).get(key);
                if (readers != null) {
                    readers.forEach(reader -> reader.wakes.release());
                }
            }
        }
    }

    /** Wakes the first client in the queue of {@code key} and {@code type}, if any. The caller locks {@code queues}. */
    private void wakeFirst(byte[] key, ValueType type) {
        final SequencedSet<Place> queue = queues.get(type).get(key);
        if (queue != null) {
            queue.getFirst().wakes.release();
        }
    }
}
