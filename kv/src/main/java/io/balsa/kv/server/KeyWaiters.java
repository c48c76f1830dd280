package io.balsa.kv.server;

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

/** Queues the clients of this node that wait for a key, and wakes the one that has waited longest. For any thread. */
final class KeyWaiters implements StoreListener {
    private final Map<ValueType, Map<byte[], SequencedSet<Place>>> queues = Map.of(
        ValueType.LIST, new TreeMap<>(Arrays::compareUnsigned), ValueType.ZSET, new TreeMap<>(Arrays::compareUnsigned));
    private volatile int waiting;

    /** Stands for one client in the queue of each of its keys. */
    final class Place implements AutoCloseable {
        private final List<byte[]> keys;
        private final ValueType type;
        private final Semaphore wakes = new Semaphore(0);

        private Place(List<byte[]> keys, ValueType type) {
            this.type = type;
            this.keys = keys;
        }

        /** Returns the keys for which it is this client's turn. */
        List<byte[]> keysFirstFor() {
            synchronized (queues) {
                return keys.stream().filter(key -> queues.get(type).get(key).getFirst().equals(this)).toList();
            }
        }

        void await(long timeoutNs) throws InterruptedIOException {
            try {
                if (wakes.tryAcquire(timeoutNs, TimeUnit.NANOSECONDS)) {
                    wakes.drainPermits();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("this node is closing");
            }
        }

        /** Leaves the queues, and has the next clients look whether elements are left. */
        @Override
        public void close() {
            synchronized (queues) {
                for (final byte[] key : keys) {
                    queues.get(type).computeIfPresent(key,
                        (same, queue) -> queue.remove(this) && queue.isEmpty() ? null : queue);
                    created(key);
                }
                waiting--;
            }
        }
    }

    Place join(List<byte[]> keys, ValueType type) {
        final Place place = new Place(keys, type);
        synchronized (queues) {
            keys.forEach(key -> queues.get(type).computeIfAbsent(key, same -> new LinkedHashSet<>()).add(place));
            waiting++;
        }
        return place;
    }

    /** Counts the clients that wait. */
    int size() {
        return waiting;
    }

    @Override
    public void created(byte[] key) {
        if (waiting > 0) {
            synchronized (queues) {
                for (final Map<byte[], SequencedSet<Place>> ofType : queues.values()) {
                    if (ofType.containsKey(key)) {
                        ofType.get(key).getFirst().wakes.release();
                    }
                }
            }
        }
    }
}
