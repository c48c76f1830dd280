package io.balsa.kv.data;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * Holds strings in an order; they are its parts.
 *
 * <p>The digest is a polynomial: the sum of each item's digest times {@code BASE} to the power of its position, modulo
 * 2^64. The base is odd and so has an inverse, and one multiplication moves any number of items either way.
 */
public final class ListValue implements Value {
    public static final ListValue EMPTY = new ListValue(Sequence.empty(), 0, HeapCost.HERE.object(1, 2 * Long.BYTES));

    private static final long BASE = 0x9E3779B97F4A7C15L;
    private static final long INVERSE =
        BigInteger.valueOf(BASE).modInverse(BigInteger.ONE.shiftLeft(Long.SIZE)).longValue();

    private final Sequence<byte[]> items;
    private final long polynomial;
    private final long heapBytes;

    private ListValue(Sequence<byte[]> items, long polynomial, long heapBytes) {
        this.items = items;
        this.polynomial = polynomial;
        this.heapBytes = heapBytes;
    }

    public Sequence<byte[]> items() {
        return items;
    }

    public int size() {
        return items.size();
    }

    /**
     * Replaces the items from one position up to another, which is left out. It takes O(log n) beside the items that
     * come and go. A change of length also reads the items up to the nearer end, as the search for such a place does.
     */
    public ListValue spliced(int from, int to, List<byte[]> added) {
        return spliced(from, to, Packer.ITEMS.sequenceOf(added));
    }

    /**
     * Removes the items of one value from one position up to another, which is left out. The new list shares all with
     * this one but the neighbourhood of each removed item.
     */
    public ListValue without(byte[] unwanted, int from, int to) {
        return spliced(from, to, items.slice(from, to).without(item -> Arrays.equals(item, unwanted), Packer.ITEMS));
    }

    private ListValue spliced(int from, int to, Sequence<byte[]> added) {
        Objects.checkFromToIndex(from, to, size());
        final Sequence<byte[]> after = Packer.ITEMS.spliced(items, from, to, added);
        return new ListValue(after, to - from > after.size() ? terms(after, 0) : splicedPolynomial(from, to, added),
            heapBytes + Packer.ITEMS.growth(items, from, to, after));
    }

    private long splicedPolynomial(int from, int to, Sequence<byte[]> added) {
        final Sequence<byte[]> removed = items.slice(from, to);
        final int shift = added.size() - removed.size();
        long kept = polynomial - terms(removed, from);
        if (shift != 0) {
            final long moved = from < size() - to ? kept - terms(items.slice(0, from), 0)
                : terms(items.slice(to, size()), to);
            kept += moved * power(shift) - moved;
        }
        return kept + terms(added, from);
    }

    private static long terms(Iterable<byte[]> items, int firstPosition) {
        long sum = 0;
        long factor = power(firstPosition);
        for (final byte[] item : items) {
            sum += Digest.of(item) * factor;
            factor *= BASE;
        }
        return sum;
    }

    private static long power(int exponent) {
        long power = 1;
        long square = exponent < 0 ? INVERSE : BASE;
        for (int bits = Math.abs(exponent); bits != 0; bits >>>= 1) {
            power *= (bits & 1) == 0 ? 1 : square;
            square *= square;
        }
        return power;
    }

    @Override
    public ValueType type() {
        return ValueType.LIST;
    }

    @Override
    public long digest() {
        return Digest.of(Digest.of(type().id(), size()), polynomial);
    }

    @Override
    public long heapBytes() {
        return heapBytes;
    }

    @Override
    public int partCount() {
        return size();
    }

    @Override
    public Iterable<byte[]> parts() {
        return items;
    }
}
