package io.balsa.kv.script.library;

import java.util.List;

import io.balsa.kv.script.lua.Budget;
import io.balsa.kv.script.lua.LuaTable;
import io.balsa.kv.script.lua.Numbers;

/** Implements {@code cmsgpack.pack}. */
record MessagePackEncoder(Output out, Budget budget) {
    /** A table below this depth becomes nil, which ends cycles. */
    private static final int MAX_NESTING = 16;

    static String pack(Arguments in) {
        if (in.count() == 0) {
            throw in.bad(0, "MessagePack pack needs input.");
        }
        final MessagePackEncoder encoder = new MessagePackEncoder(new Output(in.budget()), in.budget());
        for (Object value : in.values()) {
            encoder.value(value, 0);
        }
        return encoder.out.toString();
    }

    private void value(Object value, int depth) {
        budget.step(1);
        switch (value) {
            case Boolean flag -> out.addByte(flag ? 0xC3 : 0xC2);
            case Double number -> number(number);
            case String text -> string(text);
            case LuaTable table when depth < MAX_NESTING -> table(table, depth + 1);
            default -> out.addByte(0xC0);
        }
    }

    private void number(double number) {
        final long whole = Numbers.truncate(number);
        if ((double) whole != number) {
            if ((float) number == number) {
                out.addByte(0xCA).addInteger(Float.floatToRawIntBits((float) number), 4, true);
            } else {
                out.addByte(0xCB).addInteger(Double.doubleToRawLongBits(number), 8, true);
            }
        } else if (whole >= -32 && whole < 128) {
            out.addByte((int) whole);
        } else {
            shortest(whole < 0 ? 0xD0 : 0xCC, 1, whole);
        }
    }

    private void string(String text) {
        if (text.length() < 32) {
            out.addByte(0xA0 | text.length());
        } else {
            shortest(0xD9, 1, text.length());
        }
        out.add(text);
    }

    private void table(LuaTable table, int depth) {
        final List<Object> keys = table.keys(budget);
        final boolean array = keys.stream()
            .allMatch(key -> key instanceof Double i && i >= 1 && i <= keys.size() && i == i.intValue());
        if (keys.size() < 16) {
            out.addByte((array ? 0x90 : 0x80) | keys.size());
        } else {
            shortest(array ? 0xDC : 0xDE, 2, keys.size());
        }
        for (Object key : keys) {
            if (!array) {
                value(key, depth);
            }
            value(table.get(key, budget), depth);
        }
    }

    /** Writes a number with the first tag that it fits; each following tag doubles the size. */
    private void shortest(int tag, int size, long number) {
        if (size == Long.BYTES || (number < 0 ? ~number << 1 : number) >>> 8 * size == 0) {
            out.addByte(tag).addInteger(number, size, true);
        } else {
            shortest(tag + 1, 2 * size, number);
        }
    }
}
