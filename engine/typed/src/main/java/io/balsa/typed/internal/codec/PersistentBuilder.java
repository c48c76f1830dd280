package io.balsa.typed.internal.codec;

import java.util.Comparator;

import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;
import org.pcollections.TreePVector;

/**
 * Builds a {@link Persistent} collection from entries as they are decoded, in no more heap than the result takes. Keys
 * take constant time each while they ascend. From the first that does not, as in the snapshot of a former {@code Map},
 * each takes logarithmic time. So does each element of a vector, which PCollections can only append.
 */
public final class PersistentBuilder {
    @SuppressWarnings("unchecked") // StorableTypes admits only comparable keys
    private static final Comparator<Object> NATURAL = (Comparator<Object>) (Comparator<?>) Comparator.naturalOrder();
    private static final TreePMap<Object, @Nullable Object> NO_ENTRIES = TreePMap.empty(NATURAL);
    private static final TreePSet<Object> NO_ELEMENTS = TreePSet.empty(NATURAL);

    private final Persistent kind;
    private final boolean mergesRepeats;
    /** Holds all keys and values while they ascend. It is null once {@code map} or {@code set} holds them. */
    private @Nullable AscendingRun run;
    private @Nullable Object lastKey;
    private TreePMap<Object, @Nullable Object> map = NO_ENTRIES;
    private TreePSet<Object> set = NO_ELEMENTS;
    private TreePVector<@Nullable Object> vector = TreePVector.empty();
    private boolean hasNullKey;
    private boolean hasCollision;

    /** With {@code mergesRepeats}, a map's key that {@code equals} an earlier one replaces its value. */
    public PersistentBuilder(Persistent kind, boolean mergesRepeats) {
        this.kind = kind;
        this.mergesRepeats = mergesRepeats;
        run = kind == Persistent.LIST ? null : new AscendingRun();
    }

    /** Adds an element to a set or a vector. */
    public void add(@Nullable Object element) {
        if (kind == Persistent.LIST) {
            vector = vector.plus(element);
        } else if (element == null) {
            hasNullKey = true;
        } else if (run != null && ascendsTo(element)) {
            run.add(element);
        } else {
            endRun();
            final int before = set.size();
            set = set.plus(element);
            hasCollision |= set.size() == before;
        }
    }

    /** Adds an entry to a map. */
    public void put(Object key, @Nullable Object value) {
        if (run != null && ascendsTo(key)) {
            run.add(key);
            run.add(value);
        } else {
            endRun();
            final TreePMap<Object, @Nullable Object> before = map;
            map = map.plus(key, value);
            hasCollision |= map.size() == before.size() && !(mergesRepeats && key.equals(before.floorKey(key)));
        }
    }

    /** Returns the collection, or throws if it would lose an entry. {@code place} names it in the message. */
    public Object build(String place) {
        if (hasNullKey) {
            throw new IllegalArgumentException(place + " holds null, which has no order; keep the former collection");
        }
        if (hasCollision) {
            throw new IllegalArgumentException(place + " holds two keys or elements that compare as equal, so one would"
                + " be lost; let compareTo tell them apart, or keep the former collection");
        }
        endRun();
        return switch (kind) {
            case MAP -> map;
            case SET -> set;
            case LIST -> vector;
        };
    }

    /** The first key is compared with itself, so that a key whose comparison throws is refused even alone. */
    private boolean ascendsTo(Object key) {
        final Object previous = lastKey;
        lastKey = key;
        return NATURAL.compare(key, previous == null ? key : previous) > 0 || previous == null;
    }

    private void endRun() {
        if (run != null && kind == Persistent.MAP) {
            map = run.drainToMap();
        } else if (run != null) {
            set = run.drainToSet();
        }
        run = null;
    }
}
