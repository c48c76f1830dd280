package bank;

import java.io.IOException;
import java.nio.file.Path;
import java.util.random.RandomGenerator;

import bank.Accounts.Deposit;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.contract.OnDiskContract;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.TypedNode;

class AccountsTest extends OnDiskContract<Long> {
    private static final RecordCodec<Deposit> DEPOSITS = RecordCodec.of(Deposit.class);

    @Override
    protected StateMachine<Long> newMachine(Path dir) throws IOException {
        return TypedNode.stateMachine(new Accounts(dir));
    }

    @Override
    protected byte[] command(RandomGenerator random, long number) {
        final byte[] receipt = new byte[random.nextInt(100)];
        random.nextBytes(receipt);
        return DEPOSITS.encode(new Deposit(random.nextLong(-300, 300), random.nextLong(1, 100), receipt));
    }
}
