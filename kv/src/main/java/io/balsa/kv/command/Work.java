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
    /** The steps of one transaction or script. */
    public static final long STEPS = 1 << 24;
    /** The most that one change inside a collection copies of it, whatever its layout. */
    static final int EDIT_BYTES = 2 << 10;
    /** A node of a tree. */
    static final int NODE_BYTES = 32;
    /** The steps of finding one element or key in a tree. */
    static final int LOOKUP_STEPS = 4;

    private static final int BYTES_PER_STEP = 64;
    /** Memory is asked for in pieces of this size, and the first is free. */
    private static final int PIECE_BYTES = 16 << 10;

    /** Ends all commands of an entry, and undoes them. */
    public static final class ExceededException extends CommandException {
        private static final long serialVersionUID = 1L;

        ExceededException(String message) {
            super(message);
        }
    }

    private final long mostSteps;
    private final long mostBytes;
    private final long longestReply;
    private final LongPredicate memory;
    private long steps;
    private long kept;
    private long held;
    private long granted = PIECE_BYTES;
    private boolean mayShorten;

    private Work(long mostSteps, long mostBytes, long longestReply, LongPredicate memory) {
        this.mostSteps = mostSteps;
        this.mostBytes = mostBytes;
        this.longestReply = longestReply;
        this.memory = memory;
    }

    /** Returns work that never ends a command. */
    public static Work unbounded() {
        return ofEntry(Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /** Returns the work of a logged command. */
    public static Work ofEntry(long mostSteps, long mostBytes) {
        return new Work(mostSteps, mostBytes, Limits.REPLY_BYTES, bytes -> true);
    }

    /** Returns the work of a script, which may read more at once than a client. */
    public static Work ofScriptRun(long mostSteps, long mostBytes) {
        return new Work(mostSteps, mostBytes, Long.MAX_VALUE, bytes -> true);
    }

    /** Returns the work of a read without the log, which asks {@code memory} for each further number of bytes. */
    public static Work ofRead(long mostBytes, LongPredicate memory) {
        return new Work(Long.MAX_VALUE, mostBytes, Limits.REPLY_BYTES, memory);
    }

    /** Returns the work of a logged command that runs aside first, and asks for memory as a read does. */
    public static Work ofTryOut(long mostBytes, LongPredicate memory) {
        return new Work(STEPS, mostBytes, Limits.REPLY_BYTES, memory);
    }

    /** Lets XREAD answer with what fits. An entry of the log never may: its reply is part of the state. */
    public void allowShortReply() {
        mayShorten = true;
    }

    boolean mayShorten() {
        return mayShorten;
    }

    /** Returns the bytes of the longest reply that the command can still build. */
    long replyRoom() {
        return Math.min(Limits.REPLY_BYTES, mostBytes - kept - held);
    }

    /** Counts steps; one is a look at one short element. */
    public void step(long count) {
        steps += count;
        if (steps > mostSteps) {
            throw new ExceededException("the commands would take more than " + mostSteps
                + " steps; nothing was changed. Split them");
        }
    }

    /** Counts a look at an element of so many bytes. */
    public void read(long bytes) {
        step(1 + bytes / BYTES_PER_STEP);
    }

    /** Counts memory that the command is about to take until it ends; a negative number gives some back. */
    public void hold(long bytes) {
        held += bytes;
        final long all = kept + held;
        if (all > mostBytes) {
            throw new ExceededException("this needs more than the " + (mostBytes >> 10) + " KiB that the heap has "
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

    /** Counts memory that stays until the entry ends, such as the copy of a value whose old version readers see. */
    public void keep(long bytes) {
        kept += bytes;
        hold(0);
    }

    /** Counts what one change copies of a collection with so many parts. */
    public void keepEdit(int parts) {
        keep(Math.min(EDIT_BYTES, 2L * NODE_BYTES * parts));
    }

    /** Returns the memory that stays until the entry ends. */
    public long keptBytes() {
        return kept;
    }

    /** Gives back what the last command held. */
    public void endCommand() {
        held = 0;
    }

    boolean boundsMemory() {
        return mostBytes != Long.MAX_VALUE;
    }

    /** Tells whether a reply of so many bytes will be refused, so that building more of it is in vain. */
    boolean isTooLong(long replyBytes) {
        return replyBytes > longestReply;
    }
}
