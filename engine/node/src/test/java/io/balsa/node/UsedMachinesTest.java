package io.balsa.node;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.RaftNode;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.FreePorts;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts members with state machines that have run before, and have no snapshots. */
@Tag("system")
final class UsedMachinesTest {
    @TempDir
    private Path dir;

    private static class Count implements StateMachine<Long> {
        private long commands;

        @Override
        public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
            return ++commands;
        }
    }

    /** Has no field of its own. */
    private static final class InheritedCount extends Count {}

    private RaftNode<Long> start(String name, StateMachine<Long> machine) {
        return BalsaNode.development(dir.resolve(name)).start(ExactlyOnce.of(machine, Codec.LONG));
    }

    /** Starts a member, and returns its reply to one command. */
    private long runOnce(String name, StateMachine<Long> machine) {
        try (RaftNode<Long> node = start(name, machine)) {
            return node.submit(new byte[1], PATIENCE).orElseThrow();
        }
    }

    @Test
    void aRestartWithTheSameObjectIsRefusedAndFreesTheDirectory() {
        final Count used = new InheritedCount();
        assertEquals(1, runOnce("a", used));

        assertEquals("this " + InheritedCount.class.getName() + " was used before, and no snapshot in "
            + dir.resolve("a") + " replaces its state before entry 1; give a new instance",
            assertThrows(RaftException.class, () -> start("a", used)).getMessage());
        assertEquals(1, used.commands);
        assertEquals(2, runOnce("a", new Count()));
    }

    @Test
    void soIsAStartOnTheEmptiedDirectory() throws IOException {
        final Count used = new Count();
        assertEquals(1, runOnce("a", used));
        Files.move(dir.resolve("a"), dir.resolve("aside"));

        assertThrows(RaftException.class, () -> start("a", used));
        assertThrows(RaftException.class, () -> start("a", used), "the first attempt has formatted the directory");
        assertEquals(1, runOnce("a", new Count()));
    }

    @Test
    void aMemberThatGotNoEntryMayStartAgainWithItsObject() {
        final Map<Integer, String> members =
            Map.of(0, "127.0.0.1:" + FreePorts.neighbours(2), 1, "127.0.0.1:" + FreePorts.neighbours(2));
        final Count waiting = new Count();
        for (int start = 0; start < 2; start++) {
            try (RaftNode<Long> node = BalsaNode.of(0, members, dir.resolve("a")).bootstrap(true).start(waiting)) {
                assertEquals(0, node.status().lastIndex());
            }
        }
    }

    @Test
    void aMachineWithoutFieldsMayRunAgain() {
        final StateMachine<Long> stateless = (index, term, command, offset, length) -> 7L;
        assertEquals(7, runOnce("a", stateless));
        assertEquals(7, runOnce("a", stateless));
    }

    @Test
    void membersMayShareAnObject() {
        final long[] reply = {7};
        final StateMachine<Long> shared = (index, term, command, offset, length) -> reply[0];
        assertEquals(7, runOnce("a", shared));
        assertEquals(7, runOnce("b", shared));
    }
}
