package io.balsa.kv.store;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.RandomAccess;

import io.balsa.kv.data.Digest;
import io.balsa.kv.data.ElementTable;
import io.balsa.kv.data.KvReply;

/**
 * Lets kept replies share one array for each short string. Reading a packed element copies it, and entries without an
 * allowance were admitted by programs whose replies shared their strings with the state. Only memory depends on this
 * class. Not for several threads.
 */
final class KeptStrings {
    private static final int FIRST_SLOTS = 64;
    /** A string that finds no slot so soon stays a copy, so chosen collisions cost no time. */
    private static final int PROBES = 32;

    private byte[][] slots = new byte[FIRST_SLOTS][];
    private int size;
    private long bytes;

    /** Returns about how much memory the strings take. */
    long bytes() {
        return bytes;
    }

    /** Returns an equal reply whose short strings are those of earlier replies, where they have them. */
    KvReply shared(KvReply reply) {
        return switch (reply) {
            case KvReply.Bulk(byte[] value) when isShort(value) -> new KvReply.Bulk(shared(value));
            case KvReply.Values(List<byte[]> values) when holdsItems(values) -> {
                final List<byte[]> all = new ArrayList<>(values.size());
                values.forEach(value -> all.add(shared(value)));
                yield new KvReply.Values(all);
            }
            case KvReply.Many(KvReply.Shape shape, List<KvReply> items) when holdsItems(items) -> {
                final List<KvReply> all = new ArrayList<>(items.size());
                items.forEach(item -> all.add(shared(item)));
                yield new KvReply.Many(shape, all);
            }
            default -> reply;
        };
    }

    private byte[] shared(byte[] string) {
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

    /** Takes in the short strings of a reply that is kept already. */
    void add(KvReply reply) {
        if (reply instanceof KvReply.Bulk(byte[] value)) {
            shared(value);
        } else if (reply instanceof KvReply.Values(List<byte[]> values) && holdsItems(values)) {
            values.forEach(this::shared);
        } else if (reply instanceof KvReply.Many many && holdsItems(many.items())) {
            many.items().forEach(this::add);
        }
    }

    private static boolean isShort(byte[] string) {
        return string != null && string.length <= ElementTable.PACKED_BYTES;
    }

    /** A list that walks a packed sequence makes its items when they are read, and holds none. */
    private static boolean holdsItems(List<?> list) {
        return list instanceof RandomAccess && !list.isEmpty();
    }

    /** Returns the slot that has this string or is free for it, or -1. */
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
