package io.balsa.kv.data;

import java.util.ArrayList;
import java.util.List;

/** Holds elements with distinct names: a hash, a set or a sorted set. */
public sealed interface TableValue extends Value permits HashValue, SetValue, SortedSetValue {
    /** Supplies the parts of a value, one for each call. */
    interface Parts<E extends Exception> {
        byte[] next() throws E;
    }

    /**
     * Reads a hash, a set or a sorted set of {@code count} parts. Each becomes part of an element at once, since a list
     * of all would add up to a third to the value's memory.
     *
     * @throws IllegalArgumentException when the parts form no such value
     */
    static <E extends Exception> TableValue read(ValueType type, int count, Parts<E> parts) throws E {
        final int partsEach = type == ValueType.SET ? 1 : 2;
        if (count % partsEach != 0) {
            throw new IllegalArgumentException("no " + type.word() + " has " + count + " parts");
        }
        final List<Element> elements = new ArrayList<>();
        while (elements.size() < count / partsEach) {
            elements.add(switch (type) {
                case HASH -> Element.field(parts.next(), parts.next());
                case ZSET -> Element.scored(parts.next(), SortedSetValue.scoreOf(parts.next()));
                default -> Element.member(parts.next());
            });
        }
        return switch (type) {
            case HASH -> new HashValue(ElementTable.of(elements));
            case ZSET -> SortedSetValue.of(elements);
            default -> new SetValue(ElementTable.of(elements));
        };
    }

    ElementTable table();

    /** Adds an element, or replaces the one of its name. */
    TableValue with(Element added);

    /** Removes one of this value's elements. */
    TableValue without(Element present);

    /** Returns the element of a name, or null. */
    default Element find(byte[] name) {
        return table().find(Element.member(name));
    }

    default Sequence<Element> elements() {
        return table().elements();
    }

    default int size() {
        return table().size();
    }

    @Override
    default long digest() {
        return Digest.of(type().id(), table().digest());
    }

    @Override
    default long heapBytes() {
        return HeapCost.HERE.object(1, 0) + table().heapBytes();
    }
}
