package io.balsa.kv.redis;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Makes keys for which Redis chooses each of its encodings, for values and for the entries within them. */
public final class SampleKeys {
    private static final List<String> ENTRIES = List.of("", "0", "12", "13", "127", "128", "-1", "-129", "4095",
        "-4096", "4096", "-32769", "8388608", "-2147483649", "9223372036854775807", "007", "\u00ff\r\n");

    private SampleKeys() {
    }

    /** Returns one command for each key, which is its first argument. */
    public static List<List<String>> commands() {
        final String wide = "wide".repeat(30);
        return List.of(List.of("SET", "text", "hello"), List.of("SET", "empty", ""), List.of("SET", "int8", "-5"),
            List.of("SET", "int16", "300"), List.of("SET", "int32", "-70000"), List.of("SET", "lzf", wide.repeat(9)),
            List.of("SADD", "intset16", "1", "-2"), List.of("SADD", "intset32", "1", "-70000"),
            List.of("SADD", "intset64", "1", "-5000000000"), command("SADD", "packed-set", ENTRIES.stream()),
            List.of("SADD", "set", "1", wide), List.of("HSET", "hash", "1", wide, "b", "2"),
            command("HSET", "packed-hash", ENTRIES.stream().flatMap(entry -> Stream.of(entry, entry))),
            List.of("ZADD", "packed-zset", "0.1", "a", "-inf", "b", "3", "7", "1e300", "c"),
            List.of("ZADD", "zset", "0.1", wide, "inf", "b"), command("RPUSH", "list", ENTRIES.stream()),
            command("RPUSH", "wide-list", Stream.of(63, 64, 125, 126, 300, 4095, 4096, 16_378, 17_000, 1)
                .map("x"::repeat)));
    }

    /** Returns commands that make streams of several blocks, with odd entries, with deleted ones, and without any. */
    public static List<List<String>> streams() {
        final List<List<String>> commands = new ArrayList<>();
        for (int i = 1; i <= 250; i++) {
            commands.add(List.of("XADD", "events", i / 3 + "-" + (1 + i % 3), i % 7 == 0 ? "other" : "n",
                ENTRIES.get(i % ENTRIES.size())));
        }
        for (final int length : List.of(63, 64, 122, 123, 4096, 16_377, 16_378, 16_379)) {
            final String key = length == 16_378 ? "disputed" : "wide";
            commands.add(List.of("XADD", key, "900-*", "a", "x".repeat(length), "a", ""));
        }
        commands.addAll(List.of(List.of("XADD", "events", "900-7", "a", "b"), List.of("XDEL", "events", "900-7", "2-1"),
            List.of("XADD", "emptied", "MAXLEN", "0", "900-4294967295", "a", "b"),
            List.of("XADD", "far", "1-18446744073709551615", "a", "b"),
            List.of("XADD", "far", "18446744073709551615-3", "a", "b")));
        return commands;
    }

    public static List<String> command(String name, String key, Stream<String> arguments) {
        return Stream.concat(Stream.of(name, key), arguments).toList();
    }
}
