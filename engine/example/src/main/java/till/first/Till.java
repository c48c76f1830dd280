package till.first;

import io.balsa.typed.TypedMachine;

/** Numbers payments, and charges a fee of 1 %, rounded down. This first release declares nothing: it is version 0. */
public final class Till implements TypedMachine<Till.Command, Till.Receipt, Till.State> {
    public sealed interface Command {}
    public record Pay(int cents) implements Command {}
    public record Receipt(long number, long fee) {}
    public record State(long receipts, long fees) {}

    private long receipts;
    private long fees;

    @Override public Receipt apply(Command command) {
        long fee = switch (command) {
            case Pay pay -> pay.cents() / 100;
        };
        fees += fee;
        return new Receipt(++receipts, fee);
    }

    @Override public State snapshot() { return new State(receipts, fees); }
    @Override public void restore(State state) {
        receipts = state.receipts();
        fees = state.fees();
    }
}
