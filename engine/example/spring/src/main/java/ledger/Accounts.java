package ledger;

import java.util.Objects;

import io.balsa.typed.TypedMachine;
import org.pcollections.TreePMap;

/** Keeps balances that never fall below zero. */
final class Accounts implements TypedMachine<Accounts.Booking, Accounts.Receipt, TreePMap<String, Long>> {
    record Booking(String account, long amount) {
        Booking {
            Objects.requireNonNull(account);
        }
    }

    record Receipt(boolean booked, long balance) {}

    private TreePMap<String, Long> balances = TreePMap.empty();

    long balanceOf(String account) {
        return balances.getOrDefault(account, 0L);
    }

    @Override
    public Receipt apply(Booking booking) {
        final long before = balanceOf(booking.account());
        final long after = before + booking.amount();
        if (after < 0) { // an overdraft or an overflow; an exception here would stop every member
            return new Receipt(false, before);
        }
        balances = balances.plus(booking.account(), after);
        return new Receipt(true, after);
    }

    @Override
    public TreePMap<String, Long> snapshot() {
        return balances;
    }

    @Override
    public void restore(TreePMap<String, Long> state) {
        balances = state;
    }
}
