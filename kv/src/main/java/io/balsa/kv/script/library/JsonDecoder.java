package io.balsa.kv.script.library;

import static io.balsa.kv.script.lua.Constant.JSON_NULL;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.balsa.kv.script.lua.Budget;
import io.balsa.kv.script.lua.LuaException;
import io.balsa.kv.script.lua.LuaTable;
import io.balsa.kv.script.lua.Numbers;

/** Implements {@code cjson.decode}. Unlike a general JSON parser, it passes bytes through that are not UTF-8. */
final class JsonDecoder {
    private static final Pattern WORD = Pattern.compile(
        "true|false|null|(?i:[-+]?(?:0x\\p{XDigit}++|\\d++\\.?+\\d*+(?:e[-+]?\\d++)?|inf(?:inity)?|nan))");

    private final String text;
    private final Budget budget;
    private final Matcher word;
    private int at;
    private int start;
    private Token token;
    /** The value of the token, or the description of an invalid one. */
    private Object scalar;

    /** The names appear in error messages. */
    private enum Token {
        OBJ_BEGIN, OBJ_END, ARR_BEGIN, ARR_END, COLON, COMMA, STRING, NUMBER, BOOLEAN, NULL, END, INVALID
    }

    private JsonDecoder(String text, Budget budget) {
        this.text = text;
        this.budget = budget;
        word = WORD.matcher(text);
        budget.scan(text.length());
        advance();
    }

    static Object decode(Arguments in) {
        if (in.count() != 1) {
            throw in.bad(1, "expected 1 argument");
        }
        final JsonDecoder decoder = new JsonDecoder(in.string(1), in.budget());
        final Object value = decoder.value();
        decoder.expect(Token.END, "the end");
        return value;
    }

    private Object value() {
        budget.enter();
        final Object value = switch (token) {
            case OBJ_BEGIN -> object();
            case ARR_BEGIN -> array();
            case STRING, NUMBER, BOOLEAN, NULL -> expect(token, "value");
            default -> throw unexpected("value");
        };
        budget.leave();
        return value;
    }

    private LuaTable object() {
        final LuaTable table = new LuaTable(budget);
        advance();
        if (token != Token.OBJ_END) {
            do {
                final Object key = expect(Token.STRING, "object key string");
                expect(Token.COLON, "colon");
                table.set(key, value(), budget);
            } while (acceptComma());
        }
        expect(Token.OBJ_END, "comma or object end");
        return table;
    }

    private LuaTable array() {
        final LuaTable table = new LuaTable(budget);
        advance();
        if (token != Token.ARR_END) {
            do {
                table.append(value(), budget);
            } while (acceptComma());
        }
        expect(Token.ARR_END, "comma or array end");
        return table;
    }

    private boolean acceptComma() {
        final boolean comma = token == Token.COMMA;
        if (comma) {
            advance();
        }
        return comma;
    }

    private Object expect(Token expected, String description) {
        if (token != expected) {
            throw unexpected(description);
        }
        final Object value = scalar;
        advance();
        return value;
    }

    private LuaException unexpected(String expected) {
        final Object found = token == Token.INVALID ? scalar : "T_" + token;
        return new LuaException("Expected " + expected + " but found " + found + " at character " + (start + 1));
    }

    private void advance() {
        while (at < text.length() && " \t\r\n".indexOf(text.charAt(at)) >= 0) {
            at++;
        }
        start = at;
        token = at == text.length() ? Token.END : switch (text.charAt(at++)) {
            case '{' -> Token.OBJ_BEGIN;
            case '}' -> Token.OBJ_END;
            case '[' -> Token.ARR_BEGIN;
            case ']' -> Token.ARR_END;
            case ':' -> Token.COLON;
            case ',' -> Token.COMMA;
            case '"' -> string();
            default -> word();
        };
    }

    private Token word() {
        if (!word.region(start, text.length()).lookingAt()) {
            return invalid("invalid token", start);
        }
        at = word.end();
        return switch (word.group()) {
            case "true" -> found(Token.BOOLEAN, true);
            case "false" -> found(Token.BOOLEAN, false);
            case "null" -> found(Token.NULL, JSON_NULL);
            default -> found(Token.NUMBER, Numbers.parse(word.group(), budget));
        };
    }

    private Token string() {
        final Output out = new Output(budget);
        while (at < text.length() && text.charAt(at) != '"') {
            if (text.charAt(at) != '\\') {
                out.addByte(text.charAt(at++));
            } else if (text.startsWith("u", at + 1)) {
                if (!unicode(out)) {
                    return invalid("invalid unicode escape code", at);
                }
            } else {
                final int escape = at + 1 < text.length() ? JsonEncoder.ESCAPES.indexOf(text.charAt(at + 1)) : -1;
                if (escape < 0) {
                    return invalid("invalid escape code", at);
                }
                out.addByte(JsonEncoder.ESCAPED.charAt(escape));
                at += 2;
            }
        }
        if (at == text.length()) {
            return invalid("unexpected end of string", at);
        }
        at++;
        return found(Token.STRING, out.toString());
    }

    private boolean unicode(Output out) {
        budget.step(4);
        int code = codeUnit(at);
        final int second = codeUnit(at + 6);
        if (Character.isSurrogatePair((char) code, (char) second)) {
            code = Character.toCodePoint((char) code, (char) second);
        } else if (code < 0 || Character.isSurrogate((char) code)) {
            return false;
        }
        at += 6 * Character.charCount(code);
        out.add(new String(Character.toString(code).getBytes(UTF_8), ISO_8859_1));
        return true;
    }

    /** Returns the value of the escape of four digits at an offset, or -1. */
    private int codeUnit(int offset) {
        final boolean valid = offset + 6 <= text.length() && text.startsWith("\\u", offset)
            && text.substring(offset + 2, offset + 6).chars().allMatch(HexFormat::isHexDigit);
        return valid ? HexFormat.fromHexDigits(text, offset + 2, offset + 6) : -1;
    }

    private Token invalid(String reason, int offset) {
        start = offset;
        return found(Token.INVALID, reason);
    }

    private Token found(Token kind, Object value) {
        scalar = value;
        return kind;
    }
}
