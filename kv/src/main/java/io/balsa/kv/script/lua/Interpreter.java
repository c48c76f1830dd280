package io.balsa.kv.script.lua;

import static io.balsa.kv.script.lua.Constant.NIL;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Holds the state of one run, and performs the operations that look at metatables. One thread uses it. */
@NullMarked
public final class Interpreter {
    /** The most values that a call takes or returns. */
    public static final int MAX_VALUES = 1 << 16;
    private static final int MAX_CHAIN_LENGTH = 100;
    /** Longer lists count as memory; the depth bounds how many short ones exist. */
    private static final int SHORT_LIST = 32;
    private static final int VALUE_BYTES = 32;

    private final Budget budget;
    private final LuaTable globals;
    private final LuaTable stringMetatable;
    private final Map<Object, Integer> identities = new HashMap<>();
    private long random;
    /** The line being executed; after an error, the line that raised it. */
    int line;
    int callerLine;

    public Interpreter(LuaTable globals, Budget budget, long seed) {
        this.globals = globals;
        this.budget = budget;
        stringMetatable = LuaTable.of("__index", globals.field("string"), budget).freeze();
        random = seed;
    }

    public Budget budget() {
        return budget;
    }

    public int line() {
        return line;
    }

    /** Returns the line that called the running function, or 0. */
    public int callerLine() {
        return callerLine;
    }

    /** Seeds the generator as {@code srand48} does, so a seed gives the same numbers as in Redis. */
    public void seed(int seed) {
        random = (long) seed << 16 | 0x330E;
    }

    /** Returns a number from 0 to below 1. */
    public double nextRandom() {
        random = (random * 0x5DEECE66DL + 11) & ((1L << 48) - 1);
        return (double) ((random >>> 17) % Integer.MAX_VALUE) / Integer.MAX_VALUE;
    }

    /** Returns an array for a list of values, which the caller fills. */
    public Object[] newList(long length) {
        if (length > MAX_VALUES) {
            throw new LuaException("too many results to unpack");
        }
        countList((int) length);
        return new Object[(int) length];
    }

    /** Returns a list of one value and the values after it. */
    public Object[] prepend(Object first, Object[] rest) {
        final Object[] all = newList(rest.length + 1L);
        all[0] = first;
        System.arraycopy(rest, 0, all, 1, rest.length);
        return all;
    }

    /** Returns a list without its first values. */
    public Object[] skip(Object[] values, int count) {
        if (count >= values.length) {
            return LuaValues.none();
        }
        countList(values.length - count);
        return Arrays.copyOfRange(values, count, values.length);
    }

    private void countList(int length) {
        budget.step(length / 4);
        if (length > SHORT_LIST) {
            budget.allocate((long) VALUE_BYTES * length);
        }
    }

    public Object[] call(Object function, Object... arguments) {
        return callFrom(null, function, arguments);
    }

    /** Calls a function and returns its first result. */
    public Object apply(Object function, Object... arguments) {
        return LuaValues.at(call(function, arguments), 0);
    }

    Object[] callFrom(@Nullable Expression source, Object callee, Object[] arguments) {
        budget.enter();
        final Object[] results;
        if (callee instanceof LuaFunction function) {
            results = function.invoke(this, arguments);
        } else if (metamethod(callee, "__call") instanceof LuaFunction handler) {
            results = handler.invoke(this, prepend(callee, arguments));
        } else {
            throw wrongType("call", callee, source);
        }
        budget.leave();
        return results;
    }

    Object global(String name) {
        return index(globals, name);
    }

    void setGlobal(String name, Object value) {
        globals.set(name, value, budget);
    }

    public Object index(Object target, Object key) {
        return index(target, key, null);
    }

    Object index(Object first, Object key, @Nullable Expression source) {
        Object target = first;
        for (int i = 0; i < MAX_CHAIN_LENGTH; i++) {
            final Object value = target instanceof LuaTable table ? table.get(key, budget) : NIL;
            if (value != NIL) {
                return value;
            }
            if (target == globals) {
                throw new LuaException("Script attempted to access nonexistent global variable '" + show(key) + "'");
            }
            final Object handler = indexHandler(target, "__index", source);
            if (handler == NIL) {
                return NIL;
            }
            if (handler instanceof LuaFunction) {
                return apply(handler, target, key);
            }
            target = handler;
        }
        throw new LuaException("loop in gettable");
    }

    void store(Object first, Object key, Object value, Expression source) {
        Object target = first;
        for (int i = 0; i < MAX_CHAIN_LENGTH; i++) {
            final Object handler = indexHandler(target, "__newindex", source);
            if (target instanceof LuaTable table && (handler == NIL || table.get(key, budget) != NIL)) {
                table.set(key, value, budget);
                return;
            }
            if (handler instanceof LuaFunction) {
                call(handler, target, key, value);
                return;
            }
            target = handler;
        }
        throw new LuaException("loop in settable");
    }

    private Object indexHandler(Object target, String event, @Nullable Expression source) {
        budget.step(1);
        final Object handler = metamethod(target, event);
        if (handler == NIL && !(target instanceof LuaTable)) {
            throw wrongType("index", target, source);
        }
        return handler;
    }

    boolean equal(Object left, Object right) {
        if (LuaValues.same(left, right, budget)) {
            return true;
        }
        final Object handler = sharedMetamethod(left, right, "__eq");
        return handler != NIL && LuaValues.isTrue(apply(handler, left, right));
    }

    /** Evaluates {@code <}, or {@code <=}. Strings compare by their bytes. */
    public boolean less(Object left, Object right, boolean orEqual) {
        if (left instanceof Double a && right instanceof Double b) {
            return orEqual ? a <= b : a < b;
        }
        if (left instanceof String a && right instanceof String b) {
            budget.scan(Math.min(a.length(), b.length()));
            return orEqual ? a.compareTo(b) <= 0 : a.compareTo(b) < 0;
        }
        final Object handler = sharedMetamethod(left, right, orEqual ? "__le" : "__lt");
        if (handler != NIL) {
            return LuaValues.isTrue(apply(handler, left, right));
        }
        final Object strict = sharedMetamethod(left, right, "__lt");
        if (strict != NIL) {
            return !LuaValues.isTrue(apply(strict, right, left));
        }
        final String a = LuaValues.type(left);
        final String b = LuaValues.type(right);
        throw new LuaException("attempt to compare " + (a.equals(b) ? "two " + a + " values" : a + " with " + b));
    }

    /** Returns a table or nil. */
    public Object metatable(Object value) {
        if (value instanceof LuaTable table) {
            return table.metatable();
        }
        return value instanceof String ? stringMetatable : NIL;
    }

    public Object metamethod(Object value, String event) {
        return metatable(value) instanceof LuaTable table ? table.field(event) : NIL;
    }

    Object eitherMetamethod(Object left, Object right, String event) {
        final Object handler = metamethod(left, event);
        return handler != NIL ? handler : metamethod(right, event);
    }

    private Object sharedMetamethod(Object left, Object right, String event) {
        final Object handler = metamethod(left, event);
        return handler == metamethod(right, event) ? handler : NIL;
    }

    /** Returns any value as text. Tables and functions show a number of this run in place of an address. */
    public String show(Object value) {
        if (LuaValues.isText(value)) {
            return LuaValues.text(value, budget);
        }
        if (value instanceof Constant) {
            return value == NIL ? "nil" : "userdata: (nil)";
        }
        if (value instanceof Boolean) {
            return value.toString();
        }
        budget.allocate(128);
        final int identity = identities.computeIfAbsent(value, absent -> identities.size() + 1);
        return LuaValues.type(value) + ": 0x" + HexFormat.of().toHexDigits(identity);
    }

    static LuaException wrongType(String operation, Object value, @Nullable Expression source) {
        final String type = "a " + LuaValues.type(value) + " value";
        final String name = source == null ? "" : source.describe();
        return new LuaException("attempt to " + operation + " " + (name.isEmpty() ? type : name + " (" + type + ")"));
    }
}
