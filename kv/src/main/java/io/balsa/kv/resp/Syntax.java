package io.balsa.kv.resp;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Describes the arguments of a command, or a part of them, as a tree. It is read from this notation:
 * <pre>
 *   key            a value of the caller's choice; it begins with a letter in lower case
 *   NX             any other word stands for itself
 *   [a b]          may be left out
 *   (a b)          belongs together
 *   (a b|c)        either a and b, or c; also within square brackets
 *   a...           once or more; also behind a closing bracket
 * </pre>
 *
 * @param word the value's name or the keyword; a choice or a sequence has that of its first part
 * @param parts the members of a choice or a sequence, and otherwise empty
 */
record Syntax(Kind kind, String word, List<Syntax> parts, boolean isOptional, boolean repeats) {
    private static final Pattern SYMBOL = Pattern.compile("\\.{3}|[\\w*~=-]+|\\S");
    private static final List<String> ENDS_OF_A_SEQUENCE = List.of("|", "]", ")");

    /** Names the kinds of nodes. */
    enum Kind {
        VALUE, KEYWORD, CHOICE, SEQUENCE
    }

    /** Reads the arguments in their order. Throws {@link IllegalArgumentException} for unmatched brackets. */
    static List<Syntax> parse(String notation) {
        final Deque<String> symbols =
            new ArrayDeque<>(SYMBOL.matcher(notation).results().map(MatchResult::group).toList());
        final List<Syntax> arguments = sequence(symbols);
        TextWords.require(symbols.isEmpty(), "a bracket must open before " + symbols);
        return arguments;
    }

    private static List<Syntax> sequence(Deque<String> symbols) {
        final List<Syntax> parts = new ArrayList<>();
        while (!symbols.isEmpty() && !ENDS_OF_A_SEQUENCE.contains(symbols.getFirst())) {
            final String first = symbols.removeFirst();
            final Syntax part = switch (first) {
                case "[" -> choice(symbols, "]");
                case "(" -> choice(symbols, ")");
                default -> new Syntax(Character.isLowerCase(first.charAt(0)) ? Kind.VALUE : Kind.KEYWORD, first,
                    List.of(), false, false);
            };
            parts.add(new Syntax(part.kind, part.word, part.parts, part.isOptional || first.equals("["),
                take(symbols, "...") || part.repeats));
        }
        return parts;
    }

    private static Syntax choice(Deque<String> symbols, String closing) {
        final List<Syntax> alternatives = new ArrayList<>();
        do {
            alternatives.add(joined(Kind.SEQUENCE, sequence(symbols)));
        } while (take(symbols, "|"));
        TextWords.require(take(symbols, closing), "'" + closing + "' is missing before " + symbols);
        return joined(Kind.CHOICE, alternatives);
    }

    private static Syntax joined(Kind kind, List<Syntax> parts) {
        return parts.size() == 1 ? parts.getFirst() : new Syntax(kind, parts.getFirst().word, parts, false, false);
    }

    private static boolean take(Deque<String> symbols, String wanted) {
        return wanted.equals(symbols.peekFirst()) && symbols.remove(wanted);
    }
}
