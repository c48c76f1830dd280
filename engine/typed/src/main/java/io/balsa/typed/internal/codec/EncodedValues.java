package io.balsa.typed.internal.codec;

import java.util.AbstractCollection;

/**
 * Shows the values of an {@link EncodedMap}, or the entries of one of its indexes.
 *
 * @param <E> the elements
 */
public abstract class EncodedValues<E> extends AbstractCollection<E> {
    final EncodedEntries entries;

    protected EncodedValues(EncodedMap<?, ?> map) {
        this(map.entries);
    }

    protected EncodedValues(EncodedEntries entries) {
        this.entries = entries;
    }

    /** Returns this view of the present entries, as one that never changes. It takes constant time. */
    protected abstract Object frozenView();
}
