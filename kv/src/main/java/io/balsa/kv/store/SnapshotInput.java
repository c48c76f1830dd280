package io.balsa.kv.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.LongConsumer;

import io.balsa.kv.data.HeapCost;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Limits;

/**
 * Reads what {@link SnapshotOutput} wrote, and validates it. Malformed or truncated input gives a
 * {@code MalformedStateException}. Arrays grow with the bytes that were really read, so a damaged length cannot cause a
 * huge allocation.
 */
final class SnapshotInput {
    private static final int BUFFER_BYTES = 64 << 10;
    /** The buffer doubles from here: most inputs are the short entries of scripts, and not snapshots. */
    private static final int FIRST_BYTES = 256;
    /** An array is at most this many times as long as what was read so far. */
    private static final int GROWTH = 16;
    private static final String REMEDY =
        "; if this is a backup, use another; if only one node fails, move its directory away and rebuild it";

    private final InputStream in;
    private byte[] buffer = new byte[FIRST_BYTES];
    private int next;
    private int limit;
    /** How many bytes were read before those in the buffer. */
    private long before;

    SnapshotInput(InputStream in) {
        this.in = in;
    }

    /** Reads as many bytes as {@code expected}, the format's magic, has, and throws if they differ. */
    void requireRaw(byte[] expected) throws IOException {
        final byte[] found = raw(expected.length);
        if (!Arrays.equals(found, expected)) {
            throw new MalformedStateException("this is no snapshot of the key/value store: it begins with "
                + HexFormat.of().formatHex(found) + ", not with " + HexFormat.of().formatHex(expected) + REMEDY);
        }
    }

    boolean hasMore() throws IOException {
        return next < limit || fill();
    }

    void requireEnd() throws IOException {
        if (hasMore()) {
            throw damaged("it goes on after its last pair");
        }
    }

    /** Reads an unsigned varint: 7 bits a byte, the lowest first. */
    long number() throws IOException {
        long number = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            final byte part = part();
            number |= (part & 0x7FL) << shift;
            if (part >= 0) {
                return number;
            }
        }
        throw damaged("a number does not end");
    }

    /** Reads a number, and throws unless it is from 0 to {@code most}. {@code what} names it in the message. */
    int count(String what, int most) throws IOException {
        final long count = number();
        if (count < 0 || count > most) {
            throw damaged(Long.toUnsignedString(count) + " " + what + " are more than the " + most + " there can be");
        }
        return (int) count;
    }

    /** Reads a length, at most {@code Limits.COMMAND_BYTES}, and that many bytes. */
    byte[] bytes() throws IOException {
        return raw(count("bytes in a row", Limits.COMMAND_BYTES));
    }

    /** Reads a count, and then that many byte strings as {@link #parts(int, LongConsumer)} does. */
    List<byte[]> parts(LongConsumer onGrowth) throws IOException {
        return parts(count("parts", Integer.MAX_VALUE), onGrowth);
    }

    /**
     * Reads {@code count} byte strings, and throws if {@code count} is 0. After each, {@code onGrowth} gets the heap
     * bytes of all that this call has read.
     */
    List<byte[]> parts(int count, LongConsumer onGrowth) throws IOException {
        long taken = 0;
        final List<byte[]> parts = new ArrayList<>(1);
        for (int left = count; left > 0; left--) {
            parts.add(bytes());
            taken += HeapCost.HERE.array(parts.getLast().length);
            onGrowth.accept(taken);
        }
        if (parts.isEmpty()) {
            throw damaged("a value has no parts");
        }
        return parts;
    }

    KvReply reply() throws IOException {
        return reply(0);
    }

    /** Reads a reply's kind and content. {@code depth} is the number of replies that enclose it. */
    private KvReply reply(int depth) throws IOException {
        final byte kind = part();
        return switch (kind) {
            case 1 -> KvReply.Ok.OK;
            case 2 -> new KvReply.Text(text());
            case 3 -> integer(number());
            case 4 -> bulk(value());
            case 5 -> values();
            case 6 -> new KvReply.Failure(code(text()), text());
            case 7 -> new KvReply.Real(text());
            case 8 -> many(depth + 1);
            default -> throw damaged("there is no reply of kind " + kind);
        };
    }

    /** Returns the integer reply for {@code folded}, a number in zigzag encoding. */
    private static KvReply integer(long folded) {
        final long value = folded >>> 1 ^ -(folded & 1);
        if (value == 0) {
            return KvReply.Int.ZERO;
        }
        return value == 1 ? KvReply.Int.ONE : new KvReply.Int(value);
    }

    private static KvReply bulk(byte[] value) {
        return value == null ? KvReply.Bulk.ABSENT : new KvReply.Bulk(value);
    }

    /** Reads a count and that many values, each of which may be null. */
    private KvReply values() throws IOException {
        final int count = count("values of one reply", Limits.REPLY_VALUES);
        final List<byte[]> values = new ArrayList<>(cappedSize(count));
        for (int i = 0; i < count; i++) {
            values.add(value());
        }
        return new KvReply.Values(values);
    }

    /**
     * Reads the shape, count and items of a nested reply. Throws if {@code depth} exceeds {@code Limits.REPLY_DEPTH}.
     */
    private KvReply many(int depth) throws IOException {
        final long id = number();
        final KvReply.Shape shape = Arrays.stream(KvReply.Shape.values()).filter(known -> known.id() == id).findAny()
            .orElseThrow(() -> damaged("there is no reply of shape " + id));
        if (depth > Limits.REPLY_DEPTH) {
            throw damaged("a reply nests deeper than " + Limits.REPLY_DEPTH);
        }
        final int count = count("values of one reply", Limits.REPLY_VALUES);
        final List<KvReply> items = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            items.add(reply(depth));
        }
        return new KvReply.Many(shape, items);
    }

    /** Reads a byte string that is preceded by its length plus one. A 0 in that place gives null. */
    private byte[] value() throws IOException {
        final int lengthPlusOne = count("bytes in a row", Limits.REPLY_BYTES + 1);
        return lengthPlusOne == 0 ? null : raw(lengthPlusOne - 1);
    }

    private KvReply.Code code(String name) throws IOException {
        for (final KvReply.Code code : KvReply.Code.values()) {
            if (code.name().equals(name)) {
                return code;
            }
        }
        throw damaged("there is no error of the name " + name);
    }

    /** Reads a length and that many bytes of UTF-8. */
    private String text() throws IOException {
        return new String(raw(count("bytes in a row", Limits.REPLY_BYTES)), StandardCharsets.UTF_8);
    }

    /** Reads exactly {@code length} bytes, which have no length before them. */
    private byte[] raw(int length) throws IOException {
        byte[] bytes = new byte[cappedSize(length)];
        int copied = 0;
        while (copied < length) {
            if (next == limit && !fill()) {
                throw endsEarly();
            }
            final int part = Math.min(length - copied, limit - next);
            if (copied + part > bytes.length) {
                bytes = Arrays.copyOf(bytes, cappedSize(length));
            }
            System.arraycopy(buffer, next, bytes, copied, part);
            copied += part;
            next += part;
        }
        return bytes;
    }

    /**
     * Returns the size to allocate for the length {@code announced}: at most {@code GROWTH} times the bytes read so
     * far.
     */
    private int cappedSize(int announced) {
        return (int) Math.min(announced, GROWTH * (before + limit));
    }

    /** Reads one byte, and throws at the end of the input. */
    private byte part() throws IOException {
        if (next == limit && !fill()) {
            throw endsEarly();
        }
        return buffer[next++];
    }

    /** Replaces the buffer's content with the next bytes of {@code in}, and returns false at the end of the input. */
    private boolean fill() throws IOException {
        if (before + limit >= buffer.length && buffer.length < BUFFER_BYTES) {
            buffer = new byte[2 * buffer.length];
        }
        before += limit;
        next = 0;
        limit = Math.max(0, in.read(buffer, 0, buffer.length));
        return limit > 0;
    }

    private IOException endsEarly() {
        return new MalformedStateException("the snapshot ends after " + (before + limit) + " bytes, in the middle of "
            + "the state" + REMEDY);
    }

    /** Returns, without throwing it, an exception that names the current offset and the problem {@code what}. */
    IOException damaged(String what) {
        return new MalformedStateException("the snapshot is damaged before byte " + (before + next) + ": " + what
            + REMEDY);
    }
}
