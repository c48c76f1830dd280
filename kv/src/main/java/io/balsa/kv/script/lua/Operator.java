package io.balsa.kv.script.lua;

import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/** Lists the binary operators with their precedence. */
enum Operator {
    OR("or", 1), AND("and", 2), LT("<", 3), GT(">", 3), LE("<=", 3), GE(">=", 3), NE("~=", 3), EQ("==", 3),
    CONCAT("..", 4), ADD("+", 5), SUB("-", 5), MUL("*", 6), DIV("/", 6), MOD("%", 6), POW("^", 8);

    static final int UNARY_PRECEDENCE = 7;
    private static final Map<String, Operator> BY_SYMBOL = Stream.of(values())
        .collect(Collectors.toUnmodifiableMap(operator -> operator.symbol, operator -> operator));

    final int precedence;
    final String event = "__" + name().toLowerCase(Locale.ROOT);
    private final String symbol;

    Operator(String symbol, int precedence) {
        this.symbol = symbol;
        this.precedence = precedence;
    }

    static @Nullable Operator of(String symbol) {
        return BY_SYMBOL.get(symbol);
    }

    boolean groupsToTheRight() {
        return this == CONCAT || this == POW;
    }
}
