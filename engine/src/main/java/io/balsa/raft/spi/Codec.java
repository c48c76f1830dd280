package io.balsa.raft.spi;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.function.Function;

import org.jspecify.annotations.NullMarked;

/**
 * Converts values to bytes and back. The bytes are stored, so later versions of the program must read them.
 *
 * @param <T> the values
 */
@NullMarked
public interface Codec<T> {
    /** Numbers, as 8 bytes with the highest first. */
    Codec<Long> LONG = of(value -> ByteBuffer.allocate(Long.BYTES).putLong(value).array(),
        bytes -> ByteBuffer.wrap(bytes).getLong());
    /** Texts, as UTF-8. */
    Codec<String> STRING = of(text -> text.getBytes(UTF_8), bytes -> new String(bytes, UTF_8));

    /** Returns the bytes of a value, in an array that the caller may keep. */
    byte[] encode(T value);

    /** Returns the value that {@link #encode} was given. */
    T decode(byte[] bytes);

    /** Returns the codec of two functions. */
    static <T> Codec<T> of(Function<? super T, byte[]> encoder, Function<byte[], ? extends T> decoder) {
        return new Codec<>() {
            @Override
            public byte[] encode(T value) {
                return encoder.apply(value);
            }

            @Override
            public T decode(byte[] bytes) {
                return decoder.apply(bytes);
            }
        };
    }
}
