package io.balsa.kv.store;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

import io.balsa.kv.data.KvReply;

/**
 * Writes the elements of {@link KvSnapshot}'s format: numbers, byte strings and replies. It writes single bytes, so the
 * stream should be buffered.
 */
final class SnapshotOutput {
    private static final int FIRST_BYTES = 32;

    private final OutputStream out;

    SnapshotOutput(OutputStream out) {
        this.out = out;
    }

    /** Writes a sequence of elements. */
    @FunctionalInterface
    interface Words {
        void writeTo(SnapshotOutput out) throws IOException;
    }

    /** Returns the bytes that {@code words} writes. */
    static byte[] bytesOf(Words words) {
        return bytesOf(words, FIRST_BYTES);
    }

    /** Returns the bytes that {@code words} writes. {@code expected} is the buffer's initial size, and no limit. */
    static byte[] bytesOf(Words words, int expected) {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream(expected);
        try {
            words.writeTo(new SnapshotOutput(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException("an array takes every byte", e);
        }
        return bytes.toByteArray();
    }

    /** Writes {@code bytes} without their length. */
    void raw(byte[] bytes) throws IOException {
        out.write(bytes);
    }

    /** Writes an unsigned varint: 7 bits a byte, the lowest first. A negative number takes ten bytes. */
    void number(long number) throws IOException {
        long rest = number;
        while ((rest & ~0x7FL) != 0) {
            out.write((int) (rest & 0x7F | 0x80));
            rest >>>= 7;
        }
        out.write((int) rest);
    }

    /** Writes the length of {@code bytes}, and then the bytes. */
    void bytes(byte[] bytes) throws IOException {
        number(bytes.length);
        out.write(bytes);
    }

    /** Writes a number for the reply's kind, and then its content. An integer is written in zigzag encoding. */
    void reply(KvReply reply) throws IOException {
        switch (reply) {
            case KvReply.Ok ok -> number(1);
            case KvReply.Text text -> {
                number(2);
                text(text.text());
            }
            case KvReply.Int integer -> {
                number(3);
                number(integer.value() << 1 ^ integer.value() >> 63);
            }
            case KvReply.Bulk bulk -> {
                number(4);
                value(bulk.value());
            }
            case KvReply.Values values -> {
                number(5);
                number(values.values().size());
                for (final byte[] value : values.values()) {
                    value(value);
                }
            }
            case KvReply.Real real -> {
                number(7);
                text(real.text());
            }
            case KvReply.Many many -> {
                number(8);
                number(many.shape().id());
                number(many.items().size());
                for (final KvReply item : many.items()) {
                    reply(item);
                }
            }
            case KvReply.Failure failure -> {
                number(6);
                text(failure.code().name()); // by name, as in the digest: its place may change
                text(failure.message());
            }
        }
    }

    /** Writes 0 for null, and otherwise the length plus one and the bytes. */
    private void value(byte[] value) throws IOException {
        if (value == null) {
            number(0);
        } else {
            number(value.length + 1L);
            out.write(value);
        }
    }

    /** Writes {@code text} in UTF-8, after its length in bytes. */
    private void text(String text) throws IOException {
        bytes(text.getBytes(StandardCharsets.UTF_8));
    }
}
