package io.balsa.kv.script.lua;

import org.jspecify.annotations.NullMarked;

/** Carries a Lua error, which {@code pcall} catches. */
@NullMarked
public final class LuaException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Object value;
    private final boolean needsPosition;

    /** Takes a message; the innermost Lua function puts its position in front. */
    public LuaException(String message) {
        this(message, true);
    }

    private LuaException(Object value, boolean needsPosition) {
        super(value instanceof String message ? message : LuaValues.type(value), null, false, false);
        this.value = value;
        this.needsPosition = needsPosition;
    }

    /** Returns an error whose value stays as it is. */
    public static LuaException of(Object value) {
        return new LuaException(value, false);
    }

    /** Returns this error with a position, if it needs one. */
    public LuaException at(int line) {
        return needsPosition ? of("user_script:" + line + ": " + value) : this;
    }

    public Object value() {
        return value;
    }
}
