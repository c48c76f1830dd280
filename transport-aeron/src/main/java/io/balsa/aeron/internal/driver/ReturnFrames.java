package io.balsa.aeron.internal.driver;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.nio.ByteBuffer;

import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import org.agrona.DirectBuffer;

/**
 * Defines what links add to Aeron's frames, so that answers return the way that their questions came. Numbers are
 * little-endian.
 *
 * <pre>
 *  | Aeron's setup frame (40) | path id (8) |    of questions, and of their answers
 *  | Aeron's header, type EXT | token (8)   |    a challenge to an unsealed address, which sends it back
 * </pre>
 */
final class ReturnFrames {
    static final int CHALLENGE_LENGTH = HeaderFlyweight.MIN_HEADER_LENGTH + Long.BYTES;
    private static final int SETUP_LENGTH = SetupFlyweight.HEADER_LENGTH + Long.BYTES;
    private static final int NO_TYPE = -1;

    private ReturnFrames() {
    }

    /** Returns the type of a datagram's first frame, or a negative number if that is not one of Aeron's. */
    static int type(ByteBuffer datagram, int from, int length) {
        if (length < HeaderFlyweight.MIN_HEADER_LENGTH
            || datagram.get(from + HeaderFlyweight.VERSION_FIELD_OFFSET) != HeaderFlyweight.CURRENT_VERSION) {
            return NO_TYPE;
        }
        final short type = datagram.getShort(from + HeaderFlyweight.TYPE_FIELD_OFFSET);
        return Short.toUnsignedInt(datagram.order() == LITTLE_ENDIAN ? type : Short.reverseBytes(type));
    }

    /** Returns a copy of a setup frame with the id, and any other datagram as it is. */
    static ByteBuffer withPathId(ByteBuffer datagram, long id) {
        return type(datagram, datagram.position(), datagram.remaining()) != HeaderFlyweight.HDR_TYPE_SETUP ? datagram
            : ByteBuffer.allocate(SETUP_LENGTH).order(LITTLE_ENDIAN).put(datagram).putLong(id).flip();
    }

    static long pathId(DirectBuffer setup, int length) {
        return length < SETUP_LENGTH ? Origin.NO_PATH : setup.getLong(SetupFlyweight.HEADER_LENGTH, LITTLE_ENDIAN);
    }

    static ByteBuffer challenge(long token) {
        return ByteBuffer.allocate(CHALLENGE_LENGTH).order(LITTLE_ENDIAN).putInt(CHALLENGE_LENGTH).putShort((short) 0)
            .putShort((short) HeaderFlyweight.HDR_TYPE_EXT).putLong(token).flip();
    }

    static long token(DirectBuffer challenge) {
        return challenge.getLong(HeaderFlyweight.MIN_HEADER_LENGTH, LITTLE_ENDIAN);
    }
}
