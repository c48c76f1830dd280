package io.balsa.typed.internal.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

import org.jspecify.annotations.Nullable;

/** Writes the items of one value, to an array or to a stream. A failing stream throws {@link UncheckedIOException}. */
public final class CborOutput {
    private static final int INITIAL_BYTES = 64;
    private static final int MAX_KEPT_BYTES = 4 << 10;
    /** Leaves room for the byte that shows the excess, within the longest array of a JVM. */
    private static final int MAX_BYTES = Integer.MAX_VALUE - 16;

    private final @Nullable OutputStream stream;
    private int maxBytes = MAX_BYTES;
    private int maxDepth = Cbor.MAX_DEPTH;
    private byte[] bytes;
    private int length;
    private int depth;
    /** Is at least the greatest {@code depth} so far. */
    private int deepest;
    private boolean checksConstructors = true;

    /** Ends the writing of a value that has exceeded the {@linkplain #limitedTo limit} of bytes. */
    public static final class Full extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private Full(int maxBytes) {
            super("the value takes more than " + maxBytes + " bytes");
        }
    }

    /** Writes to an array that grows. */
    public CborOutput() {
        this(INITIAL_BYTES, 0);
    }

    /** Writes to an array that grows, for a value that will lie within {@code depth} arrays or maps. */
    public CborOutput(int initialBytes, int depth) {
        stream = null;
        bytes = new byte[initialBytes];
        this.depth = depth;
        deepest = depth;
    }

    /**
     * Writes to {@code stream} through a buffer of {@code bufferBytes}. The caller must call {@code flush} at the end.
     */
    public CborOutput(OutputStream stream, int bufferBytes) {
        this.stream = stream;
        bytes = new byte[bufferBytes];
    }

    /**
     * Writes to an array that grows to one byte more than {@code maxBytes}, and then throws {@link Full}. Nesting
     * beyond {@code maxDepth} throws {@code IllegalArgumentException}.
     */
    public static CborOutput limitedTo(long maxBytes, int maxDepth) {
        final CborOutput out = new CborOutput();
        out.maxBytes = Math.clamp(maxBytes, INITIAL_BYTES, MAX_BYTES);
        out.maxDepth = maxDepth;
        return out;
    }

    /** Returns the length of the longest value that is written to its end. */
    public int maxBytes() {
        return maxBytes;
    }

    /** Returns an empty output with the limits of this one. */
    public CborOutput withSameLimits() {
        return limitedTo(maxBytes, maxDepth);
    }

    /** Prepares for the next value. The limits and the effect of {@code trustConstructors} stay. */
    public void reset() {
        length = 0;
        depth = 0;
        deepest = 0;
        if (bytes.length > MAX_KEPT_BYTES) {
            bytes = new byte[INITIAL_BYTES];
        }
    }

    /** Drops the buffered bytes, and keeps their array for the next ones. */
    public void rewind() {
        length = 0;
    }

    /** Writes the low byte of {@code value}, without a CBOR head. */
    public void put(int value) {
        if (length == bytes.length) {
            makeRoom(1);
        }
        bytes[length++] = (byte) value;
    }

    /**
     * Begins an array or a map of indefinite length, which {@link #end} closes. {@code kind} is its opening byte.
     * Nesting beyond the limit throws {@code IllegalArgumentException}.
     */
    public void begin(int kind) {
        if (++depth > maxDepth) {
            throw Cbor.tooDeep(maxDepth);
        }
        deepest = Math.max(deepest, depth);
        put(kind);
    }

    /** Counts the nesting of bytes that the caller will copy, and returns false instead if it exceeds the limit. */
    public boolean tryReach(int levels) {
        if (depth + levels > maxDepth) {
            return false;
        }
        deepest = Math.max(deepest, depth + levels);
        return true;
    }

    public int deepest() {
        return deepest;
    }

    public void end() {
        depth--;
        put(Cbor.END);
    }

    int depth() {
        return depth;
    }

    /** Writes a signed integer in its shortest CBOR form. */
    void writeLong(long value) {
        writeHead(value < 0 ? Cbor.NEGATIVE : Cbor.UNSIGNED, value < 0 ? ~value : value);
    }

    /** Writes the initial byte {@code first}, and then the lowest {@code count} bytes of {@code bits}, big-endian. */
    public void bits(int first, long bits, int count) {
        put(first);
        for (int shift = Byte.SIZE * (count - 1); shift >= 0; shift -= Byte.SIZE) {
            put((int) (bits >>> shift));
        }
    }

    /** Writes UTF-8, or a byte string of UTF-16 for a text with half of a surrogate pair, which UTF-8 cannot hold. */
    void text(String text) {
        if (!Utf8.isWorthCopying(text) && isAscii(text)) {
            writeHead(Cbor.TEXT, text.length());
            putAscii(text);
            return;
        }
        if (stream == null && text.length() - 1 > maxBytes) { // a part exceeds the limit too, and needs less heap
            text(text.substring(0, maxBytes + 1));
            return;
        }
        final byte[] encoded = text.getBytes(UTF_8);
        if (Utf8.isExact(text, encoded)) {
            string(Cbor.TEXT, encoded);
        } else {
            final ByteBuffer chars = ByteBuffer.allocate(Character.BYTES * text.length());
            chars.asCharBuffer().put(text);
            string(Cbor.BYTES, chars.array());
        }
    }

    /** Writes one byte for each character of {@code text}, which must be ASCII, without a CBOR head. */
    @SuppressWarnings("deprecation") // it copies the low byte of each character, and allocates nothing
    private void putAscii(String text) {
        int done = 0;
        while (done < text.length()) {
            final int count = ensureRoom(text.length() - done);
            text.getBytes(done, done + count, bytes, length);
            length += count;
            done += count;
        }
    }

    /** Returns how many of the {@code wanted} bytes fit now, at least one. */
    private int ensureRoom(int wanted) {
        if (length == bytes.length) {
            makeRoom(wanted);
        }
        return Math.min(wanted, bytes.length - length);
    }

    private static boolean isAscii(String text) {
        for (int at = 0; at < text.length(); at++) {
            if (text.charAt(at) >= 0x80) {
                return false;
            }
        }
        return true;
    }

    /** Writes {@code content} with its head. {@code kind} is {@code Cbor.TEXT} or {@code Cbor.BYTES}. */
    void string(int kind, byte[] content) {
        writeHead(kind, content.length);
        putAll(content);
    }

    /** Writes {@code content} as it is, without a CBOR head. */
    void putAll(byte[] content) {
        putAll(content, 0, content.length);
    }

    /** Writes {@code content} from {@code from} to just before {@code to}, without a CBOR head. */
    public void putAll(byte[] content, int from, int to) {
        if (to - from <= bytes.length - length) {
            System.arraycopy(content, from, bytes, length, to - from);
            length += to - from;
            return;
        }
        int at = from;
        while (at < to) {
            final int count = ensureRoom(to - at);
            System.arraycopy(content, at, bytes, length, count);
            length += count;
            at += count;
        }
    }

    /**
     * Writes the shortest head for {@code argument}, a non-negative number or a length. {@code kind} is the major type,
     * already shifted into the top three bits of a byte.
     */
    private void writeHead(int kind, long argument) {
        if (argument < Cbor.ONE_BYTE) {
            put(kind | (int) argument);
        } else {
            final int size = argument < 1L << 8 ? 0 : argument < 1L << 16 ? 1 : argument < 1L << 32 ? 2 : 3;
            bits(kind | (Cbor.ONE_BYTE + size), argument, 1 << size);
        }
    }

    private void makeRoom(int wanted) {
        if (stream != null) {
            flush();
        } else if (length > maxBytes) {
            throw new Full(maxBytes);
        } else {
            bytes = Arrays.copyOf(bytes, (int) Math.min(length + Math.max(length, wanted + 16L), maxBytes + 1L));
        }
    }

    /** Passes what is buffered to the stream, if there is one. It does not flush the stream itself. */
    public void flush() {
        if (stream != null) {
            try {
                stream.write(bytes, 0, length);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            length = 0;
        }
    }

    /** Returns the array that begins with the buffered bytes, until the next write. */
    public byte[] buffer() {
        return bytes;
    }

    /** Returns the number of buffered bytes. */
    public int length() {
        return length;
    }

    /** Returns a copy of the buffered bytes. With a stream, those that were passed on are missing. */
    public byte[] toByteArray() {
        return Arrays.copyOf(bytes, length);
    }

    /** Turns off the check that each written record's constructor preserves its components. */
    public void trustConstructors() {
        checksConstructors = false;
    }

    boolean checksConstructors() {
        return checksConstructors;
    }
}
