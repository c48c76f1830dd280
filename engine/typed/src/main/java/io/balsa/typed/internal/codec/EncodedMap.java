package io.balsa.typed.internal.codec;

import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.AbstractSet;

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

    /**
     * Shows the keys or the entries of a map.
     *
     * @param <E> the elements
     */
    public abstract static class SetView<E> extends AbstractSet<E> {
        final EncodedEntries entries;

        protected SetView(EncodedMap<?, ?> map) {
            entries = map.entries;
        }
    }

    /**
     * Shows the values of a map.
     *
     * @param <V> the values
     */
    public abstract static class ValuesView<V> extends AbstractCollection<V> {
        final EncodedEntries entries;

        protected ValuesView(EncodedMap<?, ?> map) {
            entries = map.entries;
        }
    }
}
