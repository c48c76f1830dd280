package io.balsa.kv.script.library;

import static io.balsa.kv.script.lua.Constant.NIL;

import java.util.ArrayList;
import java.util.List;

import io.balsa.kv.script.lua.Budget;
import io.balsa.kv.script.lua.Interpreter;
import io.balsa.kv.script.lua.LuaException;
import io.balsa.kv.script.lua.LuaTable;

/** Implements {@code cmsgpack.unpack} and its variants. */
final class MessagePackDecoder {
    private final Interpreter lua;
    private final Budget budget;
    private final Input data;

    private MessagePackDecoder(Arguments in) {
        lua = in.lua();
        budget = in.budget();
        data = new Input(in.string(1), budget, () -> new LuaException("Missing bytes in input."));
    }

    static Object[] unpack(Arguments in) {
        return new MessagePackDecoder(in).values(Integer.MAX_VALUE);
    }

    /** Returns the offset of the rest, or -1 at the end, and then the values. */
    static Object[] unpackSome(Arguments in, int limit, int offset) {
        final MessagePackDecoder decoder = new MessagePackDecoder(in);
        decoder.data.skip(offset);
        final Object[] values = decoder.values(limit);
        return in.lua().prepend(decoder.data.hasMore() ? decoder.data.offset() : -1.0, values);
    }

    private Object[] values(int limit) {
        final List<Object> values = new ArrayList<>();
        while (data.hasMore() && values.size() < limit) {
            budget.allocate(32);
            values.add(value());
        }
        return values.toArray(lua.newList(values.size()));
    }

    private Object value() {
        budget.enter();
        final int tag = (int) data.bits(1, true);
        final Object value = switch (tag >> 4) {
            case 0x8 -> map(tag & 0xF);
            case 0x9 -> array(tag & 0xF);
            case 0xA, 0xB -> data.string(tag & 0x1F);
            case 0xC, 0xD -> tagged(tag);
            default -> (double) (byte) tag;
        };
        budget.leave();
        return value;
    }

    private Object tagged(int tag) {
        return switch (tag) {
            case 0xC0 -> NIL;
            case 0xC2, 0xC3 -> tag == 0xC3;
            case 0xCA, 0xCB -> data.real(4 << (tag - 0xCA), true);
            case 0xCC, 0xCD, 0xCE, 0xCF -> data.integer(1 << (tag - 0xCC), true, false);
            case 0xD0, 0xD1, 0xD2, 0xD3 -> data.integer(1 << (tag - 0xD0), true, true);
            case 0xD9, 0xDA, 0xDB -> data.string(data.bits(1 << (tag - 0xD9), true));
            case 0xDC, 0xDD -> array(data.bits(2 << (tag - 0xDC), true));
            case 0xDE, 0xDF -> map(data.bits(2 << (tag - 0xDE), true));
            default -> throw new LuaException("Bad data format in input.");
        };
    }

    private LuaTable array(long length) {
        final LuaTable table = new LuaTable(budget);
        for (long i = 0; i < length; i++) {
            table.append(value(), budget);
        }
        return table;
    }

    private LuaTable map(long size) {
        final LuaTable table = new LuaTable(budget);
        for (long i = 0; i < size; i++) {
            table.set(value(), value(), budget);
        }
        return table;
    }
}
