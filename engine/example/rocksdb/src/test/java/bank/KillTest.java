package bank;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kills members while deposits are under way. Each reply is a balance, so a lost or repeated deposit shows at once. */
class KillTest {
    private static final int BATCH = 300;

    @TempDir
    private Path dir;
    private Members members;
    private long balance;

    @AfterEach
    void killAll() {
        members.close();
    }

    @Test
    @Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void eachDepositCountsOnceWhoeverIsKilled() throws IOException {
        members =
            new Members(dir, "-XX:TieredStopAtLevel=1", "-Dbank.checkpointBytes=4096", "-Dbank.keepLogBytes=4096");
        members.found();

        for (int victim = 0; victim < Members.COUNT; victim++) {
            final int teller = (victim + 1) % Members.COUNT;
            sendBatch(teller);
            receive(teller, BATCH / 3);
            members.kill(victim);
            receive(teller, BATCH - BATCH / 3);
            members.ask(teller, "fill " + (1_000 + 100 * victim) + " 100 4096"); // the log moves on without the victim
            members.start(victim);
            assertEquals(balance, members.ask(victim, "balance 1"));
            assertEquals(1, members.ask(victim, "balance " + (1_099 + 100 * victim)));
        }

        sendBatch(0);
        receive(0, BATCH / 3);
        members.close();
        for (int id = 0; id < Members.COUNT; id++) {
            members.start(id);
        }
        final long kept = members.ask(0, "deposit 1 0");
        assertTrue(kept >= balance && kept <= balance + BATCH - BATCH / 3, kept + " after " + balance);
        balance = kept;

        members.kill(2);
        Files.move(members.dirOf(2).resolve("state"), dir.resolve("lost-state"));
        Files.move(members.dirOf(2).resolve("raft/snapshots"), dir.resolve("lost-snapshots")); // mostly empty
        members.start(2);
        final String log = members.awaitEnd(2);
        assertTrue(log.contains("but the state on disk covers entries up to"), log);
        members.start(2, "-Dbank.rebuild=true");
        for (int id = 0; id < Members.COUNT; id++) {
            assertEquals(balance, members.ask(id, "balance 1"));
        }
        assertTrue(members.ask(2, "installed") > 0);
        members.stop();
    }

    private void sendBatch(int teller) throws IOException {
        for (int i = 0; i < BATCH; i++) {
            members.send(teller, "deposit 1 1");
        }
    }

    private void receive(int teller, int replies) throws IOException {
        for (int i = 0; i < replies; i++) {
            assertEquals(++balance, members.receive(teller));
        }
    }
}
