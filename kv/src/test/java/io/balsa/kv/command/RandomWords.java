package io.balsa.kv.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

import io.balsa.kv.data.Value;
import io.balsa.kv.data.ValueType;

/** Draws commands of every name on a few keys. A character of a word stands for one byte. */
public final class RandomWords {
    /**
     * One form a line. A bar separates alternatives, a colon joins words, a question mark leaves a term out now and
     * then, a plus repeats it, and a word in lower case is drawn from {@link #word}.
     */
    private static final String FORMS = """
        GET|STRLEN|GETDEL|INCR|DECR string
        SET string value NX|XX? GET? EX:seconds|PX:millis|EXAT:date|PXAT:instant|KEEPTTL?
        SET|SETNX|GETSET|APPEND|CASABSENT string value
        CAS string value value
        SETEX:string:seconds|PSETEX:string:millis value
        GETEX string EX:seconds|PX:millis|EXAT:date|PXAT:instant|PERSIST?
        MSET|MSETNX string:value+
        GETRANGE|SUBSTR string index index
        SETRANGE string count value
        INCRBY|DECRBY string index
        INCRBYFLOAT string score
        MGET|EXISTS|TOUCH key+
        DEL:key|UNLINK:key:key|RENAME:set:set|RENAMENX:list:list|COPY:zset:zset:REPLACE|COPY:hash:key:DB:0
        TYPE|TTL|PTTL|EXPIRETIME|PEXPIRETIME|PERSIST|DUMP|BALSA.REVISION key
        EXPIRE:key:seconds|PEXPIRE:key:millis NX|XX?
        EXPIREAT:key:date|PEXPIREAT:key:instant NX|XX? GT|LT?
        RESTORE|RESTORE-ASKING list 0|millis|instant:ABSTTL payload REPLACE? IDLETIME:count|FREQ:count?
        DBSIZE|TIME|RANDOMKEY|KEYS:pattern|PUBLISH:name:value
        SCAN 0 COUNT 1000 MATCH:pattern? TYPE:SET|TYPE:ZSET?
        HSET|HMSET hash name:value+
        HSETNX:hash:name:value|HINCRBY:hash:name:index|HINCRBYFLOAT:hash:name:score
        HGET|HEXISTS|HSTRLEN hash name
        HMGET|HDEL hash name+
        HLEN|HKEYS|HVALS|HGETALL hash
        HRANDFIELD hash index|index:WITHVALUES?
        HSCAN:hash|SSCAN:set|ZSCAN:zset 0 COUNT 1000 MATCH:pattern?
        SADD set name+ name+
        SADD|SREM|SMISMEMBER set name+
        SCARD:set|SMEMBERS:set|SISMEMBER:set:name|SMOVE:set:set:name
        SPOP|SRANDMEMBER set index?
        SUNION|SINTER|SDIFF|SUNIONSTORE:set|SINTERSTORE:set|SDIFFSTORE:set set+
        SINTERCARD:2:set:set|ZINTERCARD:2:zset:set LIMIT:count?
        ZADD zset score:name+ score:name+
        ZADD zset NX|XX? GT|LT? CH? INCR? score:name+
        ZINCRBY:zset:score:name|ZCARD:zset|ZRANK:zset:name|ZREVRANK:zset:name|ZSCORE:zset:name
        ZREM|ZMSCORE zset name+
        ZRANDMEMBER zset index|index:WITHSCORES?
        ZPOPMIN|ZPOPMAX zset count?
        BZPOPMIN:zset:zset|BZPOPMAX:zset|BLPOP:list:list|BRPOP:list 0.01
        ZMPOP|BZMPOP:0.01 2 zset zset MIN|MAX COUNT:count?
        ZRANGE|ZRANGESTORE:zset zset index:index|bound:bound:BYSCORE REV? LIMIT:count:index? WITHSCORES?
        ZRANGE|ZREVRANGE zset index index WITHSCORES?
        ZRANGEBYSCORE|ZREVRANGEBYSCORE zset bound bound WITHSCORES? LIMIT:count:index?
        ZCOUNT:zset:bound:bound|ZREMRANGEBYSCORE:zset:bound:bound|ZREMRANGEBYRANK:zset:index:index
        ZUNION|ZINTER|ZUNIONSTORE:zset|ZINTERSTORE:zset 2 zset zset|set WEIGHTS:score:score? aggregate? WITHSCORES?
        ZDIFF|ZDIFFSTORE:zset 1:zset|2:zset:zset|3:set:zset:set WITHSCORES?
        ZADD LEX 0:name+
        ZRANGEBYLEX|ZREVRANGEBYLEX LEX edge edge LIMIT:count:index?
        ZLEXCOUNT:LEX:edge:edge|ZREMRANGEBYLEX:LEX:edge:edge|ZRANGE:LEX:edge:edge:BYLEX:REV
        LPUSH|RPUSH list name+ name+
        LPUSH|RPUSH|LPUSHX|RPUSHX list name+
        LPOP|RPOP list count?
        LLEN:list|LINDEX:list:index|LRANGE:list:index:index|LRANGE:list:0:-1|LTRIM:list:count:index
        LSET|LREM list index name
        LINSERT list BEFORE|AFTER name name
        LPOS list name RANK:index? COUNT:count? MAXLEN:count?
        LMPOP|BLMPOP:0.01 2 list list end COUNT:count?
        RPOPLPUSH:list:list|BRPOPLPUSH:list:list:0.01|LMOVE:list:list:end:end|BLMOVE:list:list:end:end:0.01
        XADD stream newId name:value+
        XADD stream NOMKSTREAM? MAXLEN:count|MAXLEN:=:7|MINID:id|MINID:=:id? newId name:value+
        XADD TIMED MAXLEN:~:count|MINID:~:id:LIMIT:count? * name:value
        XLEN:stream|XDEL:stream:id|XDEL:stream:id:id:id|XTRIM:stream:MAXLEN:index|XTRIM:stream:MINID:id
        XRANGE|XREVRANGE stream -|idBound|plus idBound|plus|- COUNT:index?
        XREAD COUNT:index? BLOCK:10? STREAMS stream:after|stream:stream:after:after
        COPY:stream:stream:REPLACE|RENAME:stream:stream|XTRIM:stream:MAXLEN:~:1000:LIMIT:count
        """.replace("aggregate", "AGGREGATE:SUM|AGGREGATE:MIN|AGGREGATE:MAX");
    private static final List<String> LINES = FORMS.lines().toList();
    private static final String[] ODD_WORDS = {"", "x", "0", "-1", "+1", "01", "1.5", " 1", "1 ", "1d", "nan", "inf",
        "-inf", "0x1p3", "1e400", "1e-400", "1e999999999", "(", "9223372036854775807", "-9223372036854775808",
        "9223372036854775808", "4294967296000", "nx", "XX", "LIMIT", "COUNT", "withscores", "REV"};

    private final RandomGenerator random;
    private final UnaryOperator<String> replace;
    /** Rises, since a stream takes only ids above its last. */
    private int streamTime;

    public RandomWords(RandomGenerator random) {
        this(random, UnaryOperator.identity());
    }

    /** Lets {@code replace} turn each kind of word into another kind, or into a word. */
    RandomWords(RandomGenerator random, UnaryOperator<String> replace) {
        this.random = random;
        this.replace = replace;
    }

    public static List<byte[]> bytes(List<String> words) {
        return words.stream().map(word -> word.getBytes(ISO_8859_1)).toList();
    }

    /** Draws a command of the right arity. Its expiries are past, or days ahead. */
    public List<String> next() {
        final String form = random.nextInt(500) == 0 ? "FLUSHALL|FLUSHDB SYNC|ASYNC?"
            : LINES.get(random.nextInt(LINES.size()));
        final List<String> words = new ArrayList<>();
        for (final String term : form.split(" ", -1)) {
            final int times = term.endsWith("?") ? random.nextInt(3) / 2
                : term.endsWith("+") ? 1 + random.nextInt(3) : 1;
            for (int i = 0; i < times; i++) {
                for (final String kind : any(term.replace("?", "").replace("+", "").split("\\|")).split(":", -1)) {
                    words.add(word(replace.apply(kind)));
                }
            }
        }
        return words;
    }

    /** Draws a command, and replaces, adds or drops one argument. The set whose scores are all equal is spared. */
    public List<String> nextDamaged() {
        final List<String> words = next();
        if (words.contains("LEX")) {
            return words;
        }
        final int place = 1 + random.nextInt(words.size());
        if (place == words.size()) {
            words.add(any(ODD_WORDS));
        } else if (random.nextInt(5) == 0) {
            words.remove(place);
        } else {
            words.set(place, any(ODD_WORDS));
        }
        return words;
    }

    /** Draws a word of a kind; any other word stands for itself. */
    public String word(String kind) {
        return switch (kind) {
            case "key" -> any("string", "hash", "set", "zset", "list", "stream") + random.nextInt(3);
            case "string", "hash", "set", "zset", "list", "stream" ->
                random.nextInt(40) == 0 ? word("key") : kind + random.nextInt(3);
            case "name" -> any("a", "b", "c", "ab", "ba", "", "7", "-300", "\u00ff\r\n", "long".repeat(20));
            case "value" -> word(any("name", "index", "score"));
            case "count" -> Integer.toString(random.nextInt(4));
            case "index" -> Integer.toString(random.nextInt(13) - 6);
            case "score" -> any(word("index"), word("index"), random.nextInt(2000) + "." + random.nextInt(100),
                word("index") + ".1e" + (random.nextInt(50) - 25), any("inf", "-inf", ".5", "0.1", "3.0e3"));
            case "bound" -> any("", "(") + any(word("score"), word("index"), "-inf", "+inf");
            case "edge" -> any("-", "+", "[" + word("name"), "(" + word("name"), any("[b", "(b", "b"));
            case "pattern" -> any("*", "", "?", "s", "[a-h]", "[^s]") + any("*", "*t", "\\a", "") + any("*", "?", "[1");
            case "id" -> Math.max(0, streamTime - random.nextInt(8)) + any("", "-0", "-0", "-1");
            case "newId" -> {
                streamTime += random.nextInt(2);
                yield streamTime + any("", "-*", "-*", "-1");
            }
            case "idBound" -> any("", "(") + word("id");
            case "after" -> any(word("id"), word("id"), "0", "$");
            case "plus" -> "+";
            case "end" -> any("LEFT", "right");
            case "seconds" -> any("1000000000", "1100000000", "1200000000", "-5");
            case "date" -> any("14000000000", "15000000000", "16000000000", "1");
            case "millis" -> word("seconds") + "000";
            case "instant" -> word("date") + any("000", "499", "500");
            case "payload" -> new String(
                RdbPayload.write(Value.of(ValueType.LIST, bytes(List.of(word("name"), word("name")))),
                    Work.unbounded()),
                ISO_8859_1);
            default -> kind;
        };
    }

    private String any(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
