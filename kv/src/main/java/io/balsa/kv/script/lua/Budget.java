package io.balsa.kv.script.lua;

import io.balsa.kv.command.CommandException;
import org.jspecify.annotations.NullMarked;

/**
 * Counts the work of one run and ends the run at a bound, with a {@link CommandException}. Memory counts when it is
 * allocated and is never credited, so the outcome is independent of the garbage collector.
 */
@NullMarked
public final class Budget {
    private static final int DEPTH = 800;
    private static final int BYTES_PER_STEP = 16;
    private static final int STRING_HEADER = 48;
    private static final int STEPS_PER_CHECKPOINT = 1 << 16;
    private static final String SPLIT = "split the work into smaller calls";

    private final long maxSteps;
    private final long maxBytes;
    private final Runnable checkpoint;
    private long nextCheckpoint = STEPS_PER_CHECKPOINT;
    private long steps;
    private long bytes;
    private int depth;

    public Budget(long maxSteps, long maxBytes) {
        this(maxSteps, maxBytes, () -> {});
    }

    /** Calls {@code checkpoint} at intervals during a long run; its exception ends the run. */
    public Budget(long maxSteps, long maxBytes, Runnable checkpoint) {
        this.maxSteps = maxSteps;
        this.maxBytes = maxBytes;
        this.checkpoint = checkpoint;
    }

    /** Returns the exception for a bound, such as "100 steps". */
    public static CommandException exceeded(String bound) {
        return exceeded(bound, SPLIT);
    }

    private static CommandException exceeded(String bound, String advice) {
        return new CommandException("script exceeded the limit of " + bound + " and had no effect: " + advice);
    }

    public void step(long count) {
        steps += count;
        if (steps > maxSteps) {
            throw exceeded(maxSteps + " steps");
        }
        if (steps >= nextCheckpoint) {
            nextCheckpoint = steps + STEPS_PER_CHECKPOINT;
            checkpoint.run();
        }
    }

    /** Counts a pass over this many bytes. */
    public void scan(long length) {
        step(length / BYTES_PER_STEP);
    }

    public void allocate(long count) {
        bytes += count;
        if (bytes > maxBytes) {
            throw exceeded(maxBytes + " bytes of memory",
                "freed memory counts too, so build long strings with table.concat, or " + SPLIT);
        }
    }

    public void allocateString(long length) {
        allocate(STRING_HEADER + length);
    }

    public String substring(String text, int from, int to) {
        allocateString(to - from);
        return text.substring(from, to);
    }

    public long allocated() {
        return bytes;
    }

    /** Counts one step and one level of recursion, which keeps a run within the stack of its thread. */
    public void enter() {
        step(1);
        if (++depth > DEPTH) {
            throw exceeded(DEPTH + " nested calls, blocks and expressions");
        }
    }

    /** Ends a level. The levels that an error unwinds are ended by {@link #unwindTo}. */
    public void leave() {
        depth--;
    }

    public int depth() {
        return depth;
    }

    public void unwindTo(int earlierDepth) {
        depth = earlierDepth;
    }
}
