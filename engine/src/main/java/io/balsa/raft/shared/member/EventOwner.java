package io.balsa.raft.shared.member;

import java.util.function.Consumer;

import org.jspecify.annotations.NullMarked;

/**
 * Lets a port ask a typed node whether a queue belongs to its state machine. It has no public member, since the node
 * would inherit that.
 */
@NullMarked
public abstract class EventOwner {
    private final Consumer<EventSource<?>> check;

    /** Creates an owner. {@code check} throws {@code IllegalArgumentException} for a queue that is another's. */
    protected EventOwner(Consumer<EventSource<?>> check) {
        this.check = check;
    }

    /** Asks owners. Subclasses inherit none of its methods. */
    public static final class Check {
        private Check() {
        }

        /** Throws {@code IllegalArgumentException} if {@code node} knows that {@code source} is another's. */
        public static void requireOwn(Object node, EventSource<?> source) {
            if (node instanceof EventOwner owner) {
                owner.check.accept(source);
            }
        }
    }
}
