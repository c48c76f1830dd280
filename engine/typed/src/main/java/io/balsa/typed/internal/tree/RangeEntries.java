package io.balsa.typed.internal.tree;

import java.util.AbstractMap;
import java.util.Iterator;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Spliterator;
import java.util.Spliterators;

import io.balsa.typed.internal.codec.EncodedSet;
import org.jspecify.annotations.Nullable;

/** Shows the entries of a {@link RangeMap}. */
final class RangeEntries<K, V> extends EncodedSet<Map.Entry<K, V>>
    implements SequencedSet<Map.Entry<K, V>> {
    private final RangeMap<K, V> map;

    /** Holds a decoded entry, and passes a new value on to the map unless its key has been removed. */
    @SuppressWarnings("serial") // as its map, it is not meant to be serialized
    private final class Decoded extends AbstractMap.SimpleEntry<K, V> {
        Decoded(byte[] leaf, int slot) {
            super(map.keyAt(leaf, slot), map.valueAt(leaf, slot));
        }

        @Override
        public V setValue(V value) {
            final V stored = map.computeIfPresent(getKey(), (key, old) -> RangeMap.requireValue(value));
            return super.setValue(stored == null ? value : stored);
        }
    }

    RangeEntries(RangeMap<K, V> map) {
        super(map);
        this.map = map;
    }

    @Override
    protected Object frozenView() {
        return new RangeEntries<>(map.frozenView());
    }

    @Override
    public Iterator<Map.Entry<K, V>> iterator() {
        return map.iterator(Decoded::new);
    }

    @Override
    public Spliterator<Map.Entry<K, V>> spliterator() {
        return Spliterators.spliterator(this, Spliterator.ORDERED | Spliterator.DISTINCT | Spliterator.NONNULL);
    }

    @Override
    public SequencedSet<Map.Entry<K, V>> reversed() {
        return map.descendingMap().sequencedEntrySet();
    }

    @Override
    public int size() {
        return map.size();
    }

    @Override
    public boolean contains(@Nullable Object other) {
        return other instanceof Map.Entry<?, ?> entry && RangeMap.isSame(map.get(entry.getKey()), entry.getValue());
    }

    @Override
    public boolean remove(@Nullable Object other) {
        return other instanceof Map.Entry<?, ?> entry && map.remove(entry.getKey(), entry.getValue());
    }

    @Override
    public void clear() {
        map.clear();
    }
}
