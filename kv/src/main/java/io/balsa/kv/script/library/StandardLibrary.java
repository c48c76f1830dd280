package io.balsa.kv.script.library;

import static io.balsa.kv.script.lua.Constant.JSON_NULL;

import io.balsa.kv.script.lua.Budget;
import io.balsa.kv.script.lua.LuaTable;
import org.jspecify.annotations.NullMarked;

/** Provides the global variables that are the same for every script. */
@NullMarked
public final class StandardLibrary {
    private static final LuaTable SHARED = BaseLibrary.functions()
        .constant("string", StringLibrary.create())
        .constant("table", TableLibrary.create())
        .constant("math", MathLibrary.create())
        .constant("bit", BitLibrary.create())
        .constant("struct", StructLibrary.create())
        .constant("cjson", new Library().constant("null", JSON_NULL)
            .function("encode", JsonEncoder::encode).function("decode", JsonDecoder::decode).build())
        .constant("cmsgpack", new Library()
            .function("pack", MessagePackEncoder::pack).multiple("unpack", MessagePackDecoder::unpack)
            .multiple("unpack_one", in -> MessagePackDecoder.unpackSome(in, 1, in.integer(2, 0)))
            .multiple("unpack_limit", in -> MessagePackDecoder.unpackSome(in, in.integer(2), in.integer(3, 0))).build())
        .build();

    private StandardLibrary() {
    }

    /** Returns a new table of globals, which the caller completes and freezes. */
    public static LuaTable newGlobals(Budget budget) {
        final LuaTable globals = new LuaTable(budget);
        for (Object name : SHARED.keys(budget)) {
            globals.set(name, SHARED.get(name, budget), budget);
        }
        globals.set("_G", globals, budget);
        return globals;
    }
}
