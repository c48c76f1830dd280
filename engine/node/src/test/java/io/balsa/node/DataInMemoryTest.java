package io.balsa.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;

import io.balsa.harness.Poll;
import io.balsa.mmap.shared.Mounts;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.internal.MemoryDir;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A start warns once where a restart of the computer would lose the data. */
@Tag("system")
class DataInMemoryTest {
    private static final StateMachine<Long> MACHINE = (index, term, command, offset, length) -> index;
    private static final String END = "the end";

    @Test
    void tmpfsDrawsOneWarning(@TempDir(factory = MemoryDir.class) Path dir) throws IOException {
        assertEquals(warningOf(dir, "tmpfs"), linesOf(() -> DataInMemory.warnOf("local-0", dir, "tmpfs")));
        assertAStartJudges(dir);
    }

    @Test
    void aDiskDrawsNone(@TempDir Path dir) throws IOException {
        assertEquals(List.of(), linesOf(() -> DataInMemory.warnOf("local-0", dir, "ext4")));
        assertAStartJudges(dir);
    }

    /** Checks a start on the file system that this computer has there. */
    private static void assertAStartJudges(Path dir) throws IOException {
        final String type = Mounts.typeOf(dir);
        assertEquals(type.matches("(dev)?tmpfs|ramfs") ? warningOf(dir.resolve("node0"), type) : List.of(),
            linesOf(() -> LocalGroup.start(1, dir, member -> member.start(MACHINE)).close()));
    }

    private static List<String> warningOf(Path dir, String type) {
        return List.of("WARNING local-0: " + dir + " is on " + type + ", which is memory: a restart of "
            + "the machine loses this member's log and vote; keep data that matters on a disk");
    }

    private static List<String> linesOf(Runnable action) {
        final Logger logger = Logger.getLogger(DataInMemory.class.getName());
        final List<String> lines = new CopyOnWriteArrayList<>();
        logger.setFilter(line -> !lines.add(line.getLevel() + " " + line.getMessage()));
        try {
            action.run();
            GuardedLogger.of(DataInMemory.class).log(System.Logger.Level.WARNING, END);
            Poll.await("all lines arrive", () -> lines.remove("WARNING " + END));
        } finally {
            logger.setFilter(null);
        }
        return lines;
    }
}
