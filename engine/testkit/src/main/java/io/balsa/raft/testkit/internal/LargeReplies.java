package io.balsa.raft.testkit.internal;

import java.nio.ByteBuffer;
import java.util.Arrays;

import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.SnapshotStore;
import io.balsa.raft.testkit.checks.Violation;
import org.agrona.concurrent.UnsafeBuffer;

/** Pads half of all replies with a recognizable byte, and measures how much of that padding a snapshot holds. */
final class LargeReplies {
    /** The most bytes of replies that a member may keep. */
    static final int BOUND_BYTES = 16 << 10;

    private static final int PADDING_BYTES = 1 << 10;
    private static final byte PADDING = (byte) 0xA5;

    private LargeReplies() {
    }

    static <R> Codec<R> of(Codec<R> codec) {
        return Codec.of(reply -> pad(codec.encode(reply)), padded -> codec.decode(strip(padded)));
    }

    private static byte[] pad(byte[] reply) {
        final boolean isLarge = (Mix.bytes(new UnsafeBuffer(reply), 0, reply.length) & 1) == 0;
        final byte[] padded = new byte[Integer.BYTES + reply.length + (isLarge ? PADDING_BYTES : 0)];
        Arrays.fill(padded, PADDING);
        return ByteBuffer.wrap(padded).putInt(reply.length).put(reply).array();
    }

    private static byte[] strip(byte[] padded) {
        return Arrays.copyOfRange(padded, Integer.BYTES, Integer.BYTES + ByteBuffer.wrap(padded).getInt());
    }

    /** Checks a snapshot that this node has just saved. Returns the bytes of its large replies. */
    static long requireBound(SimNode<?> node, SnapshotStore.Snapshot snapshot) {
        final byte[] bytes = new byte[(int) snapshot.length()];
        node.disk().snapshots().read(snapshot, 0, new UnsafeBuffer(bytes), 0, bytes.length);
        long held = 0;
        int run = 0;
        for (final byte next : bytes) {
            run = next == PADDING ? run + 1 : 0;
            if (run == PADDING_BYTES) {
                held += PADDING_BYTES;
                run = 0;
            }
        }
        if (held > BOUND_BYTES) {
            throw new Violation("Bytes: n" + node.id() + "'s snapshot of entry " + snapshot.index() + " holds " + held
                + " bytes of replies, and the bound is " + BOUND_BYTES);
        }
        return held;
    }
}
