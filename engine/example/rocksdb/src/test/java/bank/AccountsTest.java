package bank;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.random.RandomGenerator;

import bank.Accounts.Deposit;
import io.balsa.raft.spi.OnDisk;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.contract.OnDiskContract;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.TypedNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

    @Test
    void callsThatOutlastTheCloseAreRefused(@TempDir Path dir) throws IOException {
        final Accounts accounts = new Accounts(dir);
        final OnDisk.Force force = accounts.checkpoint(new byte[1]);
        final StateMachine.View view = accounts.freeze();
        accounts.close();
        assertThrows(IllegalStateException.class, force::run);
        assertThrows(IllegalStateException.class, () -> accounts.checkpoint(new byte[1]));
        assertThrows(IllegalStateException.class, () -> view.writeTo(OutputStream.nullOutputStream()));
        view.release();
    }
}
