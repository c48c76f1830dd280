package io.balsa.kv.data;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;

/** Finds the elements of a hash, a set or a sorted set by name. A change returns a new table. */
public final class ElementTable {
    static final ElementTable EMPTY =
        new ElementTable(Sequence.empty(), 0, HeapCost.HERE.object(1, 2 * Long.BYTES));

    private final Sequence<Element> elements;
    private final long digest;
    private final long heapBytes;

    private ElementTable(Sequence<Element> elements, long digest, long heapBytes) {
        this.elements = elements;
        this.digest = digest;
        this.heapBytes = heapBytes;
    }

    /**
     * Makes a table of elements in any order.
     *
     * @throws IllegalArgumentException when a name occurs twice
     */
    public static ElementTable of(List<Element> elements) {
        final List<Element> sorted = new ArrayList<>(elements);
        sorted.sort(Element::compareByBucket);
        long digest = 0;
        long heapBytes = EMPTY.heapBytes;
        Element previous = null;
        for (final Element element : sorted) {
            if (previous != null && Element.compareByBucket(previous, element) == 0) {
                throw new IllegalArgumentException("a field or member occurs twice");
            }
            digest += element.digest();
            heapBytes += element.heapBytes();
            previous = element;
        }
        return new ElementTable(Sequence.of(sorted), digest, heapBytes);
    }

    /** Returns the elements, ordered by {@link Element#bucket}. */
    public Sequence<Element> elements() {
        return elements;
    }

    /** Returns the element of the same name, or null. */
    public Element find(Element wanted) {
        return namesakeAt(placeOf(wanted), wanted);
    }

    /** Adds an element, or replaces the one of its name. */
    ElementTable with(Element added) {
        final int place = placeOf(added);
        final Element old = namesakeAt(place, added);
        if (old == null) {
            return new ElementTable(elements.inserted(place, added), digest + added.digest(),
                heapBytes + added.heapBytes());
        }
        return new ElementTable(elements.replaced(place, added), digest + added.digest() - old.digest(),
            heapBytes + added.heapBytes() - old.heapBytes());
    }

    /** Removes one of this table's elements. */
    ElementTable without(Element present) {
        return new ElementTable(elements.removed(placeOf(present)), digest - present.digest(),
            heapBytes - present.heapBytes());
    }

    long digest() {
        return digest;
    }

    long heapBytes() {
        return heapBytes;
    }

    /** Returns the parts of one element after the other, without holding them all at once. */
    Iterable<byte[]> parts(Function<Element, List<byte[]>> partsOf) {
        return () -> new Iterator<>() {
            private final Iterator<Element> rest = elements.iterator();
            private Iterator<byte[]> current = Collections.emptyIterator();

            @Override
            public boolean hasNext() {
                return current.hasNext() || rest.hasNext();
            }

            @Override
            public byte[] next() {
                if (!current.hasNext()) {
                    current = partsOf.apply(rest.next()).iterator();
                }
                return current.next();
            }
        };
    }

    private int placeOf(Element wanted) {
        return elements.countLeading(element -> Element.compareByBucket(element, wanted) < 0);
    }

    private Element namesakeAt(int place, Element wanted) {
        final Element found = place < elements.size() ? elements.get(place) : null;
        return found != null && Element.compareByBucket(found, wanted) == 0 ? found : null;
    }
}
