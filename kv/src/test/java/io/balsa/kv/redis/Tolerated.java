package io.balsa.kv.redis;

import java.util.Collections;
import java.util.List;
import java.util.Map;

/** Lists every way in which a reply may differ from that of Redis 7.0. All else is compared byte for byte. */
final class Tolerated {
    private static final long CLOCK_SECONDS = 60;
    private static final Map<String, String> OTHER_ERRORS = Map.of(
        // The longest string is 1 MiB, and the error says that.
        "string exceeds maximum", "the limit is",
        // A huge timeout overflows in Redis 7.0.
        "timeout is negative", "timeout is out of range");

    private Tolerated() {
    }

    /** Tells whether a command stays out of the comparison. */
    static boolean isLeftOut(List<String> words) {
        return switch (words.getFirst()) {
            // Redis lacks them.
            case "CAS", "CASABSENT", "BALSA.REVISION" -> true;
            // A cursor means something only to the server that gave it out.
            case "SCAN" -> !words.get(1).equals("0");
            case "HSCAN", "SSCAN", "ZSCAN" -> !words.get(2).equals("0");
            // A third argument came with Redis 7.2.
            case "ZRANK", "ZREVRANK" -> words.size() > 3;
            // The clocks differ, and with ~ Redis trims only whole blocks.
            case "XADD", "XTRIM" -> words.contains("*") || (words.contains("~") && !words.contains("1000"));
            default -> false;
        };
    }

    /** Tells whether Redis may store a key that has expired already. Its DBSIZE counts that until it is looked up. */
    static boolean mayStoreExpired(List<String> words) {
        return words.getFirst().equals("SET") && (words.contains("EXAT") || words.contains("PXAT"));
    }

    /**
     * Tells whether one server may cancel a transaction though the watched key is as it was: Redis after a write
     * without effect, Balsa after a flush while the key was absent.
     */
    static boolean disturbsWatch(List<String> words) {
        return words.getFirst().matches("LTRIM|FLUSH.*") || mayStoreExpired(words);
    }

    static boolean agree(List<String> words, Reply redis, Reply balsa) {
        final String name = words.getFirst();
        if (redis.equals(balsa)) {
            return true;
        }
        // Redis 7.0 overflows when it negates the least rank; Balsa must refuse it, as later versions do.
        if (name.equals("LPOS") && Collections.indexOfSubList(words, List.of("RANK", "" + Long.MIN_VALUE)) >= 0) {
            return balsa.kind() == '-' && balsa.text().contains("must between " + -Long.MAX_VALUE + " and");
        }
        if (redis.kind() != balsa.kind()) {
            return false;
        }
        if (redis.kind() == '-') {
            return OTHER_ERRORS.entrySet().stream()
                .anyMatch(pair -> redis.text().contains(pair.getKey()) && balsa.text().contains(pair.getValue()));
        }
        return switch (name) {
            // The two servers run a command at different moments.
            case "TTL", "EXPIRETIME" -> near(redis, balsa, CLOCK_SECONDS);
            case "PTTL", "PEXPIRETIME" -> near(redis, balsa, 1000 * CLOCK_SECONDS);
            case "TIME" -> near(redis.items().getFirst(), balsa.items().getFirst(), CLOCK_SECONDS);
            default -> canonical(name, redis).equals(canonical(name, balsa));
        };
    }

    private static Reply canonical(String name, Reply reply) {
        // Redis before 7.2 spells a score with 17 digits, and keeps the sign of zero.
        final Reply spelled = name.matches("B?Z.*") ? reply.withTexts(Tolerated::asDouble) : reply;
        return switch (name) {
            // Redis promises no order.
            case "KEYS", "HKEYS", "HVALS", "SMEMBERS", "SUNION", "SINTER", "SDIFF" -> spelled.sorted(1);
            case "HGETALL" -> spelled.sorted(2);
            case "SCAN", "SSCAN", "HSCAN", "ZSCAN" -> new Reply(reply.kind(), reply.text(),
                List.of(reply.items().get(0), spelled.items().get(1).sorted(name.startsWith("S") ? 1 : 2)));
            // Chance decides, or the choice of an encoding: the shape alone is compared.
            case "RANDOMKEY", "SPOP", "SRANDMEMBER", "HRANDFIELD", "ZRANDMEMBER", "DUMP" -> reply.withTexts(text -> "");
            default -> spelled;
        };
    }

    private static String asDouble(String text) {
        return text.matches("-?\\d+(\\.\\d+)?(e[+-]\\d+)?") ? Double.toString(Double.parseDouble(text) + 0.0) : text;
    }

    private static boolean near(Reply redis, Reply balsa, long distance) {
        final long theirs = Long.parseLong(redis.text());
        final long ours = Long.parseLong(balsa.text());
        return theirs > 0 && ours > 0 && Math.abs(theirs - ours) <= distance;
    }
}
