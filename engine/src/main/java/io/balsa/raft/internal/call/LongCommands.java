package io.balsa.raft.internal.call;

import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Holds commands on the heap that do not fit into a ring buffer which the host's budget keeps small. So a member can
 * always take its longest command. The ring buffer carries their {@linkplain Slots slots}, which keeps their order. The
 * class is thread-safe.
 */
final class LongCommands {
    private final Int2ObjectHashMap<DirectBuffer> bySlot = new Int2ObjectHashMap<>();
    private int freeBytes;

    /** Creates a store whose commands may have {@code maxBytes} in all. */
    LongCommands(int maxBytes) {
        freeBytes = maxBytes;
    }

    /** Copies a command, and returns whether there was room for it. */
    synchronized boolean add(int slot, DirectBuffer buffer, int offset, int length) {
        if (length > freeBytes) {
            return false;
        }
        final byte[] copy = new byte[length];
        buffer.getBytes(offset, copy);
        bySlot.put(slot, new UnsafeBuffer(copy));
        freeBytes -= length;
        return true;
    }

    /** Returns a buffer that holds exactly the command of {@code slot}, or null. The command stays stored. */
    synchronized DirectBuffer get(int slot) {
        return bySlot.get(slot);
    }

    /** Frees the room of this slot's command, if it has one. Must precede the next use of the slot. */
    synchronized void remove(int slot) {
        final DirectBuffer command = bySlot.remove(slot);
        freeBytes += command == null ? 0 : command.capacity();
    }
}
