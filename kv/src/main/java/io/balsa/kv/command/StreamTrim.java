package io.balsa.kv.command;

import io.balsa.kv.data.StreamId;
import io.balsa.kv.data.StreamValue;

/**
 * Holds the options with which XADD and XTRIM remove the oldest entries. With {@code ~} Redis removes whole blocks of
 * its memory. Here the layout may differ between members, so trimming is exact, and only the limit on its work is kept.
 */
final class StreamTrim {
    private static final long DEFAULT_LIMIT = 10_000;
    private static final long NOT_GIVEN = -1;

    private boolean isWanted;
    private boolean isRough;
    private long longest = Long.MAX_VALUE;
    private StreamId lowest = StreamId.LOWEST;
    private long limit = NOT_GIVEN;

    /** Reads the next option if it is one of trimming. */
    boolean take(Words words) {
        if (words.left() < 2) {
            return false;
        } else if (words.take("MAXLEN")) {
            longest = notNegative(threshold(words), "MAXLEN");
        } else if (words.take("MINID")) {
            lowest = StreamIds.exact(threshold(words));
        } else if (words.take("LIMIT")) {
            limit = notNegative(words.next(), "LIMIT");
        } else {
            return false;
        }
        return true;
    }

    private byte[] threshold(Words words) {
        if (isWanted) {
            throw new CommandException("syntax error, MAXLEN and MINID options at the same time are not compatible");
        }
        isWanted = true;
        final byte[] first = words.next();
        isRough = words.left() > 0 && StreamIds.is(first, '~');
        return isRough || (words.left() > 0 && StreamIds.is(first, '=')) ? words.next() : first;
    }

    private static long notNegative(byte[] text, String option) {
        final long number = Words.integer(text);
        if (number < 0) {
            throw new CommandException("The " + option + " argument must be >= 0.");
        }
        return number;
    }

    /** Refuses options that do not go together, once all are read. */
    void check(boolean isRequired) {
        if (limit > 0 && !isWanted) {
            throw new CommandException("syntax error, LIMIT cannot be used without specifying a trimming strategy");
        }
        if (isRequired && !isWanted) {
            throw new CommandException("syntax error, XTRIM must be called with a trimming strategy");
        }
        if (limit != NOT_GIVEN && !isRough) {
            throw new CommandException("syntax error, LIMIT cannot be used without the special ~ option");
        }
    }

    StreamValue trimmed(StreamValue stream) {
        final long surplus = lowest.equals(StreamId.LOWEST) ? Math.max(0, stream.size() - longest)
            : stream.countBelow(lowest);
        final long most = limit == NOT_GIVEN ? DEFAULT_LIMIT : limit;
        return stream.without(0, (int) (isRough && most > 0 ? Math.min(surplus, most) : surplus));
    }
}
