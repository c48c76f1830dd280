package io.balsa.typed.internal.tree;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;

import io.balsa.typed.RecordCodec;
import io.balsa.typed.internal.codec.CborOutput;
import org.jspecify.annotations.Nullable;

/**
 * Reads and changes the leaves of a {@link PageTree}. A leaf is a bare array, which spares each search a cache miss and
 * the collector an object. The layout is never stored, so it may change:
 *
 * <pre>
 * leaf:  epoch (8) | bytes of all entries (4) | count (2) | offset of each entry (2 each) | entries | spare bytes
 * entry: key | value | length of the key (1, or 4 and then 255) | digest (8)
 * </pre>
 *
 * <p>Key and value are in the {@linkplain RecordCodec exact form}, and the entries are in key order. A <i>slot</i> is
 * the index of an entry. A leaf's <i>size</i> counts its offsets and entries, and exceeds {@link #MAX_SIZE} only if the
 * leaf has one entry.
 */
final class Leaf {
    /**
     * After a freeze, a write copies its whole leaf, and the next collection copies it again. So larger leaves lengthen
     * the pauses, while smaller ones take more heap in branches.
     */
    static final int MAX_SIZE = 1 << 10;
    /** A leaf that shrinks below this size is joined with a neighbour. */
    static final int MIN_SIZE = MAX_SIZE / 4;

    private static final int USED = Long.BYTES;
    private static final int COUNT = USED + Integer.BYTES;
    private static final int OFFSETS = COUNT + Character.BYTES;
    private static final int CACHE_LINE = 64;
    private static final int LONG_KEY = 255;
    /** The room of a new leaf for values that grow. One that has outgrown its array gets up to the maximum. */
    private static final int SPARE_BYTES = 16;
    private static final int MAX_SPARE_BYTES = 128;
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle CHARS = MethodHandles.byteArrayViewVarHandle(char[].class, ByteOrder.nativeOrder());

    /** The leaf without entries. No tree has its epoch, so it never changes. */
    static final byte[] EMPTY = new byte[OFFSETS];

    private Leaf() {
    }

    /** Returns a new leaf of these entries. */
    static byte[] of(List<Slice> entries, long epoch) {
        return of(entries, epoch, SPARE_BYTES);
    }

    /** Returns a new leaf of one entry, with room for as many of its length as a leaf holds. */
    static byte[] beginningWith(Slice entry, long epoch) {
        final int size = sizeOfEntry(entry.length());
        return of(List.of(entry), epoch, Math.max(0, MAX_SIZE / size - 1) * size + SPARE_BYTES);
    }

    /** Returns {@code leaf} itself, or a shorter copy if over a quarter of it is unused. */
    static byte[] trimmed(byte[] leaf) {
        final int needed = base(count(leaf)) + used(leaf) + SPARE_BYTES;
        return needed < leaf.length - leaf.length / 4 ? Arrays.copyOf(leaf, needed) : leaf;
    }

    private static byte[] of(List<Slice> entries, long epoch, int spareBytes) {
        int used = 0;
        for (final Slice entry : entries) {
            used += entry.length();
        }
        final int base = base(entries.size());
        final byte[] leaf = new byte[base + used + spareBytes];
        writeHeader(leaf, epoch, used, entries.size());
        int offset = 0;
        for (int slot = 0; slot < entries.size(); slot++) {
            final Slice entry = entries.get(slot);
            setOffset(leaf, slot, offset);
            System.arraycopy(entry.bytes(), entry.from(), leaf, base + offset, entry.length());
            offset += entry.length();
        }
        return leaf;
    }

    /** Completes an entry whose key and value are all that {@code out} holds. */
    static Slice finishEntry(CborOutput out, int keyLength, long digest) {
        endEntry(out, keyLength, digest);
        return new Slice(out.buffer(), 0, out.length());
    }

    /** Writes what follows the key and the value of an entry. */
    static void endEntry(CborOutput out, int keyLength, long digest) {
        if (keyLength >= LONG_KEY) {
            out.bits(keyLength >>> 24, keyLength, Integer.BYTES - 1);
        }
        out.bits(Math.min(keyLength, LONG_KEY), digest, Long.BYTES);
    }

    /**
     * Reads a byte of each cache line, so that the processor fetches all lines at once. A search alone would wait for
     * one after the other.
     */
    static void prefetch(byte[] leaf) {
        final int end = count(leaf) > 1 ? leaf.length : 0;
        int sum = 0;
        for (int at = CACHE_LINE; at < end; at += CACHE_LINE) {
            sum += leaf[at];
        }
        if (sum == Integer.MIN_VALUE) { // Java has no prefetch, and the JIT drops a read whose result is unused
            throw new AssertionError("the bytes of a leaf cannot add up to " + sum);
        }
    }

    static int count(byte[] leaf) {
        return (char) CHARS.get(leaf, COUNT);
    }

    static int size(byte[] leaf) {
        return Character.BYTES * count(leaf) + used(leaf);
    }

    /** Returns what an entry of {@code length} bytes adds to the size of a leaf. */
    static int sizeOfEntry(int length) {
        return Character.BYTES + length;
    }

    /** Returns where the entry, and so its key, begins. */
    static int start(byte[] leaf, int slot) {
        return base(count(leaf)) + offset(leaf, slot);
    }

    static int end(byte[] leaf, int slot) {
        return base(count(leaf)) + offsetOrUsed(leaf, slot + 1);
    }

    static int valueStart(byte[] leaf, int slot) {
        final int at = end(leaf, slot) - Long.BYTES - 1;
        final int keyLength = Byte.toUnsignedInt(leaf[at]);
        return start(leaf, slot) + (keyLength < LONG_KEY ? keyLength : (int) INTS.get(leaf, at - Integer.BYTES));
    }

    static int valueEnd(byte[] leaf, int slot) {
        final int at = end(leaf, slot) - Long.BYTES - 1;
        return leaf[at] == (byte) LONG_KEY ? at - Integer.BYTES : at;
    }

    static long digest(byte[] leaf, int slot) {
        return (long) LONGS.get(leaf, end(leaf, slot) - Long.BYTES);
    }

    /** Returns the sum of the digests of the first {@code count} entries. */
    static long sumOfDigests(byte[] leaf, int count) {
        long sum = 0;
        for (int slot = 0; slot < count; slot++) {
            sum += digest(leaf, slot);
        }
        return sum;
    }

    static Slice key(byte[] leaf, int slot) {
        return new Slice(leaf, start(leaf, slot), valueStart(leaf, slot));
    }

    static Slice entry(byte[] leaf, int slot) {
        return new Slice(leaf, start(leaf, slot), end(leaf, slot));
    }

    /**
     * Removes {@code removed} entries at {@code slot}, and puts {@code entry} there unless it is null. It replaces one
     * entry at most, and the result must be a valid leaf.
     *
     * @param mayTrim whether a leaf that has become half empty gets a shorter array
     * @return {@code leaf} itself if it is of this epoch and has a fitting length, and otherwise a changed copy
     */
    static byte[] splice(byte[] leaf, int slot, int removed, @Nullable Slice entry, long epoch, boolean mayTrim) {
        final int count = count(leaf);
        final int used = used(leaf);
        final int newCount = count - removed + (entry == null ? 0 : 1);
        final int from = offsetOrUsed(leaf, slot);
        final int to = offsetOrUsed(leaf, slot + removed);
        final int growth = (entry == null ? 0 : entry.length()) - (to - from);
        final int base = base(count);
        final int newBase = base(newCount);
        final int needed = newBase + used + growth;
        final boolean isTrimmed = mayTrim && growth < 0 && leaf.length / 2 > needed;

        // Trimming allocates after the change, so it works on a copy: a full heap must leave the leaf as it was.
        byte[] page = leaf;
        if (needed > leaf.length) {
            page = Arrays.copyOf(leaf, needed + Math.min(needed / 4, MAX_SPARE_BYTES));
        } else if (isTrimmed || (long) LONGS.get(leaf, 0) != epoch) {
            page = Arrays.copyOf(leaf, Math.max(needed, base + used) + SPARE_BYTES);
        }
        if (newCount < count) {
            for (int at = slot; at < newCount; at++) {
                setOffset(page, at, offset(page, at + removed) + growth);
            }
            System.arraycopy(page, base, page, newBase, from);
            System.arraycopy(page, base + to, page, newBase + from, used - to);
        } else if (newCount > count) {
            System.arraycopy(page, base + to, page, newBase + to + growth, used - to);
            System.arraycopy(page, base, page, newBase, from);
            for (int at = count; at > slot; at--) {
                setOffset(page, at, offset(page, at - 1) + growth);
            }
            setOffset(page, slot, from);
        } else if (growth != 0) {
            System.arraycopy(page, base + to, page, base + to + growth, used - to);
            for (int at = slot + 1; at < count; at++) {
                setOffset(page, at, offset(page, at) + growth);
            }
        }
        if (entry != null) {
            System.arraycopy(entry.bytes(), entry.from(), page, newBase + from, entry.length());
        }
        writeHeader(page, epoch, used + growth, newCount);
        return isTrimmed ? Arrays.copyOf(page, needed + SPARE_BYTES) : page;
    }

    private static void writeHeader(byte[] leaf, long epoch, int used, int count) {
        LONGS.set(leaf, 0, epoch);
        INTS.set(leaf, USED, used);
        CHARS.set(leaf, COUNT, (char) count);
    }

    private static int used(byte[] leaf) {
        return (int) INTS.get(leaf, USED);
    }

    /** Returns where the entries of a leaf with {@code count} of them begin. Their offsets count from there. */
    private static int base(int count) {
        return OFFSETS + Character.BYTES * count;
    }

    private static int offsetOrUsed(byte[] leaf, int slot) {
        return slot < count(leaf) ? offset(leaf, slot) : used(leaf);
    }

    private static int offset(byte[] leaf, int slot) {
        return (char) CHARS.get(leaf, OFFSETS + Character.BYTES * slot);
    }

    private static void setOffset(byte[] leaf, int slot, int offset) {
        CHARS.set(leaf, OFFSETS + Character.BYTES * slot, (char) offset);
    }
}
