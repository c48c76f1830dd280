package io.balsa.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;

import io.balsa.mmap.shared.Mounts;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.MemoryDir;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A start warns once where a restart of the machine would lose the data. */
class DataInMemoryTest {
    @Test
    void tmpfsDrawsOneWarning(@TempDir(factory = MemoryDir.class) Path dir) throws IOException {
        assumeTrue(Mounts.typeOf(dir).equals("tmpfs"), "needs room in /dev/shm");
        assertEquals(List.of("WARNING local-0: " + dir.resolve("node0") + " is on tmpfs, which is memory: a restart of "
            + "the machine loses this member's log and vote; keep data that matters on a disk"), linesOfAStart(dir));
    }

    @Test
    void aDiskDrawsNone(@TempDir Path dir) throws IOException {
        assumeFalse(Mounts.typeOf(dir).equals("tmpfs"), "needs temporary files on a disk");
        assertEquals(List.of(), linesOfAStart(dir));
    }

    private static List<String> linesOfAStart(Path dir) {
        final Logger logger = Logger.getLogger(DataInMemory.class.getName());
        final List<String> lines = new CopyOnWriteArrayList<>();
        final StateMachine<Long> machine = (index, term, command, offset, length) -> index;
        logger.setFilter(line -> lines.add(line.getLevel() + " " + line.getMessage()));
        try {
            LocalGroup.start(1, dir, member -> member.start(machine)).close();
        } finally {
            logger.setFilter(null);
        }
        return lines;
    }
}
