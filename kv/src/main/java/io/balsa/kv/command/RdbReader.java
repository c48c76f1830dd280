package io.balsa.kv.command;

import static io.balsa.kv.command.RdbPayload.bytes;
import static io.balsa.kv.command.RdbPayload.number;
import static io.balsa.kv.command.RdbPayload.require;
import static io.balsa.kv.command.RdbPayload.unsignedByte;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.Limits;
import io.balsa.kv.data.Scores;
import io.balsa.kv.data.SortedSetValue;
import io.balsa.kv.data.StreamEntry;
import io.balsa.kv.data.StreamId;
import io.balsa.kv.data.Value;
import io.balsa.kv.data.ValueType;

/** Reads one value in the encodings that Redis 5 to 8 and Valkey write. */
final class RdbReader {
    static final int STRING = 0;
    static final int LIST = 1;
    static final int SET = 2;
    static final int HASH = 4;
    static final int ZSET = 5;
    private static final int MODULE = 7;
    private static final int SET_INTSET = 11;
    private static final int ZSET_ZIPLIST = 12;
    private static final int HASH_ZIPLIST = 13;
    private static final int LIST_ZIPLISTS = 14;
    static final int STREAM = 15;
    private static final int HASH_LISTPACK = 16;
    private static final int ZSET_LISTPACK = 17;
    private static final int LIST_LISTPACKS = 18;
    private static final int STREAM_WITH_COUNTERS = 19;
    private static final int SET_LISTPACK = 20;
    private static final int STREAM_WITH_ACTIVE_TIMES = 21;
    static final int HASH_EXPIRING_VALKEY = 22;
    static final int HASH_EXPIRING = 24;
    static final int HASH_EXPIRING_LISTPACK = 25;
    private static final Set<Integer> STREAMS =
        Set.of(STREAM, STREAM_WITH_COUNTERS, STREAM_WITH_ACTIVE_TIMES, 26, 27);
    /** Precedes a number of 64 bits. */
    static final int LONG_NUMBER = 0x81;
    /** The first id, the highest deleted id, and how many entries were ever added. No command here shows them. */
    private static final int STREAM_COUNTERS = 5;

    /** What a part takes beside its bytes, in the value and on the way there. */
    private static final int PART_BYTES = 3 * Work.NODE_BYTES;
    private static final int PLAIN_NODE = 1;
    private static final int PACKED_NODE = 2;
    /** The longest back reference of LZF makes 264 bytes of 3. */
    private static final int LZF_BEST_RATIO = 88;

    private final ByteBuffer in;
    private final Work work;
    private final List<byte[]> parts = new ArrayList<>();
    private long unpackedBytes;
    private long entryBytes;

    RdbReader(ByteBuffer in, Work work) {
        this.work = work;
        this.in = in;
    }

    Value read() {
        final int encoding = unsignedByte(in);
        return switch (encoding) {
            case STRING -> repeated(ValueType.STRING, 1, this::addString);
            case LIST -> repeated(ValueType.LIST, length(), this::addString);
            case SET -> repeated(ValueType.SET, length(), this::addString);
            case HASH -> repeated(ValueType.HASH, 2L * length(), this::addString);
            case ZSET -> repeated(ValueType.ZSET, length(), this::addScoredMember);
            case LIST_ZIPLISTS -> repeated(ValueType.LIST, length(), () -> Packing.ZIPLIST.unpack(string(), this::add));
            case LIST_LISTPACKS -> repeated(ValueType.LIST, length(), this::addListNode);
            case SET_INTSET -> packed(ValueType.SET, Packing.INTSET);
            case SET_LISTPACK -> packed(ValueType.SET, Packing.LISTPACK);
            case HASH_ZIPLIST -> packed(ValueType.HASH, Packing.ZIPLIST);
            case HASH_LISTPACK -> packed(ValueType.HASH, Packing.LISTPACK);
            case ZSET_ZIPLIST -> packed(ValueType.ZSET, Packing.ZIPLIST);
            case ZSET_LISTPACK -> packed(ValueType.ZSET, Packing.LISTPACK);
            case HASH_EXPIRING_LISTPACK -> hashOfTriples();
            case HASH_EXPIRING, HASH_EXPIRING_VALKEY -> throw fieldsExpire();
            case STREAM -> stream(0);
            case STREAM_WITH_COUNTERS, STREAM_WITH_ACTIVE_TIMES -> stream(STREAM_COUNTERS);
            case MODULE -> throw new CommandException("Bad data format: the types of modules are not supported");
            default -> throw STREAMS.contains(encoding)
                ? new CommandException("Bad data format: this encoding of streams is too new; "
                    + RdbPayload.COPY_IN_PIECES)
                : RdbPayload.damaged();
        };
    }

    private Value stream(int counters) {
        final List<byte[]> entries = new ArrayList<>();
        for (int blocks = length(); blocks > 0; blocks--) {
            final byte[] baseId = string();
            parts.clear();
            Packing.LISTPACK.unpack(string(), this::add);
            RdbStreams.readBlock(baseId, parts.iterator(), entry -> {
                entryBytes += entry.length();
                if (entry.length() > Limits.COMMAND_BYTES) {
                    throw tooLarge(Limits.COMMAND_BYTES + " bytes in one entry");
                } else if (entryBytes > Limits.REPLY_BYTES) {
                    throw tooLarge(Limits.REPLY_BYTES + " bytes");
                } else if (entries.size() == Limits.REPLY_VALUES) {
                    throw tooLarge(Limits.REPLY_VALUES + " values");
                }
                count(entry.length());
                entries.add(entry.encoded());
            });
        }
        require(length() == entries.size());
        entries.addFirst(new StreamEntry(new StreamId(longNumber(), longNumber()), List.of()).encoded());
        for (int i = 0; i < counters; i++) {
            longNumber();
        }
        if (length() > 0) {
            throw new CommandException("Bad data format: " + RdbPayload.HAS_GROUPS);
        }
        return finish(ValueType.STREAM, entries);
    }

    private long longNumber() {
        final int first = unsignedByte(in);
        return switch (first) {
            case LONG_NUMBER -> Long.reverseBytes(in.getLong());
            case LONG_NUMBER - 1 -> Integer.toUnsignedLong(Integer.reverseBytes(in.getInt()));
            default -> Packing.length(first, in);
        };
    }

    private Value repeated(ValueType type, long count, Runnable step) {
        for (long i = 0; i < count; i++) {
            step.run();
        }
        return finish(type, parts);
    }

    private Value packed(ValueType type, Packing packing) {
        packing.unpack(string(), entry -> add(
            type == ValueType.ZSET && parts.size() % 2 == 1 ? SortedSetValue.scorePart(Scores.nearest(entry)) : entry));
        return finish(type, parts);
    }

    /** Reads field, value and expiry in turn. A hash keeps this encoding after its last expiry is gone. */
    private Value hashOfTriples() {
        in.getLong(); // the earliest expiry
        Packing.LISTPACK.unpack(string(), this::add);
        require(parts.size() % 3 == 0);
        final List<byte[]> pairs = new ArrayList<>();
        for (int i = 0; i < parts.size(); i += 3) {
            if (!Arrays.equals(parts.get(i + 2), Decimal.format(0))) {
                throw fieldsExpire();
            }
            pairs.addAll(parts.subList(i, i + 2));
        }
        return finish(ValueType.HASH, pairs);
    }

    private Value finish(ValueType type, List<byte[]> all) {
        require(!in.hasRemaining());
        return Value.of(type, all);
    }

    private void addString() {
        add(string());
    }

    private void addScoredMember() {
        addString();
        add(SortedSetValue.scorePart(in.getDouble()));
    }

    private void addListNode() {
        switch (length()) {
            case PLAIN_NODE -> addString();
            case PACKED_NODE -> Packing.LISTPACK.unpack(string(), this::add);
            default -> throw RdbPayload.damaged();
        }
    }

    private void add(byte[] part) {
        if (part.length > Limits.VALUE_BYTES) {
            throw new CommandException("the payload holds a string of " + part.length + " bytes, the limit is "
                + Limits.VALUE_BYTES);
        }
        if (parts.size() == Limits.REPLY_VALUES) {
            throw tooLarge(Limits.REPLY_VALUES + " values");
        }
        count(part.length);
        parts.add(part);
    }

    private void count(long partBytes) {
        work.read(partBytes);
        work.keep(PART_BYTES + partBytes);
    }

    private int length() {
        return Packing.length(unsignedByte(in), in);
    }

    private byte[] string() {
        final int first = unsignedByte(in);
        return switch (first) {
            case 0xC0 -> number(in, Byte.BYTES);
            case 0xC1 -> number(in, Short.BYTES);
            case 0xC2 -> number(in, Integer.BYTES);
            case 0xC3 -> decompress(length(), length());
            default -> bytes(in, Packing.length(first, in));
        };
    }

    /** Reads LZF: runs of literal bytes, and references to what came before. */
    private byte[] decompress(int compressedLength, int length) {
        final ByteBuffer source = ByteBuffer.wrap(bytes(in, compressedLength));
        require(length <= (long) LZF_BEST_RATIO * compressedLength);
        unpackedBytes += length;
        work.hold(Math.min(length, Limits.REPLY_BYTES));
        if (unpackedBytes > Limits.REPLY_BYTES) {
            throw tooLarge(Limits.REPLY_BYTES + " bytes");
        }
        final byte[] out = new byte[length];
        int at = 0;
        while (source.hasRemaining()) {
            final int control = unsignedByte(source);
            final int high = control >> 5;
            final int run = high == 0 ? control + 1 : high + 2 + (high == 7 ? unsignedByte(source) : 0);
            final int distance = high == 0 ? 0 : (((control & 0x1F) << Byte.SIZE) | unsignedByte(source)) + 1;
            require(distance <= at && run <= length - at);
            for (final int end = at + run; at < end; at++) {
                out[at] = distance == 0 ? source.get() : out[at - distance];
            }
        }
        require(at == length);
        return out;
    }

    private static CommandException tooLarge(String limit) {
        return new CommandException("the payload unpacks to more than " + limit + "; " + RdbPayload.COPY_IN_PIECES);
    }

    private static CommandException fieldsExpire() {
        return new CommandException("Bad data format: " + RdbPayload.FIELDS_EXPIRE);
    }
}
