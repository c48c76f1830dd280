package io.balsa.kv.command;

import java.util.AbstractList;
import java.util.Iterator;
import java.util.function.Function;

import io.balsa.kv.data.Sequence;

/** Lists an item for each element of a sequence. It makes them when they are read, and holds none. */
final class SequenceList<E, R> extends AbstractList<R> {
    private final Sequence<E> elements;
    private final boolean backwards;
    private final Function<E, R> item;

    SequenceList(Sequence<E> elements, boolean backwards, Function<E, R> item) {
        this.elements = elements;
        this.backwards = backwards;
        this.item = item;
    }

    @Override
    public R get(int index) {
        return item.apply(elements.get(backwards ? size() - 1 - index : index));
    }

    @Override
    public int size() {
        return elements.size();
    }

    @Override
    public Iterator<R> iterator() {
        return new Iterator<>() {
            private final Iterator<E> rest = elements.walk(backwards).iterator();

            @Override
            public boolean hasNext() {
                return rest.hasNext();
            }

            @Override
            public R next() {
                return item.apply(rest.next());
            }
        };
    }
}
