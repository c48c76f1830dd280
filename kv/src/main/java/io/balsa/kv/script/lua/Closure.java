package io.balsa.kv.script.lua;

/** Runs a Lua function with the variables that it has captured. */
final class Closure implements LuaFunction {
    private final Expression.Definition definition;
    private final Frame.Cell[] upvalues;

    Closure(Expression.Definition definition, Frame.Cell[] upvalues) {
        this.definition = definition;
        this.upvalues = upvalues;
    }

    @Override
    public Object[] invoke(Interpreter lua, Object[] arguments) {
        final Frame frame = new Frame(lua, definition.slots(), upvalues, lua.skip(arguments, definition.parameters()));
        frame.declare(0, definition.parameters(), arguments);
        final int outerCaller = lua.callerLine;
        lua.callerLine = lua.line;
        try {
            definition.body().execute(frame);
            lua.line = lua.callerLine;
            return frame.results;
        } catch (LuaException error) {
            throw error.at(lua.line);
        } finally {
            lua.callerLine = outerCaller;
        }
    }
}
