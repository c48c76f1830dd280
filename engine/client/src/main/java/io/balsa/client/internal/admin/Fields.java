package io.balsa.client.internal.admin;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

import io.balsa.client.internal.message.MessageReader;
import io.balsa.raft.spi.Membership;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Converts the fields that several messages have. */
final class Fields {
    static final byte[] NONE = {};
    static final int MAX_TEXT = 64 << 10;

    private Fields() {
    }

    /** Returns the message that an encoder has written, up to its limit. */
    static byte[] finish(DirectBuffer buffer, int limit) {
        return Arrays.copyOf(buffer.byteArray(), limit);
    }

    /** As {@link #finish(DirectBuffer, int)}, with a last field that is left out where it is empty. */
    static byte[] finish(DirectBuffer buffer, int limit, byte[] last) {
        return last.length == 0 ? finish(buffer, limit)
            : ByteBuffer.allocate(limit + MessageReader.DATA_HEADER + last.length).order(LITTLE_ENDIAN)
                .put(buffer.byteArray(), 0, limit).putInt(last.length).put(last).array();
    }

    static short flag(boolean value) {
        return (short) (value ? 1 : 0);
    }

    static byte[] utf8(String text) {
        return text.getBytes(UTF_8);
    }

    static Optional<String> optionalText(MessageReader in) {
        return Optional.of(in.text(MAX_TEXT)).filter(text -> !text.isEmpty());
    }

    static Membership members(byte[] encoded) {
        return Membership.decode(new UnsafeBuffer(encoded), 0, encoded.length);
    }
}
