package outbox;

import java.util.Objects;

import io.balsa.raft.Events.Cursor;
import io.balsa.raft.spi.Versioned;
import io.balsa.typed.FrozenMap;
import io.balsa.typed.FrozenQueue;
import io.balsa.typed.Since;
import io.balsa.typed.StateQueue;
import io.balsa.typed.TypedMachine;

/**
 * Sells numbered tickets, and keeps each in an outbox until its delivery is confirmed.
 *
 * <p>Version 0 stores the outbox as a map, without digests. Its members compute those from different snapshots, so a
 * cursor is valid only at its own member until version 1. A new program needs none of what mentions version 0.
 */
final class Tickets implements TypedMachine<Tickets.Command, Boolean, Tickets.State>, Versioned {
    static final int MAX_UNDELIVERED = 10_000;

    sealed interface Command {}
    record Sell(String buyer) implements Command { Sell { Objects.requireNonNull(buyer); } }
    @Since(1) record Confirm(Cursor cursor) implements Command { Confirm { Objects.requireNonNull(cursor); } }
    /** Confirms by number, at version 0. */
    record Delivered(long upTo) implements Command {}
    /** Holds {@code queue}, or at version 0 the last ticket's number and the undelivered buyers by number. */
    record State(long last, FrozenMap<Long, String> outbox, @Since(1) FrozenQueue<String> queue) {}

    final StateQueue<String> outbox = StateQueue.of(String.class, MAX_UNDELIVERED);
    int version;

    @Override public Boolean apply(Command command) {
        return switch (command) {
            case Sell sell -> outbox.offer(sell.buyer());
            case Confirm confirm -> outbox.dropUpTo(confirm.cursor());
            case Delivered delivered -> dropByNumber(delivered.upTo());
        };
    }

    private boolean dropByNumber(long upTo) {
        outbox.keepLast(Math.clamp(last() - Math.max(upTo, 0), 0, outbox.size()));
        return true;
    }

    private long last() { return outbox.lastCursor().number(); }

    @Override public State snapshot() {
        return version >= 1 ? new State(0, null, outbox.freeze()) : new State(last(), outbox.freeze().events(), null);
    }

    @Override public void restore(State state) {
        outbox.restore(version >= 1 ? state.queue() : FrozenQueue.of(String.class, state.last(), state.outbox()));
    }

    @Override public int newestVersion() { return 1; }
    @Override public void onVersion(int from, int to) {
        version = to;
        if (from < 1 && to >= 1) { // gives all members the same digests
            outbox.restore(FrozenQueue.of(String.class, last(), outbox.freeze().events()));
        }
    }
}
