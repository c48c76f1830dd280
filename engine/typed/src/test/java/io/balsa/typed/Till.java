package io.balsa.typed;

import io.balsa.raft.spi.Versioned;
import org.pcollections.TreePMap;
import org.pcollections.TreePVector;

/**
 * Follows {@link FormerTill}. Version 1 rounds the fees, and adds refunds and vouchers. The release also renames
 * classes and reorders components, which needs no version.
 */
class Till implements TypedMachine<Till.Command, Till.Receipt, Till.State>, Versioned {
    sealed interface Command {}

    enum Means {
        CARD, CASH, @Since(1)
        VOUCHER
    }

    record Pay(Means means, long cents, int payer) implements Command {
    }

    @Since(1)
    record Refund(long cents) implements Command {
    }

    record Receipt(long total, long fee) {
    }

    record Account(Means last, long cents) {
    }

    record State(TreePMap<Integer, Account> accounts, long fees, @Since(1) TreePVector<Long> refunds) {
    }

    int version;
    TreePVector<Long> refunds;
    private long fees;
    private TreePMap<Integer, Account> accounts = TreePMap.empty();

    @Override
    public int newestVersion() {
        return 1;
    }

    @Override
    public void onVersion(int from, int to) {
        version = to;
        if (from < 1 && to >= 1) {
            refunds = TreePVector.empty();
        }
    }

    @Override
    public Receipt apply(Command command) {
        return switch (command) {
            case Pay pay -> {
                final long before = accounts.containsKey(pay.payer()) ? accounts.get(pay.payer()).cents() : 0;
                accounts = accounts.plus(pay.payer(), new Account(means(pay), before + pay.cents()));
                fees += fee(pay);
                yield new Receipt(fees, fee(pay));
            }
            case Refund refund -> {
                refunds = refunds.subList(Math.max(0, refunds.size() - 4), refunds.size()).plus(refund.cents());
                yield new Receipt(fees, 0);
            }
        };
    }

    long fee(Pay pay) {
        return (pay.cents() + (version >= 1 ? 50 : 0)) / 100;
    }

    Means means(Pay pay) {
        return pay.means();
    }

    @Override
    public State snapshot() {
        return new State(accounts, fees, refunds);
    }

    @Override
    public void restore(State state) {
        accounts = state.accounts();
        fees = state.fees();
        refunds = state.refunds();
    }
}
