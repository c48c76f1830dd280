package io.balsa.kv.script.library;

import static io.balsa.kv.script.lua.Constant.NIL;

import io.balsa.kv.script.lua.Budget;
import io.balsa.kv.script.lua.Interpreter;
import io.balsa.kv.script.lua.LuaException;
import io.balsa.kv.script.lua.LuaFunction;
import io.balsa.kv.script.lua.LuaTable;
import io.balsa.kv.script.lua.LuaValues;
import org.jspecify.annotations.NullMarked;

/** Checks and converts the arguments of a library function. Positions count from 1, as in Lua's messages. */
@NullMarked
public record Arguments(Interpreter lua, String function, Object[] values) {
    public Budget budget() {
        return lua.budget();
    }

    public int count() {
        return values.length;
    }

    /** Returns an argument, or nil if it is missing. */
    public Object get(int position) {
        return LuaValues.at(values, position - 1);
    }

    Object any(int position) {
        if (position > count()) {
            throw bad(position, "value expected");
        }
        return get(position);
    }

    public String string(int position) {
        if (!LuaValues.isText(get(position))) {
            throw expected(position, "string");
        }
        return LuaValues.text(get(position), budget());
    }

    double number(int position) {
        if (LuaValues.number(get(position), budget()) instanceof Double number) {
            return number;
        }
        throw expected(position, "number");
    }

    /** Returns a number without its fraction, clamped to an int. */
    public int integer(int position) {
        return (int) number(position);
    }

    int integer(int position, int ifNil) {
        return get(position) == NIL ? ifNil : integer(position);
    }

    LuaTable table(int position) {
        if (get(position) instanceof LuaTable table) {
            return table;
        }
        throw expected(position, "table");
    }

    LuaFunction callback(int position) {
        if (get(position) instanceof LuaFunction callback) {
            return callback;
        }
        throw expected(position, "function");
    }

    LuaException bad(int position, String reason) {
        return new LuaException("bad argument #" + position + " to '" + function + "' (" + reason + ")");
    }

    private LuaException expected(int position, String type) {
        final String actual = position > count() ? "no value" : LuaValues.type(get(position));
        return bad(position, type + " expected, got " + actual);
    }
}
