package io.balsa.kv.resp;

import java.util.Arrays;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.redis.BulkStringRedisContent;
import io.netty.handler.codec.redis.LastBulkStringRedisContent;

/** Puts together one bulk string from its pieces, and takes memory as they arrive. */
final class BulkAssembly {
    private static final int FIRST_BYTES = 64 << 10;
    /** Large steps, so that little of a long value is copied twice. */
    private static final int GROWTH = 16;

    private byte[] bytes;
    private int declared;
    private int filled;

    /** Starts a string of the declared length. */
    void keep(int length) {
        bytes = new byte[Math.min(length, FIRST_BYTES)];
        declared = length;
        filled = 0;
    }

    /** Adds the next piece. Returns the string when this was its last, else null. */
    byte[] add(BulkStringRedisContent piece) {
        final ByteBuf content = piece.content();
        final int length = content.readableBytes();
        if (filled + length > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.min(declared, GROWTH * (filled + length)));
        }
        content.getBytes(content.readerIndex(), bytes, filled, length);
        filled += length;
        if (!(piece instanceof LastBulkStringRedisContent)) {
            return null;
        }
        final byte[] whole = bytes;
        bytes = null;
        return whole;
    }
}
