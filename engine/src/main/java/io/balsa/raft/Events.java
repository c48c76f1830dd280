package io.balsa.raft;

import java.util.List;

import org.jspecify.annotations.NullMarked;

/**
 * Answers a consumer that asks for the events after its {@link Cursor}, in a state machine's {@code StateQueue}.
 * Successive batches hold exactly the events that the queue has accepted, in order. If the queue cannot guarantee that,
 * the answer is {@link Gone}.
 *
 * @param <E> the events
 */
@NullMarked
public sealed interface Events<E> {
    /**
     * Holds the events that follow the cursor: about 1 MiB at most, or one longer event. It is empty at a timeout.
     *
     * @param next the cursor for the next call; the consumer stores it atomically with the effects of {@code events}
     */
    record Batch<E>(List<Event<E>> events, Cursor next) implements Events<E> {
        /** Copies the list of events. */
        public Batch {
            events = List.copyOf(events);
        }
    }

    /**
     * Says that the queue cannot go on from the cursor.
     *
     * @param reason says what has happened, in one line
     * @param oldest the cursor before the first event that the queue holds
     */
    record Gone<E>(Cause cause, String reason, Cursor oldest) implements Events<E> {
    }

    /** Says why a cursor is {@link Gone}. */
    enum Cause {
        /** The queue has dropped events after the cursor's number. The cursor may be of another history as well. */
        DROPPED,
        /** The queue has had other events up to the cursor's number, or fewer, as after a restore from a backup. */
        OTHER_HISTORY
    }

    /**
     * Holds one event.
     *
     * @param cursor has the event's number, and continues after this event
     */
    record Event<E>(E value, Cursor cursor) {
    }

    /**
     * Says how far a consumer has come. It is valid at all members, and across their restarts. Store both numbers. A
     * command may hold a cursor.
     *
     * @param number the number of the last event that the consumer has handled; the first event has 1
     * @param digest covers all events up to that one, so it tells two histories apart
     */
    record Cursor(long number, long digest) {
        /** The cursor before the first event of any queue. It is {@link Gone} once the queue has dropped an event. */
        public static final Cursor START = new Cursor(0, 0);

        /** Checks that the number is not negative. */
        public Cursor {
            if (number < 0) {
                throw new IllegalArgumentException("number of a cursor: at least 0, not " + number);
            }
        }
    }
}
