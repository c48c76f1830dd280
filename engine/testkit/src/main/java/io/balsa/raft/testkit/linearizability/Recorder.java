package io.balsa.raft.testkit.linearizability;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;

/**
 * Records the operations of clients as they happen. Any thread may call it, and the order of the calls is the order of
 * the events. Call {@link #invoked} before a request leaves and {@link #returned} after its reply has come. The
 * recorded interval then contains the real one, so a correct service never fails the check.
 */
public final class Recorder<I, O> {
    private final LongSupplier clockNs;
    private final List<Entry<I, O>> entries = new ArrayList<>();
    private long events;

    /**
     * Creates an empty recorder.
     *
     * @param clockNs gives the times that reports show: virtual time, or {@code System::nanoTime}
     */
    public Recorder(LongSupplier clockNs) {
        this.clockNs = clockNs;
    }

    /**
     * Records that a client is about to send a request.
     *
     * @param client the client under which reports show the operation; it may have several operations under way
     * @return the operation's number, for {@link #returned}, {@link #failed} or {@link #unknown}
     */
    public synchronized int invoked(int client, I input) {
        entries.add(new Entry<>(client, input, events++, clockNs.getAsLong()));
        return entries.size() - 1;
    }

    /**
     * Records an operation's answer.
     *
     * @param output never null; use a placeholder for an answer without content
     */
    public synchronized void returned(int operation, O output) {
        Objects.requireNonNull(output, "output");
        final Entry<I, O> entry = end(operation, End.RETURNED);
        entry.output = output;
        entry.returned = events++;
        entry.returnedNs = clockNs.getAsLong();
    }

    /** Records that an operation had no effect and never will, as after a refusal. A timeout is {@link #unknown}. */
    public synchronized void failed(int operation) {
        end(operation, End.FAILED);
    }

    /** Records that the client has given up on an operation, which may have taken effect or may still do so. */
    public synchronized void unknown(int operation) {
        end(operation, End.UNKNOWN);
    }

    /** Returns the history so far. Failed operations are left out, and unanswered ones are open. */
    public synchronized History<I, O> history() {
        return new History<>(entries.stream().filter(entry -> entry.end != End.FAILED).map(Entry::operation).toList());
    }

    private Entry<I, O> end(int operation, End end) {
        final Entry<I, O> entry = entries.get(operation);
        if (entry.end != End.NONE) {
            throw new IllegalStateException("operation " + operation + " of client " + entry.client
                + " has already ended (" + entry.end + "); end each operation once");
        }
        entry.end = end;
        return entry;
    }

    private enum End { NONE, RETURNED, FAILED, UNKNOWN }

    private static final class Entry<I, O> {
        private final int client;
        private final I input;
        private final long called;
        private final long calledNs;
        private End end = End.NONE;
        private O output;
        private long returned = Operation.NEVER;
        private long returnedNs = Operation.NEVER;

        private Entry(int client, I input, long called, long calledNs) {
            this.client = client;
            this.input = input;
            this.called = called;
            this.calledNs = calledNs;
        }

        private Operation<I, O> operation() {
            return new Operation<>(client, input, output, called, returned, calledNs, returnedNs);
        }
    }
}
