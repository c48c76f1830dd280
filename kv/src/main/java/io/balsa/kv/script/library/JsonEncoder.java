package io.balsa.kv.script.library;

import java.util.HexFormat;
import java.util.List;

import io.balsa.kv.script.lua.Budget;
import io.balsa.kv.script.lua.Constant;
import io.balsa.kv.script.lua.LuaException;
import io.balsa.kv.script.lua.LuaTable;
import io.balsa.kv.script.lua.LuaValues;

/** Implements {@code cjson.encode} with its default settings. */
record JsonEncoder(Output out, Budget budget) {
    /** The characters with a short escape, and the letter of each. */
    static final String ESCAPED = "\"\\/\b\f\n\r\t";
    static final String ESCAPES = "\"\\/bfnrt";
    private static final int SHORT_ARRAY = 10;

    static String encode(Arguments in) {
        if (in.count() != 1) {
            throw in.bad(1, "expected 1 argument");
        }
        final JsonEncoder encoder = new JsonEncoder(new Output(in.budget()), in.budget());
        encoder.value(in.get(1));
        return encoder.out.toString();
    }

    private void value(Object value) {
        budget.enter();
        switch (value) {
            case Constant nothing -> out.add("null");
            case Boolean flag -> out.add(flag.toString());
            case Double number when Double.isFinite(number) -> out.add(LuaValues.text(number, budget));
            case Double number -> throw refuse(number, "must not be NaN or Inf");
            case String text -> string(text);
            case LuaTable table -> table(table);
            default -> throw refuse(value, "type not supported");
        }
        budget.leave();
    }

    private void table(LuaTable table) {
        final List<Object> keys = table.keys(budget);
        if (keys.isEmpty() || !keys.stream().allMatch(key -> key instanceof Double i && i >= 1 && i == Math.floor(i))) {
            object(table, keys);
            return;
        }
        final double length = keys.stream().mapToDouble(Double.class::cast).max().orElseThrow();
        if (length > Math.max(SHORT_ARRAY, 2 * keys.size())) {
            throw refuse(table, "excessively sparse array");
        }
        for (int i = 1; i <= length; i++) {
            out.addByte(i == 1 ? '[' : ',');
            value(table.element(i));
        }
        out.addByte(']');
    }

    private void object(LuaTable table, List<Object> keys) {
        out.addByte('{');
        String separator = "";
        for (Object key : keys) {
            if (!LuaValues.isText(key)) {
                throw refuse(key, "table key must be a number or string");
            }
            out.add(separator);
            string(LuaValues.text(key, budget));
            out.addByte(':');
            value(table.get(key, budget));
            separator = ",";
        }
        out.addByte('}');
    }

    private void string(String text) {
        out.addByte('"');
        for (int i = 0; i < text.length(); i++) {
            final char c = text.charAt(i);
            final int escape = ESCAPED.indexOf(c);
            if (escape >= 0) {
                out.addByte('\\').addByte(ESCAPES.charAt(escape));
            } else if (c < ' ' || c == 127) {
                out.add("\\u").add(HexFormat.of().toHexDigits(c));
            } else {
                out.addByte(c);
            }
        }
        out.addByte('"');
    }

    private static LuaException refuse(Object value, String reason) {
        return new LuaException("Cannot serialise " + LuaValues.type(value) + ": " + reason);
    }
}
