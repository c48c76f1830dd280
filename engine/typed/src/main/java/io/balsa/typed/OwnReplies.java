package io.balsa.typed;

import io.balsa.raft.SessionLimits;
import io.balsa.raft.shared.MutableReplyException;
import io.balsa.typed.internal.codec.Cbor;
import io.balsa.typed.internal.codec.CborOutput;
import io.balsa.typed.internal.codec.StableCopy;
import org.jspecify.annotations.Nullable;

/**
 * Gives the caller of a command a reply of its own, which shares nothing mutable with the state. It belongs to the
 * thread that applies commands.
 */
final class OwnReplies<R> {
    private final RecordCodec<R> codec;
    private final StableCopy copies;
    private long maxCopyBytes = SessionLimits.DEFAULT.replyBytes();
    /** Says why the last reply has no copy, and is null if it has one, or needs none. */
    private @Nullable MutableReplyException failure;

    OwnReplies(RecordCodec<R> codec, StableCopy copies) {
        this.codec = codec;
        this.copies = copies;
    }

    /** Bounds the heap of each copy. Call it before the first command. */
    void limitTo(long maxBytes) {
        maxCopyBytes = maxBytes;
    }

    /** Returns a copy of {@code reply}, or the reply itself if it is immutable, or has no equal copy in the bound. */
    @SuppressWarnings({"unchecked", "NullAway"}) // a copy has the declared type, and is null only for null
    R of(R reply) {
        failure = null;
        try {
            return (R) copies.of(reply, maxCopyBytes);
        } catch (IllegalArgumentException noEqualCopy) {
            return decodedCopyOf(reply, noEqualCopy);
        }
    }

    /** Serves a value that only its Jackson annotations preserve, and any other that a port can send. */
    private R decodedCopyOf(R reply, IllegalArgumentException noEqualCopy) {
        try {
            final byte[] bytes =
                codec.encodeExact(reply, CborOutput.limitedTo(RecordCodec.MAX_MESSAGE_BYTES, Cbor.MAX_DEPTH));
            if (bytes.length <= RecordCodec.MAX_MESSAGE_BYTES) {
                return codec.decode(bytes);
            }
            failure = new MutableReplyException(noEqualCopy);
        } catch (RuntimeException unstorable) {
            failure = new MutableReplyException(unstorable);
        }
        return reply;
    }

    /** Throws {@link MutableReplyException} if the last result of {@link #of} is the state machine's mutable object. */
    void requireCopied() {
        if (failure != null) {
            throw failure;
        }
    }
}
