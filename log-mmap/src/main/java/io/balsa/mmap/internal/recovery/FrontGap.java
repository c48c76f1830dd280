package io.balsa.mmap.internal.recovery;

import java.nio.file.Path;
import java.util.Optional;

import io.balsa.mmap.internal.directory.FoundingFile;
import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.segment.SegmentFiles;

/**
 * Finds the gap between a member's stored state and its log. Either the log begins too late for that state, or there is
 * no state, and the log's commands build on the group's {@linkplain FoundingFile first state}.
 */
public final class FrontGap {
    private FrontGap() {
    }

    /**
     * Returns one line about the gap, with its cure, or empty if the log continues the state.
     *
     * @param coveredIndex the last entry that an intact snapshot or a mark covers, or 0
     * @throws io.balsa.raft.spi.LogCorruptException when the note of the founding is damaged
     */
    public static Optional<String> in(Path dir, long storeId, Recovered log, long coveredIndex, Disk disk) {
        final long firstIndex = FoundingFile.read(dir, storeId, disk).firstIndex();
        final String subject = "the log in " + SegmentFiles.logDirectory(dir);
        final String cure = "; start this node with BalsaNode.rebuild(true), so that its peers restore it";
        if (log.firstIndex() - 1 > coveredIndex) {
            return Optional.of(subject + " begins with entry " + log.firstIndex() + ", but the newest whole snapshot"
                + " ends with entry " + coveredIndex + ": what is between them is lost" + cure);
        }
        if (coveredIndex == 0 && firstIndex > 0 && log.hasCommands()) {
            return Optional.of(subject + " builds on the group's first state, but the snapshot of entry " + firstIndex
                + " that held it is lost" + cure);
        }
        return Optional.empty();
    }
}
