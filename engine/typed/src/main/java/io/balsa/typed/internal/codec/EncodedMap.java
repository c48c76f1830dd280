package io.balsa.typed.internal.codec;

import java.util.AbstractMap;

import io.balsa.typed.FrozenMap;
import io.balsa.typed.StateMap;

/**
 * Lets the shapes reach the entries behind a {@link StateMap}, a {@link FrozenMap} or one of their views. It is a class
 * with a field: a method would become part of those maps' API, and the test for an interface would slow the writing of
 * every other collection.
 *
 * @param <K> the keys
 * @param <V> the values
 */
public abstract class EncodedMap<K, V> extends AbstractMap<K, V> {
    final EncodedEntries entries;

    protected EncodedMap(EncodedEntries entries) {
        this.entries = entries;
    }

    /** Returns this view of the present entries, as one that never changes. It takes constant time. */
    protected abstract Object frozenView();

    /**
     * Writes the bytes of this view's entries as a map, in the view's order. If they might nest too deep there, it
     * writes nothing and returns false; only encoding them anew tells whether they do.
     */
    protected abstract boolean tryCopyTo(CborOutput out);
}
