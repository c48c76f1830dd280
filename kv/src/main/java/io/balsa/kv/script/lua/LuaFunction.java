package io.balsa.kv.script.lua;

import org.jspecify.annotations.NullMarked;

/** Computes results from arguments. Callers go through {@link Interpreter#call}, which counts the call. */
@FunctionalInterface
@NullMarked
public interface LuaFunction {
    /** Returns the results. Both arrays stay unchanged afterwards. */
    Object[] invoke(Interpreter lua, Object[] arguments);
}
