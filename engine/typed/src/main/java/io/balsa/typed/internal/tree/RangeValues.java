package io.balsa.typed.internal.tree;

import java.util.Iterator;
import java.util.SequencedCollection;
import java.util.Spliterator;
import java.util.Spliterators;

import io.balsa.typed.internal.codec.EncodedValues;
import org.jspecify.annotations.Nullable;

/** Shows the values of a {@link RangeMap}, and decodes no key. */
final class RangeValues<V> extends EncodedValues<V> implements SequencedCollection<V> {
    private final RangeMap<?, V> map;

    RangeValues(RangeMap<?, V> map) {
        super(map);
        this.map = map;
    }

    @Override
    protected Object frozenView() {
        return new RangeValues<>(map.frozenView());
    }

    @Override
    public Iterator<V> iterator() {
        return map.iterator(map::valueAt);
    }

    @Override
    public Spliterator<V> spliterator() {
        return Spliterators.spliterator(this, Spliterator.ORDERED | Spliterator.NONNULL);
    }

    @Override
    public SequencedCollection<V> reversed() {
        return map.descendingMap().sequencedValues();
    }

    @Override
    public int size() {
        return map.size();
    }

    @Override
    public boolean contains(@Nullable Object value) {
        return map.containsValue(value);
    }

    @Override
    public boolean remove(@Nullable Object value) {
        final Iterator<V> values = iterator();
        while (values.hasNext()) {
            if (RangeMap.isSame(values.next(), value)) {
                values.remove();
                return true;
            }
        }
        return false;
    }

    @Override
    public void clear() {
        map.clear();
    }
}
