package io.balsa.aeron.internal.link;

import java.util.Optional;

import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/** Puts the parts of messages of one sender together again. */
public final class LinkAssembly {
    /** The largest buffer that is kept for the next message. */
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

    /**
     * Appends a part, and returns the whole message if {@code flags} has {@code LinkFrame.END}, and otherwise empty. A
     * part with {@code LinkFrame.BEGIN} discards any incomplete message. A message is dropped if its first part is
     * missing, or if it exceeds {@code LinkLimits.MAX_MESSAGE}. The {@code offset} points behind the frame's header.
     */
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
