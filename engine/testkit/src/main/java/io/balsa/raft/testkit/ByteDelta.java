package io.balsa.raft.testkit;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Describes bytes by the ranges that they share with earlier ones. A delta is a series of pieces, big endian:
 *
 * <pre>
 *  | new bytes, length 4 | new bytes | offset in the base 4 | bytes to copy from there 4 |
 * </pre>
 */
final class ByteDelta {
    /** The shortest range that is searched for. */
    private static final int BLOCK = 16;

    private ByteDelta() {
    }

    static byte[] between(byte[] base, byte[] target) {
        final Map<ByteBuffer, Integer> blocks = new HashMap<>();
        for (int at = 0; at + BLOCK <= base.length; at += BLOCK) {
            blocks.putIfAbsent(ByteBuffer.wrap(base, at, BLOCK), at);
        }
        final ByteArrayOutputStream delta = new ByteArrayOutputStream();
        int written = 0;
        int at = 0;
        while (at + BLOCK <= target.length) {
            final Integer from = blocks.get(ByteBuffer.wrap(target, at, BLOCK));
            if (from == null) {
                at++;
            } else {
                final int mismatch = Arrays.mismatch(base, from, base.length, target, at, target.length);
                final int length = mismatch < 0 ? target.length - at : mismatch;
                delta.writeBytes(piece(target, written, at, from, length));
                at += length;
                written = at;
            }
        }
        delta.writeBytes(piece(target, written, target.length, 0, 0));
        return delta.toByteArray();
    }

    private static byte[] piece(byte[] target, int start, int end, int copyFrom, int copyLength) {
        return ByteBuffer.allocate(3 * Integer.BYTES + end - start).putInt(end - start).put(target, start, end - start)
            .putInt(copyFrom).putInt(copyLength).array();
    }

    static byte[] apply(byte[] base, byte[] delta) {
        final ByteArrayOutputStream target = new ByteArrayOutputStream(base.length);
        final ByteBuffer pieces = ByteBuffer.wrap(delta);
        while (pieces.hasRemaining()) {
            final int length = pieces.getInt();
            target.write(delta, pieces.position(), length);
            pieces.position(pieces.position() + length);
            final int from = pieces.getInt();
            target.write(base, from, pieces.getInt());
        }
        return target.toByteArray();
    }
}
