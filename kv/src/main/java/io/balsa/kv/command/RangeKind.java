package io.balsa.kv.command;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Arrays;
import java.util.function.Predicate;

import io.balsa.kv.data.Element;
import io.balsa.kv.data.Scores;
import io.balsa.kv.data.Sequence;

/** Names the three ways to write a range of a sorted set. */
enum RangeKind {
    RANK, SCORE, LEX;

    /** Finds the ranks of a range in O(log n). */
    @FunctionalInterface
    interface Range {
        Span in(Sequence<Element> ranked);
    }

    /** Reads the two ends of a range; backwards, it starts at the high one. */
    Range read(byte[] start, byte[] stop, boolean backwards) {
        if (this == RANK) {
            final long first = Words.integer(start);
            final long last = Words.integer(stop);
            return ranked -> backwards ? Span.ofIndexes(-1 - last, -1 - first, ranked.size())
                : Span.ofIndexes(first, last, ranked.size());
        }
        final Predicate<Element> belowRange = before(backwards ? stop : start, false);
        final Predicate<Element> upToEnd = before(backwards ? start : stop, true);
        return ranked -> Span.between(count(ranked, belowRange), count(ranked, upToEnd));
    }

    /**
     * Counts the leading members that pass. With several scores the names are out of order, and a descent would find
     * what the tree's shape dictates, which differs between members of the group. Bisecting positions avoids that.
     */
    private int count(Sequence<Element> ranked, Predicate<Element> test) {
        int low = 0;
        int high = ranked.size();
        if (this == SCORE || high == 0 || ranked.get(0).score() == ranked.get(high - 1).score()) {
            return ranked.countLeading(test);
        }
        while (low < high) {
            final int middle = (low + high) >>> 1;
            if (test.test(ranked.get(middle))) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns the test for members before the cut that a lower or an upper bound makes. */
    private Predicate<Element> before(byte[] bound, boolean upper) {
        final int mark = bound.length == 0 ? 0 : bound[0];
        final byte[] rest = Arrays.copyOfRange(bound, Math.min(1, bound.length), bound.length);
        final boolean withEqual = upper != (mark == '(');
        if (this == SCORE) {
            final double score = score(mark == '(' ? rest : bound);
            return member -> withEqual ? member.score() <= score : member.score() < score;
        }
        if ((mark == '+' || mark == '-') && rest.length == 0) {
            return member -> mark == '+';
        }
        if (mark != '(' && mark != '[') {
            throw new CommandException("min or max not valid string range item");
        }
        return member -> {
            final int order = Arrays.compareUnsigned(member.name(), rest);
            return withEqual ? order <= 0 : order < 0;
        };
    }

    /** Redis takes more for a bound than for a score: an empty text, leading blanks, any magnitude. */
    private static double score(byte[] text) {
        final double score = text.length == 0 ? 0
            : Scores.nearest(new String(text, US_ASCII).stripLeading().getBytes(US_ASCII));
        if (Double.isNaN(score)) {
            throw new CommandException("min or max is not a float");
        }
        return score;
    }
}
