package io.balsa.kv.command;

/** Says how the work of a command grows with the state. Removing elements is not counted: adding them was paid for. */
public enum Effort {
    /** It looks up what its arguments name. */
    LOOKS_UP,
    /** It builds a reply that may be as long as a value. */
    LISTS,
    /** It goes through a bounded part of a value. */
    STEPS,
    /** It may go through whole values or all keys, however short its reply. */
    SEARCHES;

    public static Effort of(CommandSpec spec) {
        return switch (spec.name()) {
            case "GETRANGE", "SUBSTR", "HGETALL", "HKEYS", "HVALS", "HRANDFIELD", "SMEMBERS", "SRANDMEMBER", "LRANGE",
                "ZRANGE", "ZREVRANGE", "ZRANGEBYSCORE", "ZREVRANGEBYSCORE", "ZRANGEBYLEX", "ZREVRANGEBYLEX",
                "ZRANDMEMBER", "DUMP" -> LISTS;
            case "HSCAN", "SSCAN", "ZSCAN" -> STEPS;
            case "KEYS", "SCAN", "RANDOMKEY", "LPOS", "LREM", "LINSERT", "SUNION", "SINTER",
                "SDIFF", "SINTERCARD", "ZUNION", "ZINTER", "ZDIFF", "ZINTERCARD", "SUNIONSTORE", "SINTERSTORE",
                "SDIFFSTORE", "ZUNIONSTORE", "ZINTERSTORE", "ZDIFFSTORE", "ZRANGESTORE" -> SEARCHES;
            default -> LOOKS_UP;
        };
    }
}
