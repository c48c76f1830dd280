package io.balsa.kv.command;

import java.io.ByteArrayOutputStream;

/**
 * Matches bytes against a pattern of Redis: {@code *}, {@code ?}, {@code [a-c]}, {@code [^a]} and {@code \} to quote.
 * A mismatch goes back to the last star only, so a match takes at most the product of both lengths in steps.
 */
public final class Glob {
    private static final long STEPS_AT_FIRST = 1 << 24;
    private static final long STEPS_PER_BYTE = 64;
    /** So many steps over bytes take about as long as a step of {@link Work}. */
    private static final int STEPS_PER_WORK = 4;
    private static final int MISMATCH = -1;

    private final byte[] pattern;
    private final Work work;
    private long stepsLeft;
    /** What {@link #stepsLeft} would be without the steps that {@link #work} has yet to count. */
    private long counted;

    private Glob(byte[] pattern, long steps, Work work) {
        this.pattern = pattern;
        this.work = work;
        this.counted = steps;
        this.stepsLeft = steps;
    }

    /** Returns a matcher for the texts of one command, whose work is linear in their bytes. */
    public static Glob bounded(byte[] pattern) {
        return bounded(pattern, Work.unbounded());
    }

    /** As {@link #bounded(byte[])}, and counts the steps of each match. */
    static Glob bounded(byte[] pattern, Work work) {
        return new Glob(pattern, STEPS_AT_FIRST, work);
    }

    /** Tells whether the whole text matches, however many steps that takes. */
    public static boolean matches(byte[] pattern, byte[] text) {
        return new Glob(pattern, Long.MAX_VALUE / 2, Work.unbounded()).matches(text);
    }

    /**
     * Tells whether the whole text matches.
     *
     * @throws CommandException when the steps are used up
     */
    public boolean matches(byte[] text) {
        if (text.length == 0) {
            return pattern.length == 0 || (pattern.length == 1 && pattern[0] == '*');
        }
        stepsLeft += STEPS_PER_BYTE * text.length;
        counted += STEPS_PER_BYTE * text.length;
        final boolean matches = walk(text);
        count();
        return matches;
    }

    private void count() {
        final long steps = (counted - stepsLeft) / STEPS_PER_WORK;
        counted -= steps * STEPS_PER_WORK;
        work.step(steps);
    }

    private boolean walk(byte[] text) {
        int at = 0;
        int read = 0;
        int afterStar = MISMATCH;
        int starEnd = 0;
        while (at < pattern.length || read < text.length) {
            if (counted - stepsLeft > STEPS_AT_FIRST) {
                count(); // the steps that long texts have earned may be many more
            }
            if (--stepsLeft < 0) {
                count();
                throw new CommandException("the pattern takes too many steps to match; use a shorter one");
            }
            if (at < pattern.length && pattern[at] == '*') {
                afterStar = ++at;
                starEnd = read;
            } else if (afterStar == pattern.length || read == text.length) {
                return afterStar == pattern.length;
            } else {
                at = at < pattern.length ? step(at, text[read++]) : MISMATCH;
                if (at == MISMATCH) {
                    if (afterStar == MISMATCH) {
                        return false;
                    }
                    at = afterStar;
                    read = ++starEnd;
                }
            }
        }
        return true;
    }

    /** Returns the bytes with which every matching text begins. */
    public static byte[] prefix(byte[] pattern) {
        final ByteArrayOutputStream prefix = new ByteArrayOutputStream();
        int at = 0;
        while (at < pattern.length && pattern[at] != '*' && pattern[at] != '?' && pattern[at] != '[') {
            at = unquoted(pattern, at);
            prefix.write(pattern[at++]);
        }
        return prefix.toByteArray();
    }

    private static int unquoted(byte[] pattern, int at) {
        return pattern[at] == '\\' && at + 1 < pattern.length ? at + 1 : at;
    }

    /** Returns where the pattern goes on after it has taken one byte, or {@link #MISMATCH}. */
    private int step(int at, byte next) {
        if (pattern[at] == '[') {
            return stepOverClass(at + 1, next);
        }
        final int literal = unquoted(pattern, at);
        return pattern[at] == '?' || pattern[literal] == next ? literal + 1 : MISMATCH;
    }

    /** As in Redis, the end of the pattern closes a class, and a range may run backwards. */
    private int stepOverClass(int start, byte next) {
        final boolean negated = start < pattern.length && pattern[start] == '^';
        boolean found = false;
        int at = negated ? start + 1 : start;
        while (at < pattern.length && pattern[at] != ']') {
            if (pattern[at] != '\\' && at + 2 < pattern.length && pattern[at + 1] == '-') {
                found |= Byte.compareUnsigned(next, pattern[at]) * Byte.compareUnsigned(next, pattern[at + 2]) <= 0;
                at += 3;
            } else {
                at = unquoted(pattern, at);
                found |= pattern[at++] == next;
            }
        }
        stepsLeft -= at - start;
        return found == negated ? MISMATCH : Math.min(at + 1, pattern.length);
    }
}
