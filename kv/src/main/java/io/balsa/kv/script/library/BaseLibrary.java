package io.balsa.kv.script.library;

import static io.balsa.kv.script.lua.Constant.NIL;

import java.util.Arrays;

import io.balsa.kv.script.lua.Budget;
import io.balsa.kv.script.lua.Interpreter;
import io.balsa.kv.script.lua.LuaException;
import io.balsa.kv.script.lua.LuaFunction;
import io.balsa.kv.script.lua.LuaTable;
import io.balsa.kv.script.lua.LuaValues;

/** Provides Lua's global functions, except those that load code or reach the environment. */
final class BaseLibrary {
    /** Unwinding one level costs the JVM about as much as this many steps. */
    private static final long UNWIND_STEPS = 64;
    private static final LuaFunction NEXT = Library.named("next", BaseLibrary::next);
    private static final LuaFunction NEXT_ELEMENT = Library.named("ipairs", BaseLibrary::nextElement);

    private BaseLibrary() {
    }

    static Library functions() {
        return new Library()
            .constant("_VERSION", "Lua 5.1")
            .constant("next", NEXT)
            .multiple("pairs", in -> new Object[] {NEXT, in.table(1), NIL})
            .multiple("ipairs", in -> new Object[] {NEXT_ELEMENT, in.table(1), 0.0})
            .multiple("unpack", BaseLibrary::unpack)
            .multiple("select", BaseLibrary::select)
            .multiple("assert", BaseLibrary::check)
            .procedure("error", BaseLibrary::raise)
            .multiple("pcall", BaseLibrary::pcall)
            .multiple("xpcall", BaseLibrary::xpcall)
            .function("type", in -> LuaValues.type(in.any(1)))
            .function("tostring", BaseLibrary::toText)
            .function("tonumber", BaseLibrary::toNumber)
            .function("rawequal", in -> LuaValues.same(in.any(1), in.any(2), in.budget()))
            .function("rawget", in -> in.table(1).get(in.any(2), in.budget()))
            .function("rawset", BaseLibrary::rawSet)
            .function("getmetatable", BaseLibrary::getMetatable)
            .function("setmetatable", BaseLibrary::setMetatable)
            .function("collectgarbage", in -> in.get(1).equals("count") ? in.budget().allocated() / 1024.0 : 0.0);
    }

    private static Object[] next(Arguments in) {
        final Object key = in.table(1).nextKey(in.get(2), in.budget());
        return key == NIL ? new Object[] {NIL} : new Object[] {key, in.table(1).get(key, in.budget())};
    }

    private static Object[] nextElement(Arguments in) {
        final long index = in.integer(2) + 1L;
        final Object value = in.table(1).element(index);
        return value == NIL ? LuaValues.none() : new Object[] {(double) index, value};
    }

    private static Object[] unpack(Arguments in) {
        final LuaTable table = in.table(1);
        final long first = in.integer(2, 1);
        final Object[] values = in.lua().newList(Math.max(0, in.integer(3, table.length()) - first + 1));
        Arrays.setAll(values, i -> table.element(first + i));
        return values;
    }

    private static Object[] select(Arguments in) {
        if (in.get(1).equals("#")) {
            return new Object[] {in.count() - 1.0};
        }
        final int index = in.integer(1);
        final int skipped = index < 0 ? in.count() + index : index;
        if (skipped < 1) {
            throw in.bad(1, "index out of range");
        }
        return in.lua().skip(in.values(), skipped);
    }

    private static Object[] check(Arguments in) {
        if (!LuaValues.isTrue(in.any(1))) {
            throw new LuaException(in.get(2) == NIL ? "assertion failed!" : in.string(2));
        }
        return in.values();
    }

    private static void raise(Arguments in) {
        final int level = in.integer(2, 1);
        if (LuaValues.isText(in.get(1)) && level == 1) {
            throw new LuaException(in.string(1));
        }
        if (LuaValues.isText(in.get(1)) && level == 2 && in.lua().callerLine() > 0) {
            throw new LuaException(in.string(1)).at(in.lua().callerLine());
        }
        throw LuaException.of(in.get(1));
    }

    /** Gives the error of a command as its message, as Redis 7 does for scripts that were written for Redis 6. */
    private static Object[] pcall(Arguments in) {
        final Object[] outcome = protect(in.lua(), in.any(1), in.lua().skip(in.values(), 1));
        if (outcome[0].equals(false) && outcome[1] instanceof LuaTable error && LuaValues.isText(error.field("err"))) {
            outcome[1] = error.field("err");
        }
        return outcome;
    }

    private static Object[] xpcall(Arguments in) {
        final Object handler = in.any(2);
        final Object[] outcome = protect(in.lua(), in.get(1));
        if (outcome[0].equals(false)) {
            final Object[] handled = protect(in.lua(), handler, outcome[1]);
            outcome[1] = handled[0].equals(true) ? LuaValues.at(handled, 1) : "error in error handling";
        }
        return outcome;
    }

    private static Object[] protect(Interpreter lua, Object function, Object... arguments) {
        final Budget budget = lua.budget();
        final int depth = budget.depth();
        try {
            return lua.prepend(true, lua.call(function, arguments));
        } catch (LuaException error) {
            budget.step(UNWIND_STEPS * (budget.depth() - depth));
            budget.unwindTo(depth);
            if (error.value() instanceof String message) {
                budget.allocateString(message.length());
            }
            return new Object[] {false, error.value()};
        }
    }

    private static Object toText(Arguments in) {
        final Object handler = in.lua().metamethod(in.any(1), "__tostring");
        return handler == NIL ? in.lua().show(in.get(1)) : in.lua().apply(handler, in.get(1));
    }

    private static Object toNumber(Arguments in) {
        final int base = in.integer(2, 10);
        if (base == 10) {
            return LuaValues.number(in.any(1), in.budget());
        }
        if (base < Character.MIN_RADIX || base > Character.MAX_RADIX) {
            throw in.bad(2, "base out of range");
        }
        in.budget().step(in.string(1).length());
        final String text = in.string(1).strip();
        final String digits = base == 16 && text.regionMatches(true, 0, "0x", 0, 2) ? text.substring(2) : text;
        double number = 0;
        for (int i = 0; i < digits.length(); i++) {
            final int digit = Character.digit(digits.charAt(i), base);
            if (digit < 0) {
                return NIL;
            }
            number = Math.min(number * base + digit, 0x1p64);
        }
        return digits.isEmpty() ? NIL : number;
    }

    private static Object rawSet(Arguments in) {
        in.table(1).set(in.any(2), in.any(3), in.budget());
        return in.get(1);
    }

    private static Object getMetatable(Arguments in) {
        final Object substitute = in.lua().metamethod(in.any(1), "__metatable");
        return substitute != NIL ? substitute : in.lua().metatable(in.get(1));
    }

    private static Object setMetatable(Arguments in) {
        final LuaTable table = in.table(1);
        if (in.count() < 2 || in.get(2) != NIL && !(in.get(2) instanceof LuaTable)) {
            throw in.bad(2, "nil or table expected");
        }
        if (in.lua().metamethod(table, "__metatable") != NIL) {
            throw new LuaException("cannot change a protected metatable");
        }
        table.setMetatable(in.get(2));
        return table;
    }
}
