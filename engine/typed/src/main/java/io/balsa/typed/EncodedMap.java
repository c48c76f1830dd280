package io.balsa.typed;

import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.AbstractSet;

/**
 * Lets the shapes reach the entries behind a {@link StateMap}, a {@link FrozenMap} or one of their views. It is a class
 * with a field: a method would become part of those maps' API, and the test for an interface would slow the writing of
 * every other collection.
 *
 * @param <K> the keys
 * @param <V> the values
 */
abstract class EncodedMap<K, V> extends AbstractMap<K, V> {
    final EncodedEntries entries;

    protected EncodedMap(EncodedEntries entries) {
        this.entries = entries;
    }

    /**
     * Shows the keys or the entries of a map.
     *
     * @param <E> the elements
     */
    abstract static class SetView<E> extends AbstractSet<E> {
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
    abstract static class ValuesView<V> extends AbstractCollection<V> {
        final EncodedEntries entries;

        protected ValuesView(EncodedMap<?, ?> map) {
            entries = map.entries;
        }
    }
}
