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
    private static final int HASH_LISTPACK = 16;
    private static final int ZSET_LISTPACK = 17;
    private static final int LIST_LISTPACKS = 18;
    private static final int SET_LISTPACK = 20;
    static final int HASH_EXPIRING_VALKEY = 22;
    static final int HASH_EXPIRING = 24;
    static final int HASH_EXPIRING_LISTPACK = 25;
    private static final Set<Integer> STREAMS = Set.of(15, 19, 21, 26, 27);

    private static final int PLAIN_NODE = 1;
    private static final int PACKED_NODE = 2;
    /** The longest back reference of LZF makes 264 bytes of 3. */
    private static final int LZF_BEST_RATIO = 88;

    private final ByteBuffer in;
    private final List<byte[]> parts = new ArrayList<>();
    private long unpackedBytes;

    RdbReader(ByteBuffer in) {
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
            default -> throw encoding == MODULE || STREAMS.contains(encoding)
                ? new CommandException("Bad data format: streams and the types of modules are not supported")
                : RdbPayload.damaged();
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
        parts.add(part);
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
