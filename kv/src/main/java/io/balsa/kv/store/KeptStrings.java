package io.balsa.kv.store;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.RandomAccess;

import io.balsa.kv.data.Digest;
import io.balsa.kv.data.ElementTable;
import io.balsa.kv.data.KvReply;

/**
 * Interns the short strings of the replies that sessions keep, so that equal strings share one array. Reading an
 * element of a packed (compactly stored) collection copies it. Entries without a memory allowance were admitted by
 * older programs, whose replies shared their strings with the state, so no memory was set aside for such copies. This
 * class affects only the use of memory, never a reply's contents. It is not thread-safe.
 */
final class KeptStrings {
    private static final int FIRST_SLOTS = 64;
    /** The most slots that a lookup tries. A string that finds none stays a copy, so chosen collisions cost no time. */
    private static final int PROBES = 32;

    /** The interned strings, as a hash table with open addressing. */
    private byte[][] slots = new byte[FIRST_SLOTS][];
    private int size;
    private long bytes;

    /** Estimates the heap bytes of all strings that were interned, without the table itself. */
    long bytes() {
        return bytes;
    }

    /** Returns an equal reply whose short strings are interned. It leaves a list alone unless {@code holdsItems}. */
    KvReply intern(KvReply reply) {
        return switch (reply) {
            case KvReply.Bulk(byte[] value) when isShort(value) -> new KvReply.Bulk(intern(value));
            case KvReply.Values(List<byte[]> values) when holdsItems(values) -> {
                final List<byte[]> all = new ArrayList<>(values.size());
                values.forEach(value -> all.add(intern(value)));
                yield new KvReply.Values(all);
            }
            case KvReply.Many(KvReply.Shape shape, List<KvReply> items) when holdsItems(items) -> {
                final List<KvReply> all = new ArrayList<>(items.size());
                items.forEach(item -> all.add(intern(item)));
                yield new KvReply.Many(shape, all);
            }
            default -> reply;
        };
    }

    /**
     * Returns the interned array that equals {@code string}, or else interns and returns {@code string} itself. A
     * string that is null, is long or finds no slot is returned without being interned.
     */
    private byte[] intern(byte[] string) {
        final int slot = isShort(string) ? slotOf(string) : -1;
        if (slot >= 0 && slots[slot] != null) {
            return slots[slot];
        }
        if (slot >= 0) {
            slots[slot] = string;
            bytes += KvReply.Values.bytesOf(string);
            if (++size > slots.length / 4 * 3) {
                grow();
            }
        }
        return string;
    }

    /** Interns the short strings of a reply that is kept already, for later replies to share. It copies no reply. */
    void add(KvReply reply) {
        if (reply instanceof KvReply.Bulk(byte[] value)) {
            intern(value);
        } else if (reply instanceof KvReply.Values(List<byte[]> values) && holdsItems(values)) {
            values.forEach(this::intern);
        } else if (reply instanceof KvReply.Many many && holdsItems(many.items())) {
            many.items().forEach(this::add);
        }
    }

    /** Tells whether {@code string} is not null and is short enough to be an element of a packed collection. */
    private static boolean isShort(byte[] string) {
        return string != null && string.length <= ElementTable.PACKED_BYTES;
    }

    /**
     * Tells whether {@code list} is not empty and stores its items, which is assumed of a {@code RandomAccess} list. A
     * list over a packed sequence makes its items when they are read, and holds none.
     */
    private static boolean holdsItems(List<?> list) {
        return list instanceof RandomAccess && !list.isEmpty();
    }

    /** Returns the slot that has this string or is free for it, or -1 if {@code PROBES} tries find neither. */
    private int slotOf(byte[] string) {
        int slot = (int) Digest.of(string);
        for (int probe = 0; probe < PROBES; probe++) {
            slot = (slot + probe) & (slots.length - 1);
            if (slots[slot] == null || Arrays.equals(slots[slot], string)) {
                return slot;
            }
        }
        return -1;
    }

    /** Doubles the table. A string that finds no slot in it is dropped, and still counts in {@code bytes}. */
    private void grow() {
        final byte[][] old = slots;
        slots = new byte[2 * old.length][];
        for (final byte[] string : old) {
            final int slot = string == null ? -1 : slotOf(string);
            if (slot >= 0) {
                slots[slot] = string;
            }
        }
    }
}
