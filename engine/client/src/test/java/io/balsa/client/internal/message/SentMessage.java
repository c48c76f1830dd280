package io.balsa.client.internal.message;

import java.util.HexFormat;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Holds a sample of a message between a client and a port.
 *
 * @param line   the sample's name, and its bytes in hexadecimal
 * @param reread decodes a message of this type, and encodes the result
 */
public record SentMessage(String line, UnaryOperator<byte[]> reread) {
    /** Encodes a sample. */
    public static <T> SentMessage of(String name, T sample, Function<T, byte[]> encode, Function<byte[], T> decode) {
        return new SentMessage(name + " " + HexFormat.of().formatHex(encode.apply(sample)),
            bytes -> encode.apply(decode.apply(bytes)));
    }

    /** Returns a request for an operation, which shows its number. */
    public static SentMessage request(String name, PortOperation operation) {
        return of("request-" + name,
            new PortRequest(operation.number(), "größe", OptionalLong.of(101), 102, new byte[] {1, 2}),
            PortRequest::encode, PortRequest::decode);
    }
}
