package io.balsa.kv.data;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Holds neighbouring short elements of a {@link Sequence} in one array, each after a byte with its length. Reading
 * makes a copy of an element.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Run<E>(Packer<E> packer, byte[] bytes, int count) {
    /** A change copies a run, and each run costs 72 bytes beside its elements. */
    static final int MAX_BYTES = 512;

    E get(int index) {
        return at(offset(index));
    }

    List<E> elements() {
        final List<E> elements = new ArrayList<>(count);
        for (int at = 0; at < bytes.length; at = behind(at)) {
            elements.add(at(at));
        }
        return elements;
    }

    /** Returns what a node holds for the elements from one position up to another, which is left out. */
    Object cut(int from, int to) {
        return to - from == count ? this
            : packer.content(Arrays.copyOfRange(bytes, offset(from), offset(to)), to - from);
    }

    long heapBytes() {
        return HeapCost.HERE.object(2, Integer.BYTES) + HeapCost.HERE.array(bytes.length);
    }

    private E at(int offset) {
        return packer.unpack(bytes, offset + 1, behind(offset));
    }

    private int offset(int index) {
        int at = 0;
        for (int i = 0; i < index; i++) {
            at = behind(at);
        }
        return at;
    }

    private int behind(int offset) {
        return offset + 1 + Byte.toUnsignedInt(bytes[offset]);
    }
}
