package io.balsa.aeron.internal.link;

import java.util.Optional;

import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/** Puts the parts of messages of one sender together again. */
public final class LinkAssembly {
    /** A longer buffer is given up after its message. */
    private static final int KEPT_BYTES = 16 << 10;

    private ExpandableArrayBuffer whole = new ExpandableArrayBuffer();
    private int length;
    private boolean begun;

    /** Returns the length of the incomplete message. */
    int heldBytes() {
        return length;
    }

    /** Forgets the incomplete message, and passes over its further parts. */
    void drop() {
        if (whole.capacity() > KEPT_BYTES) {
            whole = new ExpandableArrayBuffer();
        }
        length = 0;
        begun = false;
    }

    /** Takes the next part; returns the message when this was its last one. */
    public Optional<byte[]> onPart(int flags, DirectBuffer buffer, int offset, int partLength) {
        if ((flags & LinkFrame.BEGIN) != 0) {
            begun = true;
            length = 0;
        }
        if (!begun || length + partLength > LinkLimits.MAX_MESSAGE) {
            drop(); // the rest of a message whose beginning was dropped, or of one that is none of ours
            return Optional.empty();
        }
        whole.putBytes(length, buffer, offset, partLength);
        length += partLength;
        if ((flags & LinkFrame.END) == 0) {
            return Optional.empty();
        }
        final byte[] message = new byte[length];
        whole.getBytes(0, message);
        drop();
        return Optional.of(message);
    }
}
