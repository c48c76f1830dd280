package io.balsa.kv.data;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;

/**
 * Finds the elements of a hash, a set or a sorted set by name. A change returns a new table.
 *
 * <p>A table is packed into runs exactly while it has few elements and all are short. So a member that has loaded a
 * snapshot needs about as much memory as one that has applied the log. Counted work depends on this rule, so
 * a change to it needs a new level.
 */
public final class ElementTable {
    /** The most elements of a packed table. */
    public static final int PACKED_ELEMENTS = 512;
    /** The most members of a packed sorted set, which sorts them for each question about ranks. */
    static final int PACKED_RANKS = 128;
    /** The longest name or value in a packed table. */
    public static final int PACKED_BYTES = Packer.SHORT_BYTES;
    /** The most that a name is longer than its packed form: the digits of a number against its bytes. */
    private static final int NAME_GROWTH = 11;
    private static final long OWN_BYTES = HeapCost.HERE.object(1, 2 * Long.BYTES + 2 * Integer.BYTES);
    private static final ElementPacker PACKER = ElementPacker.INSTANCE;
    static final ElementTable EMPTY = of(List.of());

    /** The sequence, or just the bytes of its only run: a node and a run weigh more than most small tables. */
    private final Object held;
    private final int size;
    private final int mostPacked;
    private final long digest;
    /** Counts the node and the run also where only the bytes are held. */
    private final long heapBytes;

    private ElementTable(Sequence<Element> elements, int mostPacked, long digest, long heapBytes) {
        this.held = elements.height() == 1 && elements.contentAt(0) instanceof Run<?> run ? run.bytes() : elements;
        this.size = elements.size();
        this.mostPacked = mostPacked;
        this.digest = digest;
        this.heapBytes = heapBytes;
    }

    /**
     * Makes a table of elements in any order.
     *
     * @throws IllegalArgumentException when a name occurs twice
     */
    public static ElementTable of(List<Element> elements) {
        return of(elements, PACKED_ELEMENTS);
    }

    static ElementTable of(List<Element> elements, int mostPacked) {
        final List<Element> sorted = new ArrayList<>(elements);
        sorted.sort(Element::compareByBucket);
        long digest = 0;
        Element previous = null;
        for (final Element element : sorted) {
            if (previous != null && Element.compareByBucket(previous, element) == 0) {
                throw new IllegalArgumentException("a field or member occurs twice");
            }
            digest += element.digest();
            previous = element;
        }
        return laidOut(sorted, mostPacked, digest);
    }

    private static ElementTable laidOut(List<Element> sorted, int mostPacked, long digest) {
        final boolean packs = sorted.size() <= mostPacked && sorted.stream().allMatch(ElementPacker::isShort);
        final Sequence<Element> elements = packs ? PACKER.sequenceOf(sorted) : Sequence.of(sorted);
        return new ElementTable(elements, mostPacked, digest, OWN_BYTES + elements.heapBytes(0, sorted.size(), PACKER));
    }

    /** Tells whether the elements are in runs. */
    public boolean isPacked() {
        return size == 0 || held instanceof byte[] || elements().isRun();
    }

    /** Returns the most elements that this table packs. */
    public int mostPacked() {
        return mostPacked;
    }

    /** Returns the elements, ordered by {@link Element#bucket}. */
    @SuppressWarnings("unchecked") // see the field
    public Sequence<Element> elements() {
        return held instanceof byte[] bytes ? Sequence.ofRun(new Run<>(PACKER, bytes, size)) : (Sequence<Element>) held;
    }

    /** Returns the element of the same name, or null. */
    public Element find(Element wanted) {
        return namesakeAt(placeOf(wanted), wanted);
    }

    /** Adds an element, or replaces the one of its name. */
    ElementTable with(Element added) {
        final int place = placeOf(added);
        return withAt(place, namesakeAt(place, added), added);
    }

    /** Adds an element, or returns this table if it has one of that name. */
    ElementTable withIfAbsent(Element added) {
        final int place = placeOf(added);
        return namesakeAt(place, added) == null ? withAt(place, null, added) : this;
    }

    /** Puts an element at its place, instead of {@code old} unless that is null. */
    private ElementTable withAt(int place, Element old, Element added) {
        final long sum = digest + added.digest() - (old == null ? 0 : old.digest());
        final int end = old == null ? place : place + 1;
        if (isPacked()) {
            final boolean staysPacked = ElementPacker.isShort(added) && (old != null || size < mostPacked);
            return staysPacked ? repacked(place, end, List.of(added), sum) : rebuilt(place, end, List.of(added), sum);
        } else if (old != null && size <= mostPacked && ElementPacker.isShort(added) && isOnlyLong(old)) {
            return rebuilt(place, end, List.of(added), sum);
        }
        return old == null ? changed(elements().inserted(place, added), sum, heapBytes + withNode(added))
            : changed(elements().replaced(place, added), sum, heapBytes + withNode(added) - withNode(old));
    }

    /** Removes one of this table's elements. */
    ElementTable without(Element present) {
        final int place = placeOf(present);
        final long sum = digest - present.digest();
        if (isPacked()) {
            return repacked(place, place + 1, List.of(), sum);
        } else if (packsWithout(present)) {
            return rebuilt(place, place + 1, List.of(), sum);
        }
        return changed(elements().removed(place), sum, heapBytes - withNode(present));
    }

    /**
     * Tells whether the removal of so many elements builds a new table of the rest. Above a third, single removals
     * would copy nearly every node, and their command is charged the memory of a whole table.
     */
    boolean isRebuiltWithout(int count) {
        return !isPacked() && count > size / 3;
    }

    /** Removes distinct elements of this table one by one, so the new table shares the other nodes. */
    ElementTable withoutEach(Iterable<Element> present) {
        ElementTable after = this;
        for (final Element element : present) {
            after = after.without(element);
        }
        return after;
    }

    /** Removes distinct elements of this table, which may come in any order. */
    ElementTable withoutAll(List<Element> present) {
        if (!isRebuiltWithout(present.size())) {
            return withoutEach(present);
        }
        final List<Element> unwanted = new ArrayList<>(present);
        unwanted.sort(Element::compareByBucket);
        final List<Element> rest = new ArrayList<>(size - unwanted.size());
        int next = 0;
        for (final Element element : elements()) {
            if (next < unwanted.size() && Element.compareByBucket(element, unwanted.get(next)) == 0) {
                next++;
            } else {
                rest.add(element);
            }
        }
        return of(rest, mostPacked);
    }

    private ElementTable changed(Sequence<Element> after, long sum, long bytes) {
        return new ElementTable(after, mostPacked, sum, bytes);
    }

    private ElementTable repacked(int from, int to, List<Element> added, long sum) {
        final Sequence<Element> elements = elements();
        final Sequence<Element> after = PACKER.spliced(elements, from, to, PACKER.sequenceOf(added));
        return changed(after, sum, heapBytes + PACKER.growth(elements, from, to, after));
    }

    /** Makes a change by which a small table gets the other layout. */
    private ElementTable rebuilt(int from, int to, List<Element> added, long sum) {
        final List<Element> all = new ArrayList<>(size + 1);
        elements().forEach(all::add);
        all.subList(from, to).clear();
        all.addAll(from, added);
        return laidOut(all, mostPacked, sum);
    }

    private boolean packsWithout(Element present) {
        return ElementPacker.isShort(present) ? size == mostPacked + 1 && countLong() == 0
            : size <= mostPacked + 1 && countLong() == 1;
    }

    private boolean isOnlyLong(Element present) {
        return !ElementPacker.isShort(present) && countLong() == 1;
    }

    private int countLong() {
        int count = 0;
        for (final Element element : elements()) {
            count += ElementPacker.isShort(element) ? 0 : 1;
        }
        return count;
    }

    int size() {
        return size;
    }

    private static long withNode(Element element) {
        return HeapCost.HERE.sequenceNode() + element.heapBytes();
    }

    /** Returns the most that a packed table grows by when it gets the other layout, a sorted set's ranks included. */
    public long unpackingBytes() {
        final HeapCost cost = HeapCost.HERE;
        return !isPacked() ? 0
            : size * (2 * cost.sequenceNode() + cost.object(2, Integer.BYTES + Double.BYTES) + cost.array(NAME_GROWTH));
    }

    long digest() {
        return digest;
    }

    long heapBytes() {
        return held instanceof byte[] bytes ? OWN_BYTES + HeapCost.HERE.array(bytes.length) : heapBytes;
    }

    /** Returns the parts of one element after the other, without holding them all at once. */
    Iterable<byte[]> parts(Function<Element, List<byte[]>> partsOf) {
        return () -> new Iterator<>() {
            private final Iterator<Element> rest = elements().iterator();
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
        return elements().countLeading(element -> Element.compareByBucket(element, wanted) < 0);
    }

    private Element namesakeAt(int place, Element wanted) {
        final Element found = place < size ? elements().get(place) : null;
        return found != null && Element.compareByBucket(found, wanted) == 0 ? found : null;
    }
}
