package io.balsa.kv.script.lua;

import org.jspecify.annotations.NullMarked;

/** Lists the Lua values that have no content. */
@NullMarked
public enum Constant {
    NIL,
    /** {@code cjson.null}, the only userdata. */
    JSON_NULL
}
