package io.balsa.kv.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.balsa.kv.store.CommandWords;
import io.balsa.mmap.shared.tools.StoppedDirectory;
import io.balsa.mmap.shared.tools.StoredLog;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.RaftLog;
import org.agrona.concurrent.UnsafeBuffer;

/** Names the commands on both sides of the entry at which a rescue ends, so that an operator sees a wrong index. */
final class RescueEdge {
    private RescueEdge() {
    }

    /** Returns one line for the last command up to {@code index}, and one for the first after it. */
    static List<String> describe(Path dir, long index) {
        try (StoppedDirectory stopped = StoppedDirectory.open(dir)) {
            return List.of("last command kept: " + nearest(stopped.log(), index, -1).orElse("none in the log"),
                "first command left out: " + nearest(stopped.log(), index + 1, 1).orElse("none"));
        } catch (IOException | RaftException e) { // the backup is saved all the same
            return List.of("the commands beside entry " + index + " cannot be shown: " + Causes.of(e));
        }
    }

    private static Optional<String> nearest(StoredLog log, long start, int step) {
        final List<String> found = new ArrayList<>();
        for (long at = start; found.isEmpty() && at >= log.firstIndex() && at <= log.lastIndex(); at += step) {
            log.read(at, at, (index, term, kind, buffer, offset, length) -> {
                if (kind == RaftLog.COMMAND) {
                    found.add("entry " + index + ", "
                        + CommandWords.nameOf(new UnsafeBuffer(buffer, offset, length)).orElse(length + " bytes"));
                }
                return true;
            });
        }
        return found.stream().findFirst();
    }
}
