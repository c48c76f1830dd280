package bank;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;

import bank.Accounts.Deposit;
import io.balsa.raft.spi.StateMachine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A copy of the device beneath ext4 stands for a power failure. Needs root and loop devices. */
class PowerFailureTest {
    @TempDir
    private Path dir;

    /** The kernel may write a mark back at any time, so all before it must be on the device by then. */
    @Test
    void whatWasCommittedBeforeAMarkIsDurableWithoutAForce() throws Exception {
        assumeTrue(shell("truncate -s 300M live.img && mkfs.ext4 -q live.img && mkdir live cut"
            + " && mount -o loop live.img live"));
        try (Accounts accounts = new Accounts(dir.resolve("live/state"))) {
            accounts.clear();
            accounts.restore(stateWith(new Deposit(1, 10, new byte[0])));
            accounts.checkpoint(new byte[] {1});
            assertEquals(10, balanceAfterAPowerFailure(1), "the parts of a restore");
            accounts.apply(new Deposit(2, 20, new byte[0]));
            accounts.checkpoint(new byte[] {2});
            accounts.checkpoint(new byte[] {3});
            assertEquals(20, balanceAfterAPowerFailure(2), "an earlier checkpoint");
        } finally {
            shell("umount live");
        }
    }

    private ByteArrayInputStream stateWith(Deposit deposit) throws IOException {
        try (Accounts other = new Accounts(dir.resolve("other"))) {
            other.apply(deposit);
            other.checkpoint(new byte[1]);
            final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            final StateMachine.View view = other.freeze();
            view.writeTo(bytes);
            view.release();
            return new ByteArrayInputStream(bytes.toByteArray());
        }
    }

    private long balanceAfterAPowerFailure(long account) throws Exception {
        assertTrue(shell("rm -f cut.img && cp --sparse=always live.img cut.img && mount -o loop cut.img cut"));
        try (Accounts accounts = new Accounts(dir.resolve("cut/state"))) {
            return accounts.balance(account);
        } finally {
            shell("umount cut");
        }
    }

    private boolean shell(String script) throws IOException, InterruptedException {
        return new ProcessBuilder("sh", "-c", script).directory(dir.toFile()).start().waitFor() == 0;
    }
}
