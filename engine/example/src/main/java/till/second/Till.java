package till.second;

import io.balsa.raft.spi.Versioned;
import io.balsa.typed.Since;
import io.balsa.typed.TypedMachine;
import org.pcollections.TreePSet;

/** Numbers payments and disputes. This second release adds version 1, which rounds a fee to the nearest cent. */
public final class Till implements TypedMachine<Till.Command, Till.Receipt, Till.State>, Versioned {
    public sealed interface Command {}
    public record Pay(int cents) implements Command {}
    @Since(1) public record Dispute(long receipt) implements Command {}
    public record Receipt(long number, long fee) {}
    public record State(long receipts, long fees, @Since(1) TreePSet<Long> disputed) {}

    private int version;
    private long receipts;
    private long fees;
    private TreePSet<Long> disputed; // null below version 1, so that the first release can read the snapshots

    @Override public int newestVersion() { return 1; }
    @Override public void onVersion(int from, int to) {
        version = to;
        if (from < 1 && to >= 1) {
            disputed = TreePSet.empty();
        }
    }

    @Override public Receipt apply(Command command) {
        long fee = switch (command) {
            case Pay pay -> version >= 1 ? (pay.cents() + 50L) / 100 : pay.cents() / 100;
            case Dispute dispute -> {
                disputed = disputed.plus(dispute.receipt());
                yield 0;
            }
        };
        fees += fee;
        return new Receipt(++receipts, fee);
    }

    @Override public State snapshot() { return new State(receipts, fees, disputed); }
    @Override public void restore(State state) {
        receipts = state.receipts();
        fees = state.fees();
        disputed = state.disputed();
    }
}
