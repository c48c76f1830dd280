package io.balsa.raft.shared;

import java.util.function.LongSupplier;
import java.util.function.Supplier;

import org.jspecify.annotations.NullMarked;

/**
 * Looks at the state for a client port, and then waits for later commands. It must learn when its member skips those.
 *
 * <p>It is a supplier, so that a member's {@code lookAsync} takes it and the API needs no further method for ports.
 *
 * @param <T> the result of the look
 */
@NullMarked
public interface PortLook<T> extends Supplier<T> {
    /**
     * Takes a count that rises when the member begins to restore a snapshot, and when it stops. The member calls this
     * before it queues the look. Any thread may read the count.
     */
    void watch(LongSupplier interruptions);
}
