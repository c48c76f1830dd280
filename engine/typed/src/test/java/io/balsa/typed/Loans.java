package io.balsa.typed;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.balsa.harness.Poll;
import io.balsa.raft.CommandStream;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.Timed;

/** Keeps loans until their lifetimes end, and answers each with its number. */
final class Loans implements TypedMachine<Loans.Lend, Integer, Loans.State>, Timed {
    static final Duration PATIENCE = Poll.PATIENCE;
    static final Duration LEASE = Duration.ofMillis(250);
    static final int PRIORITY = 3;
    /** The recorded loans are 1 to {@code ALL}. A backup and a snapshot follow this one. */
    static final int BACKED_UP = 20;
    static final int ALL = 40;

    /** Only the exact form keeps the pin. */
    record Lend(int number, long lifeMs, @JsonIgnore String pin) {
    }

    record Loan(Lend lend, long end) {
    }

    record State(long now, int lent, List<Loan> open) {
    }

    private long now;
    private int lent;
    private List<Loan> open = new ArrayList<>();

    /** Returns the command with this number. Every tenth loan from the fifth on ends at once. */
    static Lend lend(int number) {
        return new Lend(number, number % 10 == 5 ? 1 : Duration.ofDays(36_500).toMillis(), "pin " + number);
    }

    /** Sends commands through a stream, all at once, and returns the replies. */
    static List<Integer> send(CommandStream<Lend, Integer> stream, int first, int last) {
        final List<CompletableFuture<SubmitOutcome<Integer>>> outcomes =
            IntStream.rangeClosed(first, last).mapToObj(number -> stream.submitAsync(lend(number), PATIENCE)).toList();
        return outcomes.stream().map(outcome -> outcome.join().orElseThrow()).toList();
    }

    /** Returns the state without its time, which goes on. */
    String describe() {
        return lent + " " + open;
    }

    @Override
    public Integer apply(Lend lend) {
        open.add(new Loan(lend, now + lend.lifeMs()));
        return ++lent;
    }

    @Override
    public State snapshot() {
        return new State(now, lent, List.copyOf(open));
    }

    @Override
    public void restore(State state) {
        now = state.now();
        lent = state.lent();
        open = new ArrayList<>(state.open());
    }

    @Override
    public long stateHash() {
        return 1 + 1_000L * lent + open.size();
    }

    @Override
    public int stateHashVersion() {
        return 1;
    }

    @Override
    public void onTime(long index, long millis) {
        now = millis;
        open.removeIf(loan -> loan.end() <= millis);
    }

    @Override
    public long now() {
        return now;
    }

    @Override
    public long wakeAt() {
        return open.stream().mapToLong(Loan::end).min().orElse(NEVER);
    }

    @Override
    public boolean countsLifetimes() {
        return true;
    }
}
