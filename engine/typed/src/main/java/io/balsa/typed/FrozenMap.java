package io.balsa.typed;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

import io.balsa.typed.internal.codec.MapShape;
import io.balsa.typed.internal.tree.FrozenShape;
import io.balsa.typed.internal.tree.PageTree;
import io.balsa.typed.internal.tree.RangeMap;
import io.balsa.typed.internal.tree.TreeComparison;
import org.jspecify.annotations.Nullable;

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
    /**
     * Describes an entry in which two maps differ.
     *
     * @param before the value in the earlier map, or null if the entry was added
     * @param after the value in the later map, or null if the entry was removed
     * @param <K> the keys
     * @param <V> the values
     */
    public record Change<K, V>(K key, @Nullable V before, @Nullable V after) {}

    FrozenMap(PageTree frozen) {
        super(frozen);
    }

    /**
     * Returns the entries in which this map differs from {@code earlier}, in key order. For two freezes of one
     * {@link StateMap}, in either order, the time follows the writes between them, since the pages that both share are
     * skipped. Other maps, such as one read from a snapshot, are walked in full.
     *
     * <p>Values are compared by their components and elements, whatever a record's own {@code equals} says. The order
     * of a set or a map within a value is ignored. A key that has given way to a different one which compares as
     * equal, as the decimal 1.0 to 1.00, is listed as a removal and then an addition.
     */
    @SuppressWarnings("unchecked") // the codecs decode only keys of K and values of V
    public List<Change<K, V>> changesSince(FrozenMap<K, V> earlier) {
        final List<Change<K, V>> changes = new ArrayList<>();
        TreeComparison.compare(PageTree.of(Objects.requireNonNull(earlier, "earlier")), PageTree.of(this),
            (key, before, after) -> changes.add(new Change<>((K) key, (V) before, (V) after)));
        return Collections.unmodifiableList(changes);
    }

    /** Returns the shape of frozen maps with the types of {@code plain}. */
    static FrozenShape shape(MapShape plain) {
        return new FrozenShape(plain, FrozenMap::new);
    }
}
