package io.balsa.kv.script.library;

import java.util.ArrayList;
import java.util.List;

import io.balsa.kv.script.lua.LuaException;
import io.balsa.kv.script.lua.LuaTable;
import io.balsa.kv.script.lua.LuaValues;
import io.balsa.kv.script.lua.Numbers;

/** Provides {@code struct}, with the sizes and the byte order of x86-64. An instance walks through one format. */
final class StructLibrary {
    private static final int LARGEST_INTEGER = 32;

    private final Arguments in;
    private final String format;
    private int at;
    private boolean bigEndian;
    private int alignment = 1;
    private char option;
    private int size;

    private StructLibrary(Arguments in) {
        this.in = in;
        format = in.string(1);
        in.budget().step(format.length());
    }

    static LuaTable create() {
        return new Library()
            .function("pack", in -> new StructLibrary(in).pack())
            .multiple("unpack", in -> new StructLibrary(in).unpack())
            .function("size", in -> new StructLibrary(in).totalSize())
            .build();
    }

    private String pack() {
        final Output out = new Output(in.budget());
        int position = 2;
        while (nextField()) {
            out.addInteger(0, padding(out.length()), bigEndian);
            switch (option) {
                case 'x' -> out.addByte(0);
                case 'f' -> out.addInteger(Float.floatToRawIntBits((float) in.number(position++)), size, bigEndian);
                case 'd' -> out.addInteger(Double.doubleToRawLongBits(in.number(position++)), size, bigEndian);
                case 's' -> out.add(in.string(position++)).addByte(0);
                case 'c' -> {
                    final String text = in.string(position++);
                    if (text.length() < size) {
                        throw in.bad(position, "string too short");
                    }
                    out.add(size == 0 ? text : text.substring(0, size));
                }
                default -> out.addInteger(Numbers.truncateUnsigned(in.number(position++)), size, bigEndian);
            }
        }
        return out.toString();
    }

    private Object[] unpack() {
        final Input data = new Input(in.string(2), in.budget(), () -> in.bad(2, "data string too short"));
        if (in.integer(3, 1) < 1) {
            throw in.bad(3, "offset must be 1 or greater");
        }
        data.skip(in.integer(3, 1) - 1L);
        final List<Object> values = new ArrayList<>();
        while (nextField()) {
            in.budget().allocate(32);
            data.skip(padding(data.offset()));
            switch (option) {
                case 'x' -> data.skip(1);
                case 'f', 'd' -> values.add(data.real(size, bigEndian));
                case 's' -> values.add(data.terminatedString());
                case 'c' -> values.add(data.string(size > 0 ? size : takeLength(values)));
                default -> values.add(data.integer(size, bigEndian, Character.isLowerCase(option)));
            }
        }
        values.add(data.offset() + 1.0);
        return values.toArray(in.lua().newList(values.size()));
    }

    private long takeLength(List<Object> values) {
        if (!values.isEmpty() && LuaValues.number(values.removeLast(), in.budget()) instanceof Double length) {
            return length.longValue();
        }
        throw new LuaException("format 'c0' needs a previous size");
    }

    private double totalSize() {
        long total = 0;
        while (nextField()) {
            if (option == 's' || option == 'c' && size == 0) {
                throw in.bad(1, "option '" + (option == 's' ? "s" : "c0") + "' has no fixed size");
            }
            total += (long) padding(total) + size;
        }
        return (double) total;
    }

    private int padding(long offset) {
        if (size == 0 || option == 'c') {
            return 0;
        }
        return Math.floorMod(-offset, Math.min(size, alignment));
    }

    private boolean nextField() {
        while (at < format.length()) {
            option = format.charAt(at++);
            if (option == '<' || option == '>') {
                bigEndian = option == '>';
            } else if (option == '!') {
                alignment = count(Long.BYTES);
                if (Integer.bitCount(alignment) != 1) {
                    throw new LuaException("alignment " + alignment + " is not a power of 2");
                }
            } else if (option != ' ') {
                size = fieldSize();
                if (option != 'c' && size > LARGEST_INTEGER) {
                    throw new LuaException("integral size " + size + " is larger than limit of " + LARGEST_INTEGER);
                }
                return true;
            }
        }
        return false;
    }

    private int fieldSize() {
        return switch (option) {
            case 's' -> 0;
            case 'b', 'B', 'x' -> 1;
            case 'h', 'H' -> 2;
            case 'f' -> 4;
            case 'l', 'L', 'T', 'd' -> 8;
            case 'c' -> count(1);
            case 'i', 'I' -> count(4);
            default -> throw in.bad(1, "invalid format option '" + option + "'");
        };
    }

    private int count(int ifMissing) {
        final int start = at;
        long count = 0;
        while (at < format.length() && Character.isDigit(format.charAt(at))) {
            count = 10 * count + format.charAt(at++) - '0';
            if (count > Integer.MAX_VALUE) {
                throw new LuaException("integral size overflow");
            }
        }
        return at == start ? ifMissing : (int) count;
    }
}
