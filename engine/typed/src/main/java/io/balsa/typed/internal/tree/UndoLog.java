package io.balsa.typed.internal.tree;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

import org.jspecify.annotations.Nullable;

/**
 * Collects the steps that undo a thread's writes to {@link PageTree}s, while that thread has a savepoint open. A write
 * adds its step first, so a step must do no harm if its write has thrown.
 */
public final class UndoLog {
    private static final ThreadLocal<@Nullable List<Runnable>> OPEN = new ThreadLocal<>();
    /** Spares a program without savepoints the look-up. It is not volatile, since a thread needs only its own write. */
    private static boolean isUsed;

    private UndoLog() {
    }

    /** Runs {@code block}, and undoes its writes unless it returns true. */
    public static boolean run(BooleanSupplier block) {
        if (!isUsed) { // a store at each call would take the cache line from the threads of other groups
            isUsed = true;
        }
        final List<Runnable> outer = OPEN.get();
        if (outer != null) {
            return run(block, outer);
        }
        final List<Runnable> steps = new ArrayList<>();
        OPEN.set(steps);
        try {
            return run(block, steps);
        } finally {
            OPEN.set(null);
        }
    }

    private static boolean run(BooleanSupplier block, List<Runnable> steps) {
        final int before = steps.size();
        boolean isKept = false;
        try {
            isKept = block.getAsBoolean();
            return isKept;
        } finally {
            while (!isKept && steps.size() > before) {
                steps.removeLast().run();
            }
        }
    }

    /** Returns the steps of this thread's open savepoints, or null if it has none. */
    static @Nullable List<Runnable> steps() {
        return isUsed ? OPEN.get() : null;
    }
}
