package io.balsa.kv.script.lua;

import static io.balsa.kv.script.lua.Constant.NIL;

import org.jspecify.annotations.NullMarked;

/** Classifies and converts Lua values. */
@NullMarked
public final class LuaValues {
    private static final Object[] NONE = {};

    private LuaValues() {
    }

    public static Object[] none() {
        return NONE;
    }

    /** Returns a value of a list, or nil beyond its end. */
    public static Object at(Object[] values, int index) {
        return index < values.length ? values[index] : NIL;
    }

    public static boolean isTrue(Object value) {
        return value instanceof Boolean flag ? flag : value != NIL;
    }

    /** Tells whether the value is a string or converts to one. */
    public static boolean isText(Object value) {
        return value instanceof String || value instanceof Double;
    }

    /** Returns the string of a value that {@link #isText} accepts. */
    public static String text(Object value, Budget budget) {
        return value instanceof Double number ? Numbers.text(number, budget) : (String) value;
    }

    /** Returns the value as a number, or nil. */
    public static Object number(Object value, Budget budget) {
        if (value instanceof String text) {
            return Numbers.parse(text, budget);
        }
        return value instanceof Double ? value : NIL;
    }

    /** Compares two values without metamethods. */
    public static boolean same(Object left, Object right, Budget budget) {
        if (left instanceof Double a && right instanceof Double b) {
            return a.doubleValue() == b.doubleValue();
        }
        if (left instanceof String a && right instanceof String b && a.length() == b.length()) {
            budget.scan(a.length());
        }
        return left.equals(right);
    }

    public static String type(Object value) {
        return switch (value) {
            case String text -> "string";
            case Double number -> "number";
            case Boolean flag -> "boolean";
            case LuaTable table -> "table";
            case LuaFunction function -> "function";
            case Constant constant -> constant == NIL ? "nil" : "userdata";
            default -> throw new IllegalArgumentException("not a Lua value: " + value.getClass());
        };
    }
}
