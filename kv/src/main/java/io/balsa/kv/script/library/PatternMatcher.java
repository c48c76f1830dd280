package io.balsa.kv.script.library;

import java.util.Arrays;
import java.util.HexFormat;

import io.balsa.kv.script.lua.Budget;
import io.balsa.kv.script.lua.LuaException;

/** Matches a Lua pattern by backtracking. Each character that it tests counts as a step. */
final class PatternMatcher {
    /** The memory of one matcher. */
    static final int BYTES = 384;
    private static final int MAX_CAPTURES = 32;
    private static final int OPEN = -1;
    private static final int POSITION = -2;

    private final String text;
    private final String pattern;
    private final boolean anchored;
    private final Budget budget;
    private final int[] starts = new int[MAX_CAPTURES];
    /** Where each capture ends, or OPEN, or POSITION. */
    private final int[] ends = new int[MAX_CAPTURES];
    private int captures;
    private int start;
    private int end;
    private int resume;

    PatternMatcher(String text, String pattern, boolean mayAnchor, Budget budget) {
        this.text = text;
        this.pattern = pattern;
        this.budget = budget;
        anchored = mayAnchor && pattern.startsWith("^");
    }

    boolean isAnchored() {
        return anchored;
    }

    boolean find(int from) {
        for (start = from; start <= (anchored ? from : text.length()); start++) {
            captures = 0;
            if (matches(start, anchored ? 1 : 0)) {
                resume = Math.max(end, start + 1);
                return true;
            }
        }
        return false;
    }

    boolean findNext() {
        return find(resume);
    }

    int start() {
        return start;
    }

    int end() {
        return end;
    }

    String whole() {
        return budget.substring(text, start, end);
    }

    /** Returns a capture, counted from 0. In a pattern without captures, the first is the whole match. */
    Object capture(int index) {
        if (index == 0 && captures == 0) {
            return whole();
        }
        if (index >= captures) {
            throw new LuaException("invalid capture index");
        }
        return switch (ends[index]) {
            case OPEN -> throw new LuaException("unfinished capture");
            case POSITION -> starts[index] + 1.0;
            default -> budget.substring(text, starts[index], ends[index]);
        };
    }

    Object[] captures(int atLeast) {
        final Object[] values = new Object[Math.max(captures, atLeast)];
        Arrays.setAll(values, this::capture);
        return values;
    }

    /** Tells whether the pattern from {@code item} on matches the text from {@code at} on, and sets the end. */
    private boolean matches(int at, int item) {
        budget.enter();
        final boolean matched = sequence(at, item);
        budget.leave();
        return matched;
    }

    private boolean sequence(int from, int firstItem) {
        int at = from;
        int item = firstItem;
        while (at >= 0 && item < pattern.length()) {
            budget.step(1);
            final int first = symbol(item);
            final int escaped = first == '%' ? symbol(item + 1) : -1;
            if (first == '(' || first == ')') {
                return first == '(' ? open(at, item + 1) : close(at, item + 1);
            } else if (first == '$' && item == pattern.length() - 1) {
                at = at == text.length() ? at : -1;
                item++;
            } else if (escaped == 'b') {
                at = afterBalanced(at, symbol(item + 2), symbol(item + 3));
                item += 4;
            } else if (escaped == 'f') {
                at = isFrontier(at, item + 2) ? at : -1;
                item = afterClass(item + 2);
            } else if (escaped >= '0' && escaped <= '9') {
                at = afterCopy(at, escaped - '1');
                item += 2;
            } else {
                final int next = afterClass(item);
                if ("?*+-".indexOf(symbol(next)) >= 0) {
                    return repetition(at, item, next);
                }
                at = accepts(at, item, next) ? at + 1 : -1;
                item = next;
            }
        }
        end = at;
        return at >= 0;
    }

    private boolean repetition(int from, int item, int quantifier) {
        final int kind = symbol(quantifier);
        int at = from;
        if (kind == '-') {
            while (!matches(at, quantifier + 1)) {
                if (!accepts(at++, item, quantifier)) {
                    return false;
                }
            }
            return true;
        }
        while ((kind != '?' || at == from) && accepts(at, item, quantifier)) {
            at++;
        }
        for (; at >= from + (kind == '+' ? 1 : 0); at--) {
            if (matches(at, quantifier + 1)) {
                return true;
            }
        }
        return false;
    }

    private boolean open(int at, int next) {
        if (captures == MAX_CAPTURES) {
            throw new LuaException("too many captures");
        }
        final boolean empty = symbol(next) == ')';
        starts[captures] = at;
        ends[captures++] = empty ? POSITION : OPEN;
        if (matches(at, empty ? next + 1 : next)) {
            return true;
        }
        captures--;
        return false;
    }

    private boolean close(int at, int next) {
        for (int i = captures - 1; i >= 0; i--) {
            if (ends[i] == OPEN) {
                ends[i] = at;
                final boolean matched = matches(at, next);
                ends[i] = matched ? at : OPEN;
                return matched;
            }
        }
        throw new LuaException("invalid pattern capture");
    }

    private int afterBalanced(int from, int opening, int closing) {
        if (closing < 0) {
            throw new LuaException("unbalanced pattern");
        }
        if (from == text.length() || text.charAt(from) != opening) {
            return -1;
        }
        int depth = 1;
        int at = from + 1;
        for (; depth > 0 && at < text.length(); at++) {
            if (text.charAt(at) == closing) {
                depth--;
            } else if (text.charAt(at) == opening) {
                depth++;
            }
        }
        budget.step(at - from);
        return depth == 0 ? at : -1;
    }

    @SuppressWarnings("OrphanedFormatString") // %f belongs to the syntax of patterns
    private boolean isFrontier(int at, int set) {
        if (symbol(set) != '[') {
            throw new LuaException("missing '[' after '%f' in pattern");
        }
        final int closing = afterClass(set) - 1;
        return !inSet(at == 0 ? 0 : text.charAt(at - 1), set, closing)
            && inSet(at == text.length() ? 0 : text.charAt(at), set, closing);
    }

    private int afterCopy(int at, int capture) {
        if (capture < 0 || capture >= captures || ends[capture] == OPEN) {
            throw new LuaException("invalid capture index");
        }
        if (ends[capture] == POSITION) {
            return -1;
        }
        final int length = ends[capture] - starts[capture];
        budget.scan(length);
        return text.regionMatches(at, text, starts[capture], length) ? at + length : -1;
    }

    private int afterClass(int item) {
        if (symbol(item) == '%') {
            if (symbol(item + 1) < 0) {
                throw new LuaException("malformed pattern (ends with '%')");
            }
            return item + 2;
        }
        if (symbol(item) != '[') {
            return item + 1;
        }
        int at = item + (symbol(item + 1) == '^' ? 2 : 1);
        do {
            budget.step(1);
            if (symbol(at) < 0) {
                throw new LuaException("malformed pattern (missing ']')");
            }
            at += symbol(at) == '%' ? 2 : 1;
        } while (symbol(at) != ']');
        return at + 1;
    }

    private boolean accepts(int at, int item, int next) {
        budget.step(1 + (next - item) / 4);
        return at < text.length() && switch (symbol(item)) {
            case '.' -> true;
            case '%' -> inClass(text.charAt(at), symbol(item + 1));
            case '[' -> inSet(text.charAt(at), item, next - 1);
            default -> text.charAt(at) == symbol(item);
        };
    }

    private boolean inSet(int c, int opening, int closing) {
        final boolean negated = symbol(opening + 1) == '^';
        boolean found = false;
        for (int at = opening + (negated ? 2 : 1); !found && at < closing; at++) {
            if (symbol(at) == '%') {
                found = inClass(c, symbol(++at));
            } else if (symbol(at + 1) == '-' && at + 2 < closing) {
                found = c >= symbol(at) && c <= symbol(at + 2);
                at += 2;
            } else {
                found = c == symbol(at);
            }
        }
        return found != negated;
    }

    private static boolean inClass(int c, int name) {
        if ("ACDLPSUWXZ".indexOf(name) >= 0) {
            return !inClass(c, Character.toLowerCase(name));
        }
        return switch (name) {
            case 'a' -> c < 128 && Character.isLetter(c);
            case 'c' -> c < ' ' || c == 127;
            case 'd' -> c >= '0' && c <= '9';
            case 'l' -> c >= 'a' && c <= 'z';
            case 'p' -> c > ' ' && c < 127 && !Character.isLetterOrDigit(c);
            case 's' -> c == ' ' || c >= '\t' && c <= '\r';
            case 'u' -> c >= 'A' && c <= 'Z';
            case 'w' -> c < 128 && Character.isLetterOrDigit(c);
            case 'x' -> HexFormat.isHexDigit(c);
            case 'z' -> c == 0;
            default -> c == name;
        };
    }

    private int symbol(int index) {
        return index < pattern.length() ? pattern.charAt(index) : -1;
    }
}
