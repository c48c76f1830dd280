package io.balsa.kv.script.library;

import java.util.HexFormat;
import java.util.function.IntBinaryOperator;

import io.balsa.kv.script.lua.LuaTable;
import io.balsa.kv.script.lua.Numbers;

/** Provides {@code bit}, the operations on signed numbers of 32 bits. */
final class BitLibrary {
    private BitLibrary() {
    }

    static LuaTable create() {
        return new Library()
            .function("tobit", in -> (double) bits(in, 1))
            .function("bnot", in -> (double) ~bits(in, 1))
            .function("bswap", in -> (double) Integer.reverseBytes(bits(in, 1)))
            .function("band", in -> fold(in, in.count(), (a, b) -> a & b))
            .function("bor", in -> fold(in, in.count(), (a, b) -> a | b))
            .function("bxor", in -> fold(in, in.count(), (a, b) -> a ^ b))
            .function("lshift", in -> fold(in, 2, (a, b) -> a << b))
            .function("rshift", in -> fold(in, 2, (a, b) -> a >>> b))
            .function("arshift", in -> fold(in, 2, (a, b) -> a >> b))
            .function("rol", in -> fold(in, 2, Integer::rotateLeft))
            .function("ror", in -> fold(in, 2, Integer::rotateRight))
            .function("tohex", BitLibrary::hexadecimal)
            .build();
    }

    private static int bits(Arguments in, int position) {
        return (int) Numbers.truncate(Math.rint(in.number(position)));
    }

    private static double fold(Arguments in, int count, IntBinaryOperator operation) {
        int result = bits(in, 1);
        for (int i = 2; i <= count; i++) {
            result = operation.applyAsInt(result, bits(in, i));
        }
        return result;
    }

    private static String hexadecimal(Arguments in) {
        final int digits = Math.clamp(in.integer(2, 8), -8, 8);
        in.budget().allocateString(8);
        final HexFormat format = digits < 0 ? HexFormat.of().withUpperCase() : HexFormat.of();
        return format.toHexDigits(bits(in, 1), Math.abs(digits));
    }
}
