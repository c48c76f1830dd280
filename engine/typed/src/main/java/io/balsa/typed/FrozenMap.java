package io.balsa.typed;

import io.balsa.typed.internal.codec.MapShape;
import io.balsa.typed.internal.tree.FrozenShape;
import io.balsa.typed.internal.tree.PageTree;
import io.balsa.typed.internal.tree.RangeMap;

/**
 * Holds the entries that a {@link StateMap} had when it was {@linkplain StateMap#freeze frozen}. It never changes, and
 * any number of threads may read it. It is a {@link java.util.NavigableMap} in the keys' natural order, which hands out
 * copies as its origin does. Each method that would change it throws {@code UnsupportedOperationException}.
 *
 * <p>Use it as the state of a {@link TypedMachine}, or within a state or a reply. It has the stored bytes of a
 * {@code Map}, so a program may change from a {@code Map} or a {@code TreePMap} to this class, and back. Reading
 * refuses a null value, and two keys that compare as equal.
 *
 * @param <K> the keys
 * @param <V> the values
 */
public final class FrozenMap<K, V> extends RangeMap<K, V> {
    FrozenMap(PageTree frozen) {
        super(frozen);
    }

    /** Returns the shape of frozen maps with the types of {@code plain}. */
    static FrozenShape shape(MapShape plain) {
        return new FrozenShape(plain, FrozenMap::new);
    }
}
