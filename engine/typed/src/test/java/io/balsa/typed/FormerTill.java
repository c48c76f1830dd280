package io.balsa.typed;

import java.util.Map;

import org.pcollections.TreePMap;

/** Serves as the first release of {@link Till}, which declares nothing. A recorded history depends on these rules. */
final class FormerTill implements TypedMachine<FormerTill.Command, FormerTill.Slip, FormerTill.Books> {
    sealed interface Command {}

    enum Means {
        CASH, CARD
    }

    record Pay(int payer, long cents, Means means) implements Command {
    }

    record Slip(long fee, long total) {
    }

    record Account(long cents, Means last) {
    }

    record Books(long fees, Map<Integer, Account> accounts) {
    }

    private long fees;
    private TreePMap<Integer, Account> accounts = TreePMap.empty();

    @Override
    public Slip apply(Command command) {
        final Pay pay = (Pay) command;
        final long fee = pay.cents() / 100;
        final long before = accounts.containsKey(pay.payer()) ? accounts.get(pay.payer()).cents() : 0;
        accounts = accounts.plus(pay.payer(), new Account(before + pay.cents(), pay.means()));
        fees += fee;
        return new Slip(fee, fees);
    }

    @Override
    public Books snapshot() {
        return new Books(fees, accounts);
    }

    @Override
    public void restore(Books books) {
        fees = books.fees();
        accounts = TreePMap.from(books.accounts());
    }
}
