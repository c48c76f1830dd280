package io.balsa.kv.client;

import static io.balsa.kv.client.RedisConnection.words;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

import io.balsa.kv.client.RedisCopy.Fate;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Limits;

/**
 * Copies a key that is too large for RESTORE. The pieces go to a scratch key that is renamed at the end, so readers
 * see all of the value or nothing. The scratch key expires, in case the copy is interrupted.
 */
final class PieceCopy {
    static final long NO_EXPIRY = -1;
    private static final int ELEMENTS_AT_ONCE = 128;
    private static final Duration SCRATCH_LIFE = Duration.ofMinutes(10);
    private static final Fate CHANGED = new Fate.Refused("it expired or changed during the copy; stop its writers");

    /** Names the commands for a type, and how many words one element has. */
    private record Kind(String read, String add, String size, int width) {
    }

    private static final Map<String, Kind> KINDS = Map.of(
        "string", new Kind("GET", "SET", "STRLEN", 1),
        "list", new Kind("LRANGE", "RPUSH", "LLEN", 1),
        "set", new Kind("SSCAN", "SADD", "SCARD", 1),
        "hash", new Kind("HSCAN", "HSET", "HLEN", 2),
        "zset", new Kind("ZSCAN", "ZADD", "ZCARD", 2));

    private final RedisConnection source;
    private final Function<List<List<byte[]>>, List<KvReply>> transaction;
    private final String scratch;
    private final List<byte[]> piece = new ArrayList<>();
    private int pieceBytes;

    PieceCopy(RedisConnection source, Function<List<List<byte[]>>, List<KvReply>> transaction, String scratch) {
        this.source = source;
        this.transaction = transaction;
        this.scratch = scratch;
    }

    Fate copy(byte[] key, boolean replace) throws IOException {
        if (!replace && execute("EXISTS", key).equals(KvReply.Int.ONE)) {
            return new Fate.Kept();
        }
        final String type = source.ask(KvReply.Text.class, "TYPE", key).text();
        final Kind kind = KINDS.get(type);
        if (kind == null) {
            return type.equals("none") ? CHANGED : new Fate.Refused("the type " + type + " is not supported");
        }
        try {
            return fill(key, kind) ? rename(key, kind, replace)
                : new Fate.Refused("it holds a string or an element of more than " + Limits.VALUE_BYTES + " bytes");
        } finally {
            execute("DEL", scratch); // also after -OOM, or the pieces would keep the store full
        }
    }

    /** Fills the scratch key, and tells whether every element fitted. */
    private boolean fill(byte[] key, Kind kind) throws IOException {
        piece.clear();
        pieceBytes = 0;
        RedisConnection.Step step = null;
        do {
            step = read(key, kind, step == null ? "0" : step.cursor());
            for (int i = 0; i + kind.width <= step.found().size(); i += kind.width) {
                final List<byte[]> element = step.found().subList(i, i + kind.width);
                final int bytes = element.stream().mapToInt(word -> word.length).sum();
                if (bytes > Limits.KEY_BYTES + Limits.VALUE_BYTES
                    || element.stream().anyMatch(word -> word.length > Limits.VALUE_BYTES)) {
                    return false;
                }
                piece.addAll(kind.add.equals("ZADD") ? element.reversed() : element);
                pieceBytes += bytes;
                if (pieceBytes >= RedisCopy.BATCH_BYTES || piece.size() >= Limits.RANGE_KEYS) {
                    write(kind);
                }
            }
        } while (!step.isLast());
        write(kind);
        return true;
    }

    private RedisConnection.Step read(byte[] key, Kind kind, String cursor) throws IOException {
        return switch (kind.read) {
            case "GET" -> new RedisConnection.Step("0",
                Stream.ofNullable(source.ask(KvReply.Bulk.class, kind.read, key).value()).toList());
            case "LRANGE" -> {
                final long next = Long.parseLong(cursor) + ELEMENTS_AT_ONCE;
                final List<byte[]> items =
                    RedisConnection.strings(source.ask(KvReply.Many.class, kind.read, key, cursor, next - 1));
                yield new RedisConnection.Step(items.isEmpty() ? "0" : Long.toString(next), items);
            }
            default -> source.scan(kind.read, key, cursor, "COUNT", ELEMENTS_AT_ONCE);
        };
    }

    private void write(Kind kind) {
        if (!piece.isEmpty()) {
            piece.addAll(0, words(kind.add, scratch));
            execute(List.of(piece, words("PEXPIRE", scratch, SCRATCH_LIFE.toMillis())));
            piece.clear();
            pieceBytes = 0;
        }
    }

    private Fate rename(byte[] key, Kind kind, boolean replace) throws IOException {
        final boolean whole = execute(kind.size, scratch).equals(source.ask(KvReply.Int.class, kind.size, key));
        final long ttl = source.ask(KvReply.Int.class, "PTTL", key).value();
        if (!whole || (ttl <= 0 && ttl != NO_EXPIRY)) {
            return CHANGED;
        }
        final List<byte[]> expiry = ttl == NO_EXPIRY ? words("PERSIST", scratch) : words("PEXPIRE", scratch, ttl);
        final List<KvReply> replies =
            execute(List.of(expiry, words(replace ? "RENAME" : "RENAMENX", scratch, key), words("DEL", scratch)));
        return replies.get(1).equals(KvReply.Int.ZERO) ? new Fate.Kept() : new Fate.Copied();
    }

    private KvReply execute(String name, Object key) {
        return execute(List.of(words(name, key))).getFirst();
    }

    private List<KvReply> execute(List<List<byte[]>> commands) {
        final List<KvReply> replies = transaction.apply(commands);
        for (final KvReply reply : replies) {
            if (reply instanceof KvReply.Failure failure) {
                throw new CallException(CallException.Fate.REFUSED, scratch + ": " + failure.message());
            }
        }
        return replies;
    }
}
