package io.balsa.kv.script.library;

import java.util.function.Supplier;

import io.balsa.kv.script.lua.Budget;
import io.balsa.kv.script.lua.LuaException;

/** Reads binary numbers and strings from a Lua string. */
final class Input {
    private final String data;
    private final Budget budget;
    private final Supplier<LuaException> tooShort;
    private int offset;

    Input(String data, Budget budget, Supplier<LuaException> tooShort) {
        this.data = data;
        this.budget = budget;
        this.tooShort = tooShort;
    }

    int offset() {
        return offset;
    }

    boolean hasMore() {
        return offset < data.length();
    }

    void skip(long count) {
        if (count < 0 || count > data.length() - offset) {
            throw tooShort.get();
        }
        offset += (int) count;
    }

    String string(long length) {
        final int from = offset;
        skip(length);
        return budget.substring(data, from, offset);
    }

    String terminatedString() {
        final int end = data.indexOf(0, offset);
        if (end < 0) {
            budget.scan(data.length());
            throw new LuaException("unfinished string in data");
        }
        final String text = string(end - offset);
        skip(1);
        return text;
    }

    long bits(int size, boolean bigEndian) {
        skip(size);
        long bits = 0;
        for (int i = 0; i < size; i++) {
            bits = bits << 8 | data.charAt(bigEndian ? offset - size + i : offset - 1 - i);
        }
        return bits;
    }

    double integer(int size, boolean bigEndian, boolean signed) {
        final long bits = bits(size, bigEndian);
        if (signed) {
            final int unused = Math.max(0, Long.SIZE - 8 * size);
            return (double) (bits << unused >> unused);
        }
        return (double) (bits >>> 32) * 0x1p32 + (double) (bits & 0xFFFF_FFFFL);
    }

    double real(int size, boolean bigEndian) {
        final long bits = bits(size, bigEndian);
        return size == Float.BYTES ? Float.intBitsToFloat((int) bits) : Double.longBitsToDouble(bits);
    }
}
