package ledger;

import java.util.Objects;

import io.balsa.raft.spi.Timed;
import io.balsa.typed.TypedMachine;
import ledger.IdempotencyKeys.Use;
import org.pcollections.TreePMap;

/** Keeps balances that never fall below zero, and makes one booking for each idempotency key. */
final class Accounts implements TypedMachine<Accounts.Command, Accounts.Reply, Accounts.State>, Timed {
    record Booking(String account, long amount) {
        Booking {
            Objects.requireNonNull(account);
        }
    }

    /** Asks for a booking. Without an idempotency key, {@code claim} is null. */
    record Command(String account, long amount, Claim claim) {
        Command {
            Objects.requireNonNull(account);
        }
    }

    /** Carries the limits with the key, so that members with other settings, and later replays, decide alike. */
    record Claim(String key, long lifetimeMillis, int maxKeys) {
        Claim {
            Objects.requireNonNull(key);
        }
    }

    /** Answers a command. If its key was refused, the rest means nothing; otherwise {@code refusal} is null. */
    record Reply(boolean booked, long balance, Refusal refusal) {
        static Reply refused(Refusal refusal) {
            return new Reply(false, 0, refusal);
        }
    }

    enum Refusal {
        OTHER_REQUEST, TOO_MANY_KEYS, NO_TIME
    }

    record State(TreePMap<String, Long> balances, TreePMap<String, Use<Booking, Reply>> keys, long now) {
        State {
            Objects.requireNonNull(balances);
            Objects.requireNonNull(keys);
        }
    }

    private final IdempotencyKeys<Booking, Reply> keys = new IdempotencyKeys<>();
    private TreePMap<String, Long> balances = TreePMap.empty();
    private long now;

    long balanceOf(String account) {
        return balances.getOrDefault(account, 0L);
    }

    @Override
    public Reply apply(Command command) {
        final Booking booking = new Booking(command.account(), command.amount());
        if (command.claim() == null) {
            return book(booking);
        }
        return keys.find(command.claim().key())
            .map(first -> first.request().equals(booking) ? first.reply() : Reply.refused(Refusal.OTHER_REQUEST))
            .orElseGet(() -> bookAndKeep(booking, command.claim()));
    }

    private Reply bookAndKeep(Booking booking, Claim claim) {
        if (now == 0) { // the key would expire as soon as the group learns the time
            return Reply.refused(Refusal.NO_TIME);
        }
        if (keys.size() >= claim.maxKeys()) { // dropping a live key would let its repetition book again
            return Reply.refused(Refusal.TOO_MANY_KEYS);
        }
        final Reply reply = book(booking);
        keys.add(claim.key(), new Use<>(booking, reply, now + claim.lifetimeMillis()));
        return reply;
    }

    private Reply book(Booking booking) {
        final long before = balanceOf(booking.account());
        final long after = before + booking.amount();
        if (after < 0) { // an overdraft or an overflow; an exception here would stop every member
            return new Reply(false, before, null);
        }
        balances = balances.plus(booking.account(), after);
        return new Reply(true, after, null);
    }

    @Override
    public void onTime(long index, long millis) {
        now = millis;
        keys.expire(now);
    }

    @Override
    public long now() {
        return now;
    }

    @Override
    public long wakeAt() {
        return keys.nextExpiry();
    }

    /** Returns true, so that wall clocks which leap ahead end no key early. */
    @Override
    public boolean countsLifetimes() {
        return true;
    }

    @Override
    public State snapshot() {
        return new State(balances, keys.snapshot(), now);
    }

    @Override
    public void restore(State state) {
        balances = state.balances();
        keys.restore(state.keys());
        now = state.now();
    }
}
