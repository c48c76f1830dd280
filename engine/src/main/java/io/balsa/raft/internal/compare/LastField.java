package io.balsa.raft.internal.compare;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.Function;

import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Reads the bytes with which a question or an answer ends. The generated decoder would trust their length. */
final class LastField {
    private LastField() {
    }

    /** Decodes the field at the offset {@code at}, or returns null if it is malformed or exceeds {@code end}. */
    static <T> @Nullable T read(DirectBuffer frame, int at, int end, Function<ByteBuffer, @Nullable T> decoder) {
        final int room = end - at - Integer.BYTES;
        final int length = room < 0 ? -1 : frame.getInt(at, ByteOrder.LITTLE_ENDIAN);
        if (length < 0 || length > room) {
            return null;
        }
        final byte[] bytes = new byte[length];
        frame.getBytes(at + Integer.BYTES, bytes);
        return decoder.apply(ByteBuffer.wrap(bytes));
    }
}
