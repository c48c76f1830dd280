package io.balsa.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.concurrent.Callable;
import java.util.random.RandomGenerator;

import io.balsa.typed.internal.codec.CodecInsides;
import io.balsa.typed.internal.codec.DigestWalk;
import io.balsa.typed.internal.codec.RecordShape;

/**
 * Requires that a type's compiled codec gives the bytes, digests, values and errors of the one that uses reflection.
 */
final class BothCodecs<T> {
    private static final int DAMAGES = 10;

    private final RecordCodec<T> reflecting;
    private final RecordCodec<T> compiled;

    BothCodecs(Class<T> type) {
        reflecting = RecordCodec.of(type);
        compiled = RecordCodec.of(type);
        for (final RecordShape shape : compiled.records()) {
            CodecInsides.compile(shape);
            assertTrue(CodecInsides.isCompiled(shape));
        }
    }

    /** Compares random values, and their bytes when whole, cut and damaged. */
    void compareSamples(int count, RandomGenerator random) {
        for (int i = 0; i < count; i++) {
            final T value = reflecting.sample(random);
            final byte[] bytes = HexFormat.of().parseHex(write(value));
            final DigestWalk reflectingWalk = new DigestWalk(null);
            final DigestWalk compiledWalk = new DigestWalk(null);
            assertEquals(reflecting.shape().digest(value, DigestWalk.NONE),
                compiled.shape().digest(value, compiledWalk));
            assertEquals(reflecting.shape().digest(value, reflectingWalk),
                compiled.shape().digest(value, DigestWalk.NONE));
            assertEquals(reflectingWalk.values(), compiledWalk.values());
            read(bytes);
            read(Arrays.copyOf(bytes, random.nextInt(1, bytes.length)));
            for (int damage = 0; damage < DAMAGES; damage++) {
                final byte[] damaged = bytes.clone();
                damaged[random.nextInt(1, bytes.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
                read(damaged);
            }
        }
    }

    /** Returns the value's bytes in hexadecimal, or the error. */
    String write(T value) {
        final String expected = outcome(() -> reflecting.encodeExact(value));
        assertEquals(expected, outcome(() -> compiled.encodeExact(value)));
        return expected;
    }

    /** Reads from an array and from a stream of short pieces, and returns what {@link #write} does, or the error. */
    String read(byte[] bytes) {
        final String expected = outcome(() -> reflecting.encodeExact(reflecting.decode(bytes)));
        assertEquals(expected, outcome(() -> reflecting.encodeExact(compiled.decode(bytes))));
        assertEquals(expected, outcome(() -> reflecting.encodeExact(compiled.read(new ByteArrayInputStream(bytes) {
            @Override
            public synchronized int read(byte[] into, int offset, int length) {
                return super.read(into, offset, Math.min(length, 13));
            }
        }))));
        return expected;
    }

    private static String outcome(Callable<byte[]> call) {
        try {
            return HexFormat.of().formatHex(call.call());
        } catch (Exception e) {
            return e.toString();
        }
    }
}
