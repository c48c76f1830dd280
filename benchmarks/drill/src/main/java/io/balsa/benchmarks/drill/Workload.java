package io.balsa.benchmarks.drill;

import java.util.List;
import java.util.Locale;

import io.balsa.raft.testkit.linearizability.KeyValue;

/** Expresses the checker's reads and writes as commands of the store. A key begins with the name of its workload. */
enum Workload {
    /** Pushes to a list, and reads all of it. */
    LIST,
    /** Appends to two strings in one transaction, and reads both in another. */
    TRANSACTION,
    /** Reads, extends and sets two strings in one script. */
    SCRIPT,
    /** Sets and gets a string. */
    REGISTER;

    private static final String EXTEND = "for _, key in ipairs(KEYS) do "
        + "redis.call('SET', key, (redis.call('GET', key) or '') .. ARGV[1]) end return 1";

    static Workload of(String key) {
        return valueOf(key.substring(0, key.indexOf('-')).toUpperCase(Locale.ROOT));
    }

    static String twin(String key) {
        return key + ":twin";
    }

    String stem(int number) {
        return name().toLowerCase(Locale.ROOT) + "-" + number;
    }

    KeyValue.Request write(String key, String value) {
        return this == REGISTER ? KeyValue.put(key, value) : KeyValue.append(key, value);
    }

    /** Returns the commands of a request. The reply to the last one is its answer. */
    static List<List<String>> commands(KeyValue.Request request) {
        final String key = request.key();
        return switch (request) {
            case KeyValue.Put put -> List.of(List.of("SET", key, put.value()));
            case KeyValue.Append append -> switch (of(key)) {
                case LIST -> List.of(List.of("RPUSH", key, append.value()));
                case TRANSACTION -> transaction(List.of("APPEND", key, append.value()),
                    List.of("APPEND", twin(key), append.value()));
                case SCRIPT -> List.of(List.of("EVAL", EXTEND, "2", key, twin(key), append.value()));
                case REGISTER -> throw new IllegalArgumentException("a register is only set");
            };
            case KeyValue.Get get -> switch (of(key)) {
                case LIST -> List.of(List.of("LRANGE", key, "0", "-1"));
                case TRANSACTION -> transaction(List.of("GET", key), List.of("GET", twin(key)));
                case SCRIPT -> List.of(List.of("MGET", key, twin(key)));
                case REGISTER -> List.of(List.of("GET", key));
            };
        };
    }

    static List<List<String>> transaction(List<String> first, List<String> second) {
        return List.of(List.of("MULTI"), first, second, List.of("EXEC"));
    }

    /** Returns the value that a read saw. Twins that differ give a value which no write explains. */
    String value(List<String> reply) {
        return switch (this) {
            case LIST, REGISTER -> String.join("", reply);
            case TRANSACTION, SCRIPT -> reply.getFirst().equals(reply.getLast()) ? reply.getFirst() : "torn " + reply;
        };
    }
}
