package till;

import io.balsa.typed.TypedMachine;
import till.first.Till.Command;
import till.first.Till.Pay;
import till.first.Till.Receipt;
import till.first.Till.State;

/** Shows the mistake that the tests must find: it rounds as the second release does, and declares no version. */
public final class ForgetfulTill implements TypedMachine<Command, Receipt, State> {
    private State state = new State(0, 0);

    @Override public Receipt apply(Command command) {
        long fee = (((Pay) command).cents() + 50L) / 100;
        state = new State(state.receipts() + 1, state.fees() + fee);
        return new Receipt(state.receipts(), fee);
    }

    @Override public State snapshot() { return state; }
    @Override public void restore(State restored) { state = restored; }
}
