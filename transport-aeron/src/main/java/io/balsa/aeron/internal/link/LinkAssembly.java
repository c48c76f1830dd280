package io.balsa.aeron.internal.link;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import org.agrona.DirectBuffer;

/** Puts the parts of messages of one sender together again. */
public final class LinkAssembly {
    /** No part names the message's length, and one growing buffer would copy the earlier parts again and again. */
    private static final int BLOCK_BYTES = 16 << 10;

    /** Holds the parts before the last. The first block is kept for the next message. */
    private final List<byte[]> blocks = new ArrayList<>();
    private int length;
    private boolean begun;

    /** Returns the length of the incomplete message. */
    int heldBytes() {
        return length;
    }

    /** Forgets the incomplete message, and passes over its further parts. */
    void drop() {
        while (blocks.size() > 1) {
            blocks.removeLast();
        }
        length = 0;
        begun = false;
    }

    /**
     * Appends a part, and returns the whole message if {@code flags} has {@code LinkFrame.END}, and otherwise empty. A
     * part with {@code LinkFrame.BEGIN} discards any incomplete message. A message is dropped if its first part is
     * missing, or if it exceeds {@code LinkLimits.MAX_MESSAGE}. The {@code offset} points behind the frame's header.
     */
    public Optional<byte[]> onPart(int flags, DirectBuffer buffer, int offset, int partLength) {
        if ((flags & LinkFrame.BEGIN) != 0) {
            drop();
            begun = true;
        }
        if (!begun || length + partLength > LinkLimits.MAX_MESSAGE) {
            drop(); // the rest of a message whose beginning was dropped, or of one that is none of ours
            return Optional.empty();
        }
        if ((flags & LinkFrame.END) == 0) {
            hold(buffer, offset, offset + partLength);
            return Optional.empty();
        }
        final byte[] message = new byte[length + partLength];
        for (int at = 0; at < length; at += BLOCK_BYTES) {
            System.arraycopy(blocks.get(at / BLOCK_BYTES), 0, message, at, Math.min(BLOCK_BYTES, length - at));
        }
        buffer.getBytes(offset, message, length, partLength);
        drop();
        return Optional.of(message);
    }

    private void hold(DirectBuffer buffer, int from, int to) {
        int at = from;
        while (at < to) {
            if (length == blocks.size() * BLOCK_BYTES) {
                blocks.add(new byte[BLOCK_BYTES]);
            }
            final int used = length % BLOCK_BYTES;
            final int count = Math.min(to - at, BLOCK_BYTES - used);
            buffer.getBytes(at, blocks.get(length / BLOCK_BYTES), used, count);
            at += count;
            length += count;
        }
    }
}
