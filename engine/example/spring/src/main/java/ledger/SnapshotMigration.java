package ledger;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Timed;
import io.balsa.typed.TypedMachine;
import io.balsa.typed.TypedNode;
import ledger.Accounts.Command;
import ledger.Accounts.Reply;
import org.agrona.DirectBuffer;
import org.pcollections.TreePMap;

/** Runs {@link Accounts}, and also restores the snapshots of a ledger whose whole state was the map of balances. */
final class SnapshotMigration implements StateMachine<Reply>, Timed.Delegate {
    private final Accounts accounts;
    private final StateMachine<Reply> machine;

    SnapshotMigration(Accounts accounts) {
        this.accounts = accounts;
        machine = TypedNode.stateMachine(accounts);
    }

    /** Each form is unreadable as the other: a state holds maps, and a map of balances holds numbers. */
    @Override
    public void restore(InputStream state) throws IOException {
        final byte[] bytes = state.readAllBytes();
        try {
            machine.restore(new ByteArrayInputStream(bytes));
        } catch (IllegalArgumentException noState) {
            try {
                TypedNode.stateMachine(new BalancesReader(accounts)).restore(new ByteArrayInputStream(bytes));
            } catch (IllegalArgumentException noBalances) {
                noState.addSuppressed(noBalances);
                throw noState;
            }
        }
    }

    @Override
    public Reply apply(long index, long term, DirectBuffer command, int offset, int length) {
        return machine.apply(index, term, command, offset, length);
    }

    @Override
    public String describe(DirectBuffer command, int offset, int length) {
        return machine.describe(command, offset, length);
    }

    @Override
    public Optional<View> freeze() {
        return machine.freeze();
    }

    @Override
    public Timed timed() {
        return accounts;
    }

    /** Names the type of the former snapshots. */
    private record BalancesReader(Accounts accounts) implements TypedMachine<Command, Reply, TreePMap<String, Long>> {
        @Override
        public Reply apply(Command command) {
            return accounts.apply(command);
        }

        @Override
        public TreePMap<String, Long> snapshot() {
            return accounts.snapshot().balances();
        }

        @Override
        public void restore(TreePMap<String, Long> balances) {
            accounts.restore(new Accounts.State(balances, TreePMap.empty(), 0));
        }
    }
}
