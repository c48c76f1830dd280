package io.balsa.kv.data;

import io.balsa.raft.spi.StateHash;

/**
 * Computes 64-bit digests of the store's contents, which are the same on every host. Callers add up the digests of a
 * collection's elements, so that they can replace one element without reading the others.
 */
public final class Digest {
    private Digest() {
    }

    /** Combines two numbers or digests into one digest, which depends on their order. */
    public static long of(long a, long b) {
        return StateHash.of(a, b);
    }

    /** Returns the digest of {@code bytes}. Null stands for an absent value, and has a digest of its own. */
    public static long of(byte[] bytes) {
        return StateHash.of(bytes);
    }

    /** Returns the digest of the characters of {@code text}, which is unrelated to that of its encoded bytes. */
    public static long of(String text) {
        return StateHash.of(text);
    }

    /** Returns the digest of {@code key} together with its {@code value}. */
    public static long of(byte[] key, byte[] value) {
        return of(of(key), of(value));
    }

    /** Returns the digest of the type and the contents of {@code reply}. */
    public static long of(KvReply reply) {
        return switch (reply) {
            case KvReply.Ok ok -> 1;
            case KvReply.Text text -> of(2, of(text.text()));
            case KvReply.Int number -> of(3, number.value());
            case KvReply.Bulk bulk -> of(4, of(bulk.value()));
            case KvReply.Values values -> {
                long digest = values.values().size();
                for (final byte[] value : values.values()) {
                    digest = of(digest, of(value));
                }
                yield of(5, digest);
            }
            case KvReply.Real real -> of(7, of(real.text()));
            case KvReply.Many many -> {
                long digest = many.shape().id();
                for (final KvReply item : many.items()) {
                    digest = of(digest, of(item));
                }
                yield of(8, digest);
            }
            // By name: a code's place among the others may change from version to version.
            case KvReply.Failure failure -> of(of(6, of(failure.code().name())), of(failure.message()));
        };
    }
}
