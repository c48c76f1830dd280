package io.balsa.kv.data;

/** Holds elements with distinct names: a hash, a set or a sorted set. */
public sealed interface TableValue extends Value permits HashValue, SetValue, SortedSetValue {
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
