package io.balsa.typed;

import io.balsa.typed.internal.codec.Cbor;
import io.balsa.typed.internal.codec.CborOutput;
import io.balsa.typed.internal.codec.StableCopy;

/**
 * Gives the caller of a command a reply of its own, which shares nothing mutable with the state. It belongs to the
 * thread that applies commands.
 */
final class OwnReplies<R> {
    private final RecordCodec<R> codec;
    private final StableCopy copies;

    OwnReplies(RecordCodec<R> codec, StableCopy copies) {
        this.codec = codec;
        this.copies = copies;
    }

    /** Returns a copy of {@code reply}, or the reply itself if it is immutable, or if no equal copy can be made. */
    @SuppressWarnings({"unchecked", "NullAway"}) // a copy has the declared type, and is null only for null
    R of(R reply) {
        try {
            return (R) copies.of(reply);
        } catch (IllegalArgumentException noEqualCopy) {
            return decodedCopyOf(reply);
        }
    }

    /** Serves a value that only its Jackson annotations preserve. */
    private R decodedCopyOf(R reply) {
        try {
            final byte[] bytes =
                codec.encodeExact(reply, CborOutput.limitedTo(RecordCodec.MAX_MESSAGE_BYTES, Cbor.MAX_DEPTH));
            return bytes.length > RecordCodec.MAX_MESSAGE_BYTES ? reply : codec.decode(bytes);
        } catch (RuntimeException unstorable) {
            return reply;
        }
    }
}
