package io.balsa.typed;

import java.util.Objects;
import java.util.function.BooleanSupplier;

import io.balsa.typed.internal.tree.UndoLog;

/**
 * Takes back a part of a command, where {@code apply} cannot decide before it changes the state. Here each
 * transfer of a chain sees the one before it:
 *
 * <pre>{@code
 * boolean booked = Savepoint.atomically(() -> chain.stream().allMatch(this::book));
 * }</pre>
 */
public final class Savepoint {
    private Savepoint() {
    }

    /**
     * Runs {@code block}, and undoes its writes if it returns false or throws. What it throws is rethrown, and stops
     * every member if it leaves {@code apply}.
     *
     * <p>The undo covers every {@link StateMap}, {@link StateIndex} and queue of events that this thread has written
     * within the block, in whatever way, with their hashes and numbers. <b>It covers no plain field and no other
     * collection,</b> so change those after the block. A map that was frozen within the block keeps its entries.
     *
     * <p>Savepoints nest: undoing one also undoes those that have succeeded within it. An iterator that is older than
     * an undone block goes on. Until the outermost block ends, the heap holds each entry that was replaced or removed.
     *
     * @return what {@code block} has returned
     */
    public static boolean atomically(BooleanSupplier block) {
        return UndoLog.run(Objects.requireNonNull(block, "block"));
    }
}
