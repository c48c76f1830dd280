package io.balsa.kv.script.lua;

import static io.balsa.kv.script.lua.Constant.NIL;

import java.util.List;
import java.util.Set;

/** Splits source text into tokens. The kind of a keyword or symbol is its own text. */
final class Lexer {
    static final String NAME = "<name>";
    static final String NUMBER = "<number>";
    static final String STRING = "<string>";
    static final String END = "<eof>";
    /** What the tree needs for one token. */
    private static final int NODE_BYTES = 80;
    private static final int MAX_QUOTE_LENGTH = 80;
    private static final Set<String> KEYWORDS = Set.of("and", "break", "do", "else", "elseif", "end", "false", "for",
        "function", "if", "in", "local", "nil", "not", "or", "repeat", "return", "then", "true", "until", "while");
    private static final List<String> LONG_SYMBOLS = List.of("...", "..", "==", "~=", "<=", ">=");

    private final String source;
    private final Budget budget;
    private int at;
    private int start;
    private int line = 1;
    private int previousLine = 1;
    private Token current;
    private Token following;

    record Token(String kind, Object value, String text, int line) {
    }

    Lexer(String source, Budget budget) {
        this.source = source;
        this.budget = budget;
        budget.allocateString(source.length());
        current = scan();
    }

    String kind() {
        return current.kind();
    }

    int line() {
        return current.line();
    }

    int previousLine() {
        return previousLine;
    }

    boolean sees(String kind) {
        return current.kind().equals(kind);
    }

    boolean seesAfter(String kind) {
        if (following == null) {
            following = scan();
        }
        return following.kind().equals(kind);
    }

    Token take() {
        final Token taken = current;
        previousLine = taken.line();
        current = following == null ? scan() : following;
        following = null;
        return taken;
    }

    boolean accept(String kind) {
        final boolean seen = sees(kind);
        if (seen) {
            take();
        }
        return seen;
    }

    Token expect(String kind) {
        if (!sees(kind)) {
            throw error("'" + kind + "' expected");
        }
        return take();
    }

    void close(String kind, Token opening) {
        if (!sees(kind) && opening.line() != line()) {
            throw error("'" + kind + "' expected (to close '" + opening.kind() + "' at line " + opening.line() + ")");
        }
        expect(kind);
    }

    String name() {
        return expect(NAME).text();
    }

    LuaException error(String message) {
        return error(message, current.text());
    }

    private LuaException error(String message, String near) {
        return new LuaException(
            message + " near '" + near.substring(0, Math.min(near.length(), MAX_QUOTE_LENGTH)) + "'")
            .at(line);
    }

    private Token scan() {
        budget.allocate(NODE_BYTES);
        skipSpaceAndComments();
        start = at;
        final int first = peek(0);
        if (first < 0) {
            return new Token(END, NIL, END, line);
        }
        if (isDigit(first) || first == '.' && isDigit(peek(1))) {
            return token(NUMBER, number());
        }
        if (isWordPart(first)) {
            skipWord();
            return token(KEYWORDS.contains(text()) ? text() : NAME, NIL);
        }
        if (first == '"' || first == '\'') {
            return token(STRING, quoted());
        }
        if (bracketLevel('[') >= 0) {
            return token(STRING, bracketed("string"));
        }
        at += LONG_SYMBOLS.stream().filter(s -> source.startsWith(s, start)).findFirst().map(String::length).orElse(1);
        return token(text(), NIL);
    }

    private Token token(String kind, Object value) {
        return new Token(kind, value, text(), line);
    }

    private String text() {
        return source.substring(start, at);
    }

    private void skipSpaceAndComments() {
        while (true) {
            if (peek(0) == ' ' || peek(0) >= '\t' && peek(0) <= '\r') {
                character();
            } else if (source.startsWith("--", at)) {
                at += 2;
                skipComment();
            } else {
                return;
            }
        }
    }

    private void skipComment() {
        if (bracketLevel('[') >= 0) {
            bracketed("comment");
            return;
        }
        while (peek(0) >= 0 && !isLineEnd(peek(0))) {
            at++;
        }
    }

    private void skipWord() {
        while (isWordPart(peek(0))) {
            at++;
        }
    }

    private Object number() {
        while (isDigit(peek(0)) || peek(0) == '.') {
            at++;
        }
        if ((peek(0) == 'e' || peek(0) == 'E') && (peek(1) == '+' || peek(1) == '-')) {
            at += 2;
        }
        skipWord();
        final Object number = Numbers.parse(text(), budget);
        if (number == NIL) {
            throw error("malformed number", text());
        }
        return number;
    }

    private String quoted() {
        final char quote = character();
        final StringBuilder value = new StringBuilder();
        while (peek(0) != quote) {
            if (peek(0) < 0 || isLineEnd(peek(0))) {
                throw error("unfinished string", peek(0) < 0 ? END : text());
            }
            final char next = character();
            value.append(next == '\\' && peek(0) >= 0 ? escape() : next);
        }
        at++;
        return value.toString();
    }

    private char escape() {
        if (!isDigit(peek(0))) {
            final char letter = character();
            final int known = "abfnrtv".indexOf(letter);
            return known < 0 ? letter : "\007\b\f\n\r\t\013".charAt(known);
        }
        int code = 0;
        for (int i = 0; i < 3 && isDigit(peek(0)); i++) {
            code = 10 * code + character() - '0';
        }
        if (code > 255) {
            throw error("escape sequence too large", source.substring(start, at - 4));
        }
        return (char) code;
    }

    /** Returns the number of equals signs in the long bracket that starts here, or -1. */
    private int bracketLevel(char bracket) {
        if (peek(0) != bracket) {
            return -1;
        }
        int level = 0;
        while (peek(level + 1) == '=') {
            level++;
        }
        return peek(level + 1) == bracket ? level : -1;
    }

    private String bracketed(String what) {
        final int level = bracketLevel('[');
        at += level + 2;
        if (isLineEnd(peek(0))) {
            character();
        }
        final StringBuilder value = new StringBuilder();
        while (bracketLevel(']') != level) {
            if (peek(0) < 0) {
                throw error("unfinished long " + what, END);
            }
            value.append(character());
        }
        at += level + 2;
        return value.toString();
    }

    /** Consumes one character; each kind of line end gives one line feed. */
    private char character() {
        final char next = source.charAt(at++);
        if (!isLineEnd(next)) {
            return next;
        }
        if (isLineEnd(peek(0)) && peek(0) != next) {
            at++;
        }
        line++;
        return '\n';
    }

    private int peek(int ahead) {
        return at + ahead < source.length() ? source.charAt(at + ahead) : -1;
    }

    private static boolean isLineEnd(int c) {
        return c == '\n' || c == '\r';
    }

    private static boolean isDigit(int c) {
        return c >= '0' && c <= '9';
    }

    private static boolean isWordPart(int c) {
        return isDigit(c) || c == '_' || c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z';
    }
}
