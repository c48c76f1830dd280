package io.balsa.kv.script.library;

import java.util.function.Consumer;
import java.util.function.Function;

import io.balsa.kv.script.lua.Budget;
import io.balsa.kv.script.lua.LuaFunction;
import io.balsa.kv.script.lua.LuaTable;
import io.balsa.kv.script.lua.LuaValues;
import org.jspecify.annotations.NullMarked;

/** Builds a frozen table of functions and constants. */
@NullMarked
public final class Library {
    private final Budget unbounded = new Budget(Long.MAX_VALUE, Long.MAX_VALUE);
    private final LuaTable table = new LuaTable(unbounded);

    static LuaFunction named(String name, Function<Arguments, Object[]> body) {
        return (lua, values) -> body.apply(new Arguments(lua, name, values));
    }

    public Library constant(String name, Object value) {
        table.set(name, value, unbounded);
        return this;
    }

    /** Adds a function with one result. */
    public Library function(String name, Function<Arguments, Object> body) {
        return multiple(name, arguments -> new Object[] {body.apply(arguments)});
    }

    /** Adds a function without a result. */
    public Library procedure(String name, Consumer<Arguments> body) {
        return multiple(name, arguments -> {
            body.accept(arguments);
            return LuaValues.none();
        });
    }

    /** Adds a function with any number of results. */
    Library multiple(String name, Function<Arguments, Object[]> body) {
        return constant(name, named(name, body));
    }

    public LuaTable build() {
        return table.freeze();
    }
}
