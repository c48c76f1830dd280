package io.balsa.kv.store;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.balsa.kv.data.Digest;

/**
 * Remembers the last {@code MAX_KEYS} removals of keys, so that WATCH notices a key that was created and removed again:
 * an absent key has no revision. It is part of the replicated state. A watch of an absent key counts as broken if it is
 * older than {@code horizon}.
 */
final class Removals {
    static final int MAX_KEYS = 4_096;

    private record Removal(long keyDigest, long revision) {
        long digest() {
            return Digest.of(keyDigest, revision);
        }
    }

    private final ArrayDeque<Removal> recent;
    /** Every removal after this revision is remembered. */
    private long horizon;
    /** The sum of the digests of {@code recent}. */
    private long sum;

    Removals() {
        recent = new ArrayDeque<>();
    }

    Removals(Removals other) {
        recent = other.recent.clone();
        horizon = other.horizon;
        sum = other.sum;
    }

    /** Notes that {@code key} was removed at {@code revision}. */
    void add(byte[] key, long revision) {
        add(new Removal(Digest.of(key), revision));
    }

    /**
     * Appends {@code removal}. At {@code MAX_KEYS} it first forgets the oldest, and moves {@code horizon} to that one.
     */
    private void add(Removal removal) {
        if (recent.size() == MAX_KEYS) {
            final Removal oldest = recent.removeFirst();
            sum -= oldest.digest();
            horizon = oldest.revision;
        }
        recent.addLast(removal);
        sum += removal.digest();
    }

    /** Notes that every key was removed at {@code revision}: forgets all removals, and moves {@code horizon} there. */
    void addAll(long revision) {
        recent.clear();
        sum = 0;
        horizon = revision;
    }

    /**
     * Tells whether no key in {@code watched} has changed since the store's revision that is given with it. A key that
     * {@code view} holds has changed if it has a later revision or has expired. An absent key has changed if it was
     * removed later, or if its watch is older than {@code horizon}.
     */
    boolean areUntouched(List<KeyRevision> watched, KvView view) {
        final Map<Long, Long> absent = new HashMap<>();
        long earliest = Long.MAX_VALUE;
        for (final KeyRevision watch : watched) {
            final Item item = view.map().get(watch.key());
            if (item == null) {
                absent.merge(Digest.of(watch.key()), watch.revision(), Math::min);
                earliest = Math.min(earliest, watch.revision());
            } else if (item.revision() > watch.revision() || view.moment().isDue(item.expiresAt())) {
                return false;
            }
        }
        for (final Removal removal : recent.reversed()) {
            if (removal.revision <= earliest) {
                break;
            }
            if (removal.revision > absent.getOrDefault(removal.keyDigest, Long.MAX_VALUE)) {
                return false;
            }
        }
        return horizon <= earliest;
    }

    long digest() {
        return Digest.of(horizon, sum);
    }

    void writeTo(SnapshotOutput out) throws IOException {
        out.number(horizon);
        out.number(recent.size());
        for (final Removal removal : recent) {
            out.number(removal.keyDigest);
            out.number(removal.revision);
        }
    }

    static Removals read(SnapshotInput in) throws IOException {
        final Removals removals = new Removals();
        removals.horizon = in.number();
        for (int left = in.count("removed keys", MAX_KEYS); left > 0; left--) {
            removals.add(new Removal(in.number(), in.number()));
        }
        return removals;
    }
}
