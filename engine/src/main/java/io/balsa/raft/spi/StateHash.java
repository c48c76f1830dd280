package io.balsa.raft.spi;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

import org.jspecify.annotations.Nullable;

/**
 * Computes 64-bit digests for {@link StateMachine#stateHash()}. They are cheap, equal on every computer and in every
 * version, and good enough to find mistakes; an attacker could forge them.
 *
 * <p>The digest of a collection is best the sum of its elements' digests. The order of the elements then has no
 * influence, and a change of one element costs a subtraction and an addition:
 *
 * <pre>{@code
 * sum -= StateHash.of(StateHash.of(key), StateHash.of(oldValue));
 * sum += StateHash.of(StateHash.of(key), StateHash.of(newValue));
 * }</pre>
 *
 * <p>The sum of an empty collection is {@link StateMachine#NO_HASH}, so let {@code stateHash} return
 * {@code sum == 0 ? 1 : sum}.
 */
public final class StateHash {
    private static final VarHandle LONGS =
        MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long SEED = 0x9E3779B97F4A7C15L;
    private static final long ABSENT = 0x5851F42D4C957F2DL;

    private StateHash() {
    }

    /** Returns the digest of two values, such as two digests; their order matters. */
    public static long of(long a, long b) {
        final long x = (a ^ SEED) * 0xBF58476D1CE4E5B9L + b;
        final long y = (x ^ (x >>> 31)) * 0x94D049BB133111EBL;
        return y ^ (y >>> 29);
    }

    /** Returns the digest of the bytes and their number; null, for a value that is absent, has a digest of its own. */
    public static long of(byte @Nullable [] bytes) {
        if (bytes == null) {
            return ABSENT;
        }
        // Two lanes, so that a long value does not wait for one chain of multiplications.
        long a = bytes.length;
        long b = SEED;
        int at = 0;
        for (; at + 2 * Long.BYTES <= bytes.length; at += 2 * Long.BYTES) {
            a = of(a, (long) LONGS.get(bytes, at));
            b = of(b, (long) LONGS.get(bytes, at + Long.BYTES));
        }
        long rest = 0;
        for (; at < bytes.length; at++) {
            rest = of(rest, bytes[at]);
        }
        return of(of(a, b), rest);
    }

    /** Returns the digest of the characters and their number. */
    public static long of(String text) {
        long digest = text.length();
        for (int i = 0; i < text.length(); i++) {
            digest = of(digest, text.charAt(i));
        }
        return digest;
    }
}
