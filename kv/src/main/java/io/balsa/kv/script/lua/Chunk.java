package io.balsa.kv.script.lua;

import org.jspecify.annotations.NullMarked;

/** Turns source text into a function. */
@NullMarked
public final class Chunk {
    private Chunk() {
    }

    /**
     * Returns an immutable function that runs the source.
     *
     * @throws LuaException for a syntax error
     */
    public static LuaFunction compile(String source, Budget budget) {
        return new Closure(new Parser(new Lexer(source, budget), budget).chunk(), new Frame.Cell[0]);
    }
}
