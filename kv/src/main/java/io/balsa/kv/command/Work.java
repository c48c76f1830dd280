package io.balsa.kv.command;

import java.util.function.LongPredicate;

import io.balsa.kv.data.Limits;

/**
 * Counts the steps that the commands of one entry take and the memory that they need beside the state, and ends them
 * at a bound. A command counts as it goes; {@link Replies} counts for the replies that it builds.
 *
 * <p>Every member must end an entry at the same point. Therefore a count follows from arguments and contents alone,
 * never from the layout in memory, and a change to any count needs a new level. Not for several threads.
 */
public final class Work {
    /** The limit on the steps of one transaction or script. */
    public static final long STEPS = 1 << 24;
    /** The most bytes that one change inside a collection is charged for copying, whatever the layout. */
    static final int EDIT_BYTES = 2 << 10;
    /** The bytes that are charged for one tree node. */
    static final int NODE_BYTES = 32;
    /** The steps of finding one element or key in a tree. */
    static final int LOOKUP_STEPS = 4;

    private static final int BYTES_PER_STEP = 64;
    /** The smallest request to {@code memory}. The first piece of this size needs no request. */
    private static final int PIECE_BYTES = 16 << 10;

    /** Reports that a limit is exceeded. All commands of the entry end, and are rolled back. */
    public static final class ExceededException extends CommandException {
        private static final long serialVersionUID = 1L;

        ExceededException(String message) {
            super(message);
        }
    }

    private final long maxSteps;
    /** The limit on the sum of {@code kept} and {@code held}. */
    private final long maxBytes;
    private final long maxReplyBytes;
    /** Grants or refuses a number of bytes in addition to {@code granted}. The meter never returns them. */
    private final LongPredicate memory;
    private long steps;
    /** The bytes that stay charged until the entry ends. */
    private long kept;
    /** The bytes that stay charged until the current command ends. */
    private long held;
    /** The bytes that may be charged without asking {@code memory} again. */
    private long granted = PIECE_BYTES;
    private boolean mayShorten;
    private boolean checksDumps;

    private Work(long maxSteps, long maxBytes, long maxReplyBytes, LongPredicate memory) {
        this.maxSteps = maxSteps;
        this.maxBytes = maxBytes;
        this.maxReplyBytes = maxReplyBytes;
        this.memory = memory;
    }

    /** Returns a meter without limits on steps and memory. The limit on a reply's size still holds. */
    public static Work unbounded() {
        return ofEntry(Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /** Returns a meter for a logged command. */
    public static Work ofEntry(long maxSteps, long maxBytes) {
        return new Work(maxSteps, maxBytes, Limits.REPLY_BYTES, bytes -> true);
    }

    /** Returns a meter for a script. It sets no limit on the size of the replies to the script's calls. */
    public static Work ofScriptRun(long maxBytes) {
        final Work work = new Work(STEPS, maxBytes, Long.MAX_VALUE, bytes -> true);
        work.checkDumps(); // only the effects of a script are logged
        return work;
    }

    /**
     * Returns a meter without a step limit for a read that bypasses the log. As the read needs more bytes, the meter
     * asks {@code memory} for them.
     */
    public static Work ofRead(long maxBytes, LongPredicate memory) {
        return new Work(Long.MAX_VALUE, maxBytes, Limits.REPLY_BYTES, memory);
    }

    /**
     * Returns a meter for the dry run of a logged command, which asks {@code memory} as {@link #ofRead} does. Its step
     * limit is {@code STEPS}.
     */
    public static Work ofTryOut(long maxBytes, LongPredicate memory) {
        return new Work(STEPS, maxBytes, Limits.REPLY_BYTES, memory);
    }

    /** Lets XREAD shorten its reply to fit. A logged command must not, since its reply is part of the state. */
    public void allowShortReply() {
        mayShorten = true;
    }

    /** Tells whether {@code allowShortReply} was called. */
    boolean mayShorten() {
        return mayShorten;
    }

    /** Lets DUMP refuse what Redis would misread. A logged command does so only if its entry asks for it. */
    public void checkDumps() {
        checksDumps = true;
    }

    /** Tells whether {@code checkDumps} was called. */
    boolean checksDumps() {
        return checksDumps;
    }

    /**
     * Returns the bytes of the longest reply that the command can still build. It is at most
     * {@code Limits.REPLY_BYTES}, even for a script.
     */
    long replyRoom() {
        return Math.min(Limits.REPLY_BYTES, maxBytes - kept - held);
    }

    /** Charges {@code count} steps, and throws beyond the limit. A step is the visit of one short element. */
    public void step(long count) {
        steps += count;
        if (steps > maxSteps) {
            throw new ExceededException("the commands would take more than " + maxSteps
                + " steps; nothing was changed. Split them");
        }
    }

    /**
     * Charges one step for reading an element, and one more for every {@code BYTES_PER_STEP} of its {@code bytes}. It
     * charges no memory, and throws as {@code step} does.
     */
    public void read(long bytes) {
        step(1 + bytes / BYTES_PER_STEP);
    }

    /**
     * Charges {@code bytes} of memory until {@link #endCommand}; a negative number releases memory. Throws an
     * {@link ExceededException} beyond the limit, or if {@code memory} refuses.
     */
    public void hold(long bytes) {
        held += bytes;
        final long all = kept + held;
        if (all > maxBytes) {
            throw new ExceededException("this needs more than the " + (maxBytes >> 10) + " KiB that the heap has "
                + "for one request; nothing was changed. Do less at a time, delete keys, or give the nodes more heap");
        }
        if (all > granted) {
            final long more = Math.max(PIECE_BYTES, all - granted);
            if (!memory.test(more)) {
                throw new ExceededException("too many large replies are under way at this node; not executed");
            }
            granted += more;
        }
    }

    /**
     * Charges {@code bytes} until the entry ends, as for the copy of a value whose old version readers see. It throws
     * as {@code hold} does.
     */
    public void keep(long bytes) {
        kept += bytes;
        hold(0);
    }

    /**
     * Charges, until the entry ends, the bytes that one change copies in a collection of {@code parts} parts. The
     * charge is two tree nodes for each part, up to {@code EDIT_BYTES}.
     */
    public void keepEdit(int parts) {
        keep(Math.min(EDIT_BYTES, 2L * NODE_BYTES * parts));
    }

    /** Returns the bytes that stay charged until the entry ends. */
    public long keptBytes() {
        return kept;
    }

    /** Clears the charges of {@link #hold}. Bytes that {@code memory} has granted remain for the next command. */
    public void endCommand() {
        held = 0;
    }

    /** Tells whether {@code maxBytes} sets a limit, which means that it is below {@code Long.MAX_VALUE}. */
    boolean boundsMemory() {
        return maxBytes != Long.MAX_VALUE;
    }

    /**
     * Tells whether a reply of so many bytes exceeds the limit on a reply's size, so that building more of it is in
     * vain. It does not check the limit on memory. It is always false for the meter of a script.
     */
    boolean isTooLong(long replyBytes) {
        return replyBytes > maxReplyBytes;
    }
}
