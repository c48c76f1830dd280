package io.balsa.kv.resp;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Limits;
import io.netty.handler.codec.redis.ArrayHeaderRedisMessage;
import io.netty.handler.codec.redis.BulkStringHeaderRedisMessage;
import io.netty.handler.codec.redis.BulkStringRedisContent;
import io.netty.handler.codec.redis.ErrorRedisMessage;
import io.netty.handler.codec.redis.FullBulkStringRedisMessage;
import io.netty.handler.codec.redis.IntegerRedisMessage;
import io.netty.handler.codec.redis.RedisMessage;
import io.netty.handler.codec.redis.SimpleStringRedisMessage;
import io.netty.util.ReferenceCountUtil;

/** Reads a node's replies, in order, as the other side of {@link RespWriter}. */
final class ReplyReader {
    private static final int READ_BYTES = 16 << 10;
    private static final int MAX_VALUES = 1 << 20;
    private static final int VALUE_BYTES = 24;

    private final RespDecoder decoder = new RespDecoder();
    private final BulkAssembly bulk = new BulkAssembly();
    private final byte[] read = new byte[READ_BYTES];
    private final InputStream in;
    private List<byte[]> values;
    private int valuesMissing;
    private long bytesRead;
    private LongPredicate memory = bytes -> true;
    /** Of the reply that is being read. */
    private long replyBytes;
    private boolean hasAskedForMuch;

    ReplyReader(InputStream in) {
        this.in = in;
    }

    /**
     * Waits for the next reply.
     *
     * @throws java.net.SocketTimeoutException when the socket's time-out passed; what has come of the reply is kept
     * @throws IOException                     when the connection ended; it is of no use any more
     */
    KvReply next() throws IOException {
        while (true) {
            for (RedisMessage part = decoder.next(); part != null; part = decoder.next()) {
                final KvReply reply;
                try {
                    reply = take(part);
                } finally {
                    ReferenceCountUtil.release(part);
                }
                if (reply != null) {
                    if (values != null) {
                        throw new ProtocolException("an array that holds something else than strings");
                    }
                    replyBytes = 0;
                    hasAskedForMuch = false;
                    return reply;
                }
            }
            final int length = in.read(read);
            if (length < 0) {
                throw new EOFException("the node closed the connection");
            }
            bytesRead += length;
            decoder.feed(read, length);
        }
    }

    void takeMemoryFrom(LongPredicate source) {
        memory = source;
    }

    long bytesRead() {
        return bytesRead;
    }

    void close() {
        decoder.close();
    }

    private KvReply take(RedisMessage part) throws IOException {
        return switch (part) {
            case SimpleStringRedisMessage text -> text.content().equals("OK")
                ? KvReply.Ok.OK : new KvReply.Text(text.content());
            case IntegerRedisMessage number -> new KvReply.Int(number.value());
            case ErrorRedisMessage error -> failure(error.content());
            case ArrayHeaderRedisMessage header -> start(header);
            case BulkStringHeaderRedisMessage header -> {
                if (header.bulkStringLength() > Limits.REPLY_BYTES) {
                    throw new ProtocolException("a reply of " + header.bulkStringLength() + " bytes");
                }
                announce(header.bulkStringLength());
                bulk.keep(header.bulkStringLength());
                yield null;
            }
            case FullBulkStringRedisMessage whole -> value(whole.isNull() ? null : new byte[0]);
            case BulkStringRedisContent piece -> {
                final byte[] whole = bulk.add(piece);
                yield whole == null ? null : value(whole);
            }
            default -> throw new ProtocolException("a reply that is not RESP2");
        };
    }

    /**
     * Takes the values that are missing of an array to be as long as the mean of those so far. Only the first large
     * estimate can wait for memory, so after it only the bytes that have come count.
     */
    private void announce(int length) throws IOException {
        replyBytes += length + VALUE_BYTES;
        final long all = values == null || hasAskedForMuch ? replyBytes
            : Math.min(Limits.REPLY_BYTES, replyBytes / (values.size() + 1) * (values.size() + valuesMissing));
        hasAskedForMuch |= all > ReadBudget.SMALL_BYTES;
        if (!memory.test(Math.max(all, replyBytes))) {
            throw new IOException("no memory for a reply of " + all + " bytes");
        }
    }

    private KvReply start(ArrayHeaderRedisMessage header) throws ProtocolException {
        if (values != null || header.length() > MAX_VALUES) {
            throw new ProtocolException("an array inside an array, or of " + header.length() + " values");
        }
        if (header.length() <= 0) {
            return new KvReply.Values(List.of());
        }
        valuesMissing = (int) header.length();
        values = new ArrayList<>();
        return null;
    }

    private KvReply value(byte[] value) {
        if (values == null) {
            return value == null ? KvReply.Bulk.ABSENT : new KvReply.Bulk(value);
        }
        values.add(value);
        if (--valuesMissing > 0) {
            return null;
        }
        final KvReply reply = new KvReply.Values(values);
        values = null;
        return reply;
    }

    private static KvReply.Failure failure(String line) {
        final int space = line.indexOf(' ');
        final String word = space < 0 ? line : line.substring(0, space);
        for (final KvReply.Code code : KvReply.Code.values()) {
            if (code.name().equals(word)) {
                return KvReply.Failure.read(code, space < 0 ? "" : line.substring(space + 1));
            }
        }
        return KvReply.Failure.error(line);
    }
}
