package io.balsa.typed.internal.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.UUID;

import org.jspecify.annotations.Nullable;

/**
 * Reads the items that {@link CborOutput} wrote, in place from an array or from a stream. Other bytes throw
 * {@link IllegalArgumentException}, and a failing stream {@link UncheckedIOException}.
 */
public final class CborInput {
    private static final int MAJOR_TYPE_MASK = 0xE0;
    private static final byte[] NOTHING = {};

    private final @Nullable InputStream stream;
    private final int maxDepth;
    private byte[] bytes;
    /** The offset of the next unread byte in {@code bytes}. The unread bytes end before {@code limit}. */
    private int at;
    private int limit;
    private int depth;
    /** The length in bytes of the text that {@code name} has read last. */
    private int nameLength;
    private @Nullable CopyGuard guard;

    /** Reads from the arrays that {@link #wrap} names. */
    public CborInput() {
        this(Cbor.MAX_DEPTH);
    }

    /** Reads from the arrays that {@link #wrap} names, and refuses nesting beyond {@code maxDepth}. */
    public CborInput(int maxDepth) {
        stream = null;
        this.maxDepth = maxDepth;
        bytes = NOTHING;
    }

    /** Reads ahead from {@code stream} into a buffer of {@code bufferBytes}, which grows for a longer item. */
    public CborInput(InputStream stream, int bufferBytes) {
        this.stream = stream;
        maxDepth = Cbor.MAX_DEPTH;
        bytes = new byte[bufferBytes];
    }

    public CborInput wrap(byte[] array, int offset, int length) {
        bytes = array;
        at = offset;
        limit = offset + length;
        depth = 0;
        return this;
    }

    /** Puts the collections that are read from now on behind {@code newGuard}. */
    public void guardBy(CopyGuard newGuard) {
        guard = newGuard;
    }

    /** Returns a collection or map that {@code shape} has just read, behind the guard if there is one. */
    Object guarded(Object all, Class<?> declared, Shape shape) {
        return guard == null ? all : guard.around(all, declared, shape);
    }

    /**
     * Consumes the next byte if it equals {@code value}, and returns whether it did. It throws at the end of the input.
     */
    boolean skip(int value) {
        if (peek() != value) {
            return false;
        }
        at++;
        return true;
    }

    /** Consumes the next bytes if they are buffered already and equal {@code expected}, and returns whether it did. */
    boolean skipBuffered(byte[] expected) {
        if (limit - at < expected.length) {
            return false;
        }
        for (int i = 0; i < expected.length; i++) {
            if (bytes[at + i] != expected[i]) {
                return false;
            }
        }
        at += expected.length;
        return true;
    }

    /** Returns how many arrays and maps are open, apart from those that {@code bracket} has opened. */
    int depth() {
        return depth;
    }

    /**
     * Consumes the byte {@code value}, the start or end of an array, and throws if another byte comes. The depth stays
     * the same, so this array does not count against {@code Cbor.MAX_DEPTH}.
     */
    void bracket(int value) {
        expect(skip(value), value == Cbor.END ? "the end of a value" : "a sequence");
    }

    public void begin(int kind) {
        expect(skip(kind), kind == Cbor.OPEN_MAP ? "a record or map" : "a sequence");
        if (++depth > maxDepth) {
            throw Cbor.tooDeep(maxDepth);
        }
    }

    /**
     * Returns true if the open array or map has another item. Otherwise it consumes the end byte, decrements the depth
     * and returns false, so the caller must not call {@code end} as well.
     */
    public boolean hasNext() {
        if (skip(Cbor.END)) {
            depth--;
            return false;
        }
        return true;
    }

    void end() {
        expect(!hasNext(), "the end of a value");
    }

    boolean readBoolean() {
        final boolean value = skip(Cbor.TRUE);
        expect(value || skip(Cbor.FALSE), "a boolean");
        return value;
    }

    long readLong() {
        return (peek() & MAJOR_TYPE_MASK) == Cbor.NEGATIVE ? ~readHead(Cbor.NEGATIVE, "a number")
            : readHead(Cbor.UNSIGNED, "a number");
    }

    long readLong(long lowest, long highest) {
        final long value = readLong();
        if (value < lowest || value > highest) {
            throw new IllegalArgumentException(value + " is out of the range " + lowest + " to " + highest);
        }
        return value;
    }

    /**
     * Reads a floating-point item with the initial byte {@code first}, and returns the {@code count} bytes after that
     * one as a big-endian number.
     */
    long bits(int first, int count) {
        expect(skip(first), "a floating-point number");
        return readBigEndian(count);
    }

    boolean isAtBytes() {
        return (peek() & MAJOR_TYPE_MASK) == Cbor.BYTES;
    }

    /** Reads a UTF-8 text, or a byte string as UTF-16, which is how a text with an unpaired surrogate is written. */
    String text() {
        if (isAtBytes()) {
            return ByteBuffer.wrap(bytes()).asCharBuffer().toString();
        }
        final int length = consumeString(Cbor.TEXT, "a text");
        return new String(bytes, at - length, length, UTF_8);
    }

    /** Reads a text as {@link UUID#fromString} does. The usual one needs no string. */
    UUID id() {
        if (limit - at < Ids.BYTES || !Ids.isCanonical(bytes, at)) {
            return UUID.fromString(text());
        }
        at += Ids.BYTES;
        return Ids.read(bytes, at - Ids.BYTES);
    }

    byte[] bytes() {
        final int length = consumeString(Cbor.BYTES, "bytes");
        return Arrays.copyOfRange(bytes, at - length, at);
    }

    /**
     * Reads a text without allocating a string, and returns the index of its UTF-8 bytes in {@code names}, or -1 if
     * they are absent. The text is consumed in both cases.
     */
    int name(byte[][] names) {
        nameLength = consumeString(Cbor.TEXT, "a name");
        for (int i = 0; i < names.length; i++) {
            if (names[i].length == nameLength && Arrays.equals(names[i], 0, nameLength, bytes, at - nameLength, at)) {
                return i;
            }
        }
        return -1;
    }

    /** Returns the name that {@code name} has just read. Call it before any further read, which moves the position. */
    String lastName() {
        return new String(bytes, at - nameLength, nameLength, UTF_8);
    }

    /** Throws if any byte is left in the whole input. On a stream it may block to find that out. */
    public void requireEnd() {
        if (tryFill(1)) {
            throw new IllegalArgumentException("bytes follow its end");
        }
    }

    /**
     * Consumes a string of the major type {@code kind}, and returns its length in bytes. Its content then ends at
     * {@link #at} in the buffer.
     */
    private int consumeString(int kind, String what) {
        final int length = (int) Math.min(readHead(kind, what), Integer.MAX_VALUE);
        require(length);
        at += length;
        return length;
    }

    /**
     * Reads the head of an item of the major type {@code kind}, and returns its argument: a number or a length.
     * {@code what} names the expected item in an error message.
     */
    private long readHead(int kind, String what) {
        final int small = peek() - kind;
        expect(small >= 0 && small < Cbor.ONE_BYTE + 4, what);
        at++;
        final long argument = small < Cbor.ONE_BYTE ? small : readBigEndian(1 << (small - Cbor.ONE_BYTE));
        expect(argument >= 0, "a number of 63 bits");
        return argument;
    }

    private long readBigEndian(int count) {
        require(count);
        long bits = 0;
        for (int i = 0; i < count; i++) {
            bits = bits << Byte.SIZE | Byte.toUnsignedInt(bytes[at++]);
        }
        return bits;
    }

    private int peek() {
        require(1);
        return Byte.toUnsignedInt(bytes[at]);
    }

    private static void expect(boolean found, String what) {
        if (!found) {
            throw new IllegalArgumentException("the bytes hold something else in place of " + what);
        }
    }

    private void require(int count) {
        if (!tryFill(count)) {
            throw new IllegalArgumentException("the bytes end within a value");
        }
    }

    /**
     * Tries to buffer {@code count} unread bytes, and returns false if the input ends first. The buffer grows only as
     * bytes arrive, so a corrupt length costs no memory. Reading from the stream moves the unread bytes to the front,
     * which changes {@code at}.
     */
    private boolean tryFill(int count) {
        if (limit - at >= count || stream == null) {
            return limit - at >= count;
        }
        System.arraycopy(bytes, at, bytes, 0, limit - at);
        limit -= at;
        at = 0;
        try {
            while (limit < count) {
                if (limit == bytes.length) {
                    bytes = Arrays.copyOf(bytes, (int) Math.min(count, 2L * limit));
                }
                final int read = stream.read(bytes, limit, bytes.length - limit);
                if (read < 0) {
                    return false;
                }
                limit += read;
            }
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
