package io.balsa.kv.script.library;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.balsa.kv.script.lua.Budget;
import io.balsa.kv.script.lua.LuaException;
import io.balsa.kv.script.lua.Numbers;
import org.jspecify.annotations.Nullable;

/** Formats one directive of {@code string.format}; the precision is -1 where the directive has none. */
record StringFormat(String flags, int width, int precision, char conversion) {
    private static final Pattern DIRECTIVE = Pattern.compile("%([-+ #0]{0,5})(\\d{0,2})(?:\\.(\\d{0,2}))?(.)",
        Pattern.DOTALL);

    static String format(Arguments in) {
        final String template = in.string(1);
        in.budget().scan(template.length());
        final Matcher directive = DIRECTIVE.matcher(template);
        final Output out = new Output(in.budget());
        int position = 1;
        int copied = 0;
        for (int at = template.indexOf('%'); at >= 0; at = template.indexOf('%', copied)) {
            in.budget().step(16);
            if (!directive.find(at)) {
                throw new LuaException("invalid option '%' to 'format'");
            }
            out.add(template.substring(copied, at));
            copied = directive.end();
            if (directive.group().equals("%%")) {
                out.addByte('%');
            } else {
                out.add(new StringFormat(directive.group(1), count(directive.group(2)), count(directive.group(3)),
                    template.charAt(copied - 1)).apply(in, ++position));
            }
        }
        return out.add(template.substring(copied)).toString();
    }

    private static int count(@Nullable String digits) {
        return digits == null ? -1 : Integer.parseInt("0" + digits);
    }

    private String apply(Arguments in, int position) {
        if (position > in.count()) {
            throw in.bad(position, "no value");
        }
        final String text = switch (conversion) {
            case 'c' -> String.valueOf((char) (in.integer(position) & 0xFF));
            case 's' -> cut(in.string(position));
            case 'q' -> quote(in.string(position), new Output(in.budget()));
            case 'd', 'i' -> signed(Numbers.truncate(in.number(position)));
            case 'u' -> unsigned(in.number(position), 10, "");
            case 'o' -> unsigned(in.number(position), 8, "0");
            case 'x', 'X' -> unsigned(in.number(position), 16, "0x");
            case 'e', 'E', 'f', 'g', 'G' -> real(in.number(position), in.budget());
            default -> throw new LuaException(Character.isDigit(conversion)
                ? "invalid format (width or precision too long)" : "invalid option '%" + conversion + "' to 'format'");
        };
        final String cased = Character.isUpperCase(conversion) ? text.toUpperCase(Locale.ROOT) : text;
        final String padding = " ".repeat(Math.max(0, width - text.length()));
        return flags.contains("-") ? cased + padding : padding + cased;
    }

    private String cut(String text) {
        return precision >= 0 && precision < text.length() ? text.substring(0, precision) : text;
    }

    private String signed(long number) {
        return whole(sign(number < 0), Long.toUnsignedString(number < 0 ? -number : number));
    }

    private String unsigned(double number, int base, String prefix) {
        final long bits = Numbers.truncateUnsigned(number);
        return whole(flags.contains("#") && bits != 0 ? prefix : "", Long.toUnsignedString(bits, base));
    }

    private String whole(String prefix, String digits) {
        return precision < 0 ? fill(prefix, digits) : prefix + withZeros(digits.equals("0") ? "" : digits, precision);
    }

    private String real(double number, Budget budget) {
        final int digits = precision < 0 ? 6 : precision;
        final String text = switch (conversion) {
            case 'f' -> Numbers.fixed(Math.abs(number), digits, budget);
            case 'e', 'E' -> Numbers.scientific(Math.abs(number), digits, budget);
            default -> Numbers.general(Math.abs(number), Math.max(1, digits), budget);
        };
        final String sign = sign(Double.compare(number, 0.0) < 0);
        return Double.isFinite(number) ? fill(sign, text) : sign + text;
    }

    private String sign(boolean negative) {
        if (negative || flags.contains("+")) {
            return negative ? "-" : "+";
        }
        return flags.contains(" ") ? " " : "";
    }

    private String fill(String prefix, String digits) {
        return prefix + withZeros(digits, flags.contains("0") && !flags.contains("-") ? width - prefix.length() : 0);
    }

    private static String withZeros(String digits, int length) {
        return "0".repeat(Math.max(0, length - digits.length())) + digits;
    }

    private static String quote(String text, Output out) {
        out.addByte('"');
        text.chars().forEach(c -> {
            switch (c) {
                case '"', '\\', '\n' -> out.addByte('\\').addByte(c);
                case '\r' -> out.add("\\r");
                case 0 -> out.add("\\000");
                default -> out.addByte(c);
            }
        });
        return out.addByte('"').toString();
    }
}
