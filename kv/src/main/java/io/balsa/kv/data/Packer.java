package io.balsa.kv.data;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Keeps the short elements of sequences in {@link Run runs}, and counts what the sequences take on the heap. Where runs
 * begin depends on the history of a value and differs between members, so no reply or effect may depend on it.
 */
abstract class Packer<E> {
    /** Longer strings take less than twice their length by themselves, and replies share them with the state. */
    static final int SHORT_BYTES = 64;
    static final Packer<byte[]> ITEMS = new OfStrings(SHORT_BYTES);
    /** An entry of a stream is several strings, and is copied for a reply anyway. */
    static final Packer<byte[]> ENTRIES = new OfStrings(2 * SHORT_BYTES);

    /** Returns the bytes of a short element, at most 255; null for a long one. */
    abstract byte[] pack(E element);

    abstract E unpack(byte[] bytes, int from, int to);

    /** Returns what an element takes outside a run. */
    abstract long heapBytes(E element);

    /** Returns what a node holds for so many packed elements. */
    Object content(byte[] bytes, int count) {
        return new Run<>(this, bytes, count);
    }

    /** Makes a sequence whose runs are full. */
    final Sequence<E> sequenceOf(List<E> elements) {
        final List<Object> contents = new ArrayList<>();
        final ByteBuffer run = ByteBuffer.allocate(elements.size() > 1 ? Run.MAX_BYTES : 0);
        int count = 0;
        for (final E element : elements) {
            final byte[] packed = pack(element);
            if (count > 0 && (packed == null || packed.length >= run.remaining())) {
                contents.add(content(Arrays.copyOf(run.array(), run.position()), count));
                run.clear();
                count = 0;
            }
            if (packed == null || elements.size() == 1) {
                contents.add(packed == null ? element : content(framed(packed), 1));
            } else {
                run.put((byte) packed.length).put(packed);
                count++;
            }
        }
        if (count > 0) {
            contents.add(content(Arrays.copyOf(run.array(), run.position()), count));
        }
        return Sequence.ofContents(contents);
    }

    /** Replaces the elements from one position up to another, and unites the nodes at the cuts where they fit a run. */
    final Sequence<E> spliced(Sequence<E> before, int from, int to, Sequence<E> added) {
        final int end = from + added.size();
        final Sequence<E> joined = before.slice(0, from).followedBy(added).followedBy(before.slice(to, before.size()));
        final Sequence<E> inner = from == end ? united(joined, from) : united(united(joined, end), from);
        return united(united(inner, inner.nodeStart(from - 1)), inner.nodeEnd(end));
    }

    /** Returns by how many bytes {@link #spliced} has made a sequence grow. It leaves all but two nodes each way. */
    final long growth(Sequence<E> before, int from, int to, Sequence<E> after) {
        final int start = before.nodeStart(before.nodeStart(from - 1) - 1);
        final int end = before.nodeEnd(before.nodeEnd(to));
        return after.heapBytes(start, end + after.size() - before.size(), this) - before.heapBytes(start, end, this);
    }

    /** Makes one run of the nodes that meet at a position, if there are two and they fit. */
    final Sequence<E> united(Sequence<E> sequence, int seam) {
        if (seam <= 0 || seam >= sequence.size() || sequence.nodeStart(seam) != seam) {
            return sequence;
        }
        final byte[] first = bytesOf(sequence.contentAt(seam - 1));
        final byte[] second = first == null ? null : bytesOf(sequence.contentAt(seam));
        if (second == null || first.length + second.length > Run.MAX_BYTES) {
            return sequence;
        }
        final byte[] both = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, both, first.length, second.length);
        final int start = sequence.nodeStart(seam - 1);
        final int end = sequence.nodeEnd(seam);
        return Sequence.join(sequence.slice(0, start), content(both, end - start),
            sequence.slice(end, sequence.size()));
    }

    @SuppressWarnings("unchecked") // a node holds a run or an element
    private byte[] bytesOf(Object content) {
        if (content instanceof Run<?> run) {
            return run.bytes();
        }
        final byte[] packed = pack((E) content);
        return packed == null ? null : framed(packed);
    }

    private static byte[] framed(byte[] packed) {
        final byte[] framed = new byte[1 + packed.length];
        framed[0] = (byte) packed.length;
        System.arraycopy(packed, 0, framed, 1, packed.length);
        return framed;
    }

    private static final class OfStrings extends Packer<byte[]> {
        private final int longest;

        OfStrings(int longest) {
            this.longest = longest;
        }

        @Override
        byte[] pack(byte[] string) {
            return string.length <= longest ? string : null;
        }

        @Override
        byte[] unpack(byte[] bytes, int from, int to) {
            return Arrays.copyOfRange(bytes, from, to);
        }

        @Override
        long heapBytes(byte[] string) {
            return HeapCost.HERE.array(string.length);
        }

        /** One string is smaller without a run. */
        @Override
        Object content(byte[] bytes, int count) {
            return count == 1 ? unpack(bytes, 1, bytes.length) : super.content(bytes, count);
        }
    }
}
