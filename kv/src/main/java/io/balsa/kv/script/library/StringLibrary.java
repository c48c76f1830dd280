package io.balsa.kv.script.library;

import static io.balsa.kv.script.lua.Constant.NIL;

import java.util.Arrays;

import io.balsa.kv.script.lua.Budget;
import io.balsa.kv.script.lua.Constant;
import io.balsa.kv.script.lua.Interpreter;
import io.balsa.kv.script.lua.LuaException;
import io.balsa.kv.script.lua.LuaFunction;
import io.balsa.kv.script.lua.LuaTable;
import io.balsa.kv.script.lua.LuaValues;

/** Provides {@code string}. */
final class StringLibrary {
    private StringLibrary() {
    }

    static LuaTable create() {
        return new Library()
            .function("len", in -> (double) in.string(1).length())
            .function("sub", in -> slice(in, in.integer(2), in.integer(3, -1)))
            .function("upper", in -> flipCase(in, 'a', 'z'))
            .function("lower", in -> flipCase(in, 'A', 'Z'))
            .function("rep", StringLibrary::repeat)
            .function("reverse", StringLibrary::reverse)
            .multiple("byte", StringLibrary::codes)
            .function("char", StringLibrary::characters)
            .function("format", StringFormat::format)
            .multiple("find", StringLibrary::find)
            .multiple("match", StringLibrary::match)
            .function("gmatch", StringLibrary::matches)
            .function("gfind", StringLibrary::matches)
            .multiple("gsub", StringLibrary::substitute)
            .build();
    }

    /** Returns a position counted from the start; a negative one counts from the end. */
    private static long absolute(int position, String text) {
        return position < 0 ? text.length() + 1L + position : position;
    }

    private static int offset(int position, String text) {
        return Math.clamp(absolute(position, text) - 1, 0, text.length());
    }

    private static String slice(Arguments in, int first, int last) {
        final String text = in.string(1);
        final int from = offset(first, text);
        return in.budget().substring(text, from, Math.clamp(absolute(last, text), from, text.length()));
    }

    private static String flipCase(Arguments in, char first, char last) {
        final Output out = new Output(in.budget());
        in.string(1).chars().forEach(c -> out.addByte(c >= first && c <= last ? c ^ 0x20 : c));
        return out.toString();
    }

    private static String repeat(Arguments in) {
        final String text = in.string(1);
        final int times = Math.max(0, in.integer(2));
        in.budget().allocateString((long) text.length() * times);
        return text.repeat(times);
    }

    private static String reverse(Arguments in) {
        final String text = in.string(1);
        in.budget().allocateString(2L * text.length());
        return new StringBuilder(text).reverse().toString();
    }

    private static Object[] codes(Arguments in) {
        final int first = in.integer(2, 1);
        final String part = slice(in, first, in.integer(3, first));
        final Object[] codes = in.lua().newList(part.length());
        Arrays.setAll(codes, i -> (double) part.charAt(i));
        return codes;
    }

    private static String characters(Arguments in) {
        final Output out = new Output(in.budget());
        for (int i = 1; i <= in.count(); i++) {
            final int code = in.integer(i);
            if (code < 0 || code > 255) {
                throw in.bad(i, "invalid value");
            }
            out.addByte(code);
        }
        return out.toString();
    }

    private static Object[] find(Arguments in) {
        final String text = in.string(1);
        final String pattern = in.string(2);
        final int from = offset(in.integer(3, 1), text);
        in.budget().step(pattern.length());
        if (LuaValues.isTrue(in.get(4)) || pattern.chars().allMatch(c -> "^$*+?.([%-".indexOf(c) < 0)) {
            return findPlain(text, pattern, from, in.budget());
        }
        final PatternMatcher matcher = new PatternMatcher(text, pattern, true, in.budget());
        if (!matcher.find(from)) {
            return new Object[] {NIL};
        }
        return in.lua().prepend(matcher.start() + 1.0, in.lua().prepend((double) matcher.end(), matcher.captures(0)));
    }

    private static Object[] findPlain(String text, String part, int from, Budget budget) {
        for (int at = from; at <= text.length() - part.length(); at++) {
            int same = 0;
            while (same < part.length() && text.charAt(at + same) == part.charAt(same)) {
                same++;
            }
            budget.step(1 + same / 8);
            if (same == part.length()) {
                return new Object[] {at + 1.0, (double) (at + same)};
            }
        }
        return new Object[] {NIL};
    }

    private static Object[] match(Arguments in) {
        final String text = in.string(1);
        final PatternMatcher matcher = new PatternMatcher(text, in.string(2), true, in.budget());
        return matcher.find(offset(in.integer(3, 1), text)) ? matcher.captures(1) : new Object[] {NIL};
    }

    private static LuaFunction matches(Arguments in) {
        in.budget().allocate(PatternMatcher.BYTES);
        final PatternMatcher matcher = new PatternMatcher(in.string(1), in.string(2), false, in.budget());
        return (lua, ignored) -> matcher.findNext() ? matcher.captures(1) : LuaValues.none();
    }

    private static Object[] substitute(Arguments in) {
        final String text = in.string(1);
        final PatternMatcher matcher = new PatternMatcher(text, in.string(2), true, in.budget());
        final Object rule = in.get(3);
        if (rule instanceof Constant || rule instanceof Boolean) {
            throw in.bad(3, "string/function/table expected");
        }
        final int most = Math.min(in.integer(4, Integer.MAX_VALUE), matcher.isAnchored() ? 1 : Integer.MAX_VALUE);
        final Output out = new Output(in.budget());
        int copied = 0;
        int count = 0;
        for (; count < most && matcher.findNext(); count++) {
            out.add(text.substring(copied, matcher.start()));
            if (LuaValues.isText(rule)) {
                expand(in.string(3), matcher, out, in.budget());
            } else {
                out.add(replacement(in.lua(), rule, matcher));
            }
            copied = matcher.end();
        }
        return new Object[] {out.add(text.substring(copied)).toString(), (double) count};
    }

    private static void expand(String template, PatternMatcher matcher, Output out, Budget budget) {
        for (int i = 0; i < template.length(); i++) {
            if (template.charAt(i) != '%') {
                out.addByte(template.charAt(i));
                continue;
            }
            final char escaped = ++i < template.length() ? template.charAt(i) : 0;
            if (escaped >= '0' && escaped <= '9') {
                out.add(escaped == '0' ? matcher.whole() : LuaValues.text(matcher.capture(escaped - '1'), budget));
            } else {
                out.addByte(escaped);
            }
        }
    }

    private static String replacement(Interpreter lua, Object rule, PatternMatcher matcher) {
        final Object value = rule instanceof LuaTable ? lua.index(rule, matcher.capture(0))
            : lua.apply(rule, matcher.captures(1));
        if (!LuaValues.isTrue(value)) {
            return matcher.whole();
        }
        if (!LuaValues.isText(value)) {
            throw new LuaException("invalid replacement value (a " + LuaValues.type(value) + ")");
        }
        return LuaValues.text(value, lua.budget());
    }
}
