package io.balsa.typed.internal.codec;

import java.util.AbstractSet;

/**
 * Shows the keys or the entries of an {@link EncodedMap}.
 *
 * @param <E> the elements
 */
public abstract class EncodedSet<E> extends AbstractSet<E> {
    final EncodedEntries entries;

    protected EncodedSet(EncodedMap<?, ?> map) {
        entries = map.entries;
    }

    /** Returns this view of the present entries, as one that never changes. It takes constant time. */
    protected abstract Object frozenView();
}
