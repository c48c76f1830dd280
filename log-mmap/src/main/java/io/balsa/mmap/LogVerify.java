package io.balsa.mmap;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

import io.balsa.mmap.internal.directory.NodeFolder;
import io.balsa.mmap.internal.directory.StoreMarker;
import io.balsa.mmap.internal.directory.VoteFile;
import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.mmap.internal.recovery.FrontGap;
import io.balsa.mmap.internal.recovery.Recovered;
import io.balsa.mmap.internal.recovery.Recovery;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.RaftException;
import org.jspecify.annotations.NullMarked;

/**
 * Checks a node's directory as a start would, without a lock and without changing anything, so it may be used beside a
 * running node.
 */
@NullMarked
public final class LogVerify {
    private LogVerify() {
    }

    /**
     * Reads the whole log and checks checksums, sequence, identity and completeness. It also checks that a snapshot
     * covers the compacted entries and the group's first state, but leaves its content to {@link SnapshotVerify}. A
     * state on disk may stand for that snapshot, so only its member's start checks this. A tail torn by a crash is no
     * problem: it was never durable.
     *
     * @param dir a node's directory
     * @return one line with the first problem that would keep a node from starting; empty when all is well
     * @throws RaftException when the directory holds no server or cannot be read at all
     */
    public static List<String> verify(Path dir) {
        return verify(dir, true, RealDisk.REAL);
    }

    /** Verifies the log as {@link #verify} does, but does not require a snapshot for its compacted entries. */
    static List<String> verifyLog(Path dir) {
        return verifyLog(dir, RealDisk.REAL);
    }

    static List<String> verifyLog(Path dir, Disk disk) {
        return verify(dir, false, disk);
    }

    /** Scans the log, and returns its first damage as one line. With {@code checksFront}, a gap counts too. */
    private static List<String> verify(Path dir, boolean checksFront, Disk disk) {
        NodeFolder.require(dir);
        try {
            final VoteFile.Slot slot = VoteFile.read(dir, disk);
            final Recovered log = Recovery.scan(dir, slot, disk).recovered();
            // A running node compacts its log only after the snapshot exists, so the snapshots are checked second.
            return checksFront ? gapBefore(dir, slot.identity().storeId(), log, disk) : List.of();
        } catch (LogCorruptException e) {
            return List.of(e.getMessage());
        } catch (NoSuchFileException e) {
            throw new RaftException("directory " + dir + " was changed while it was read; run this again", e);
        } catch (IOException e) {
            throw new RaftException("directory " + dir + " cannot be read: "
                + FileFailures.explain(e, "check its path and rights, and the disk's health"), e);
        }
    }

    private static List<String> gapBefore(Path dir, long storeId, Recovered log, Disk disk) throws IOException {
        final long coveredIndex = StoreMarker.STATE_ON_DISK.names(dir, storeId, disk) ? Long.MAX_VALUE
            : SnapshotList.list(dir).stream()
                .mapToLong(item -> item instanceof SnapshotList.Whole whole ? whole.index() : 0).max().orElse(0);
        return FrontGap.in(dir, storeId, log, coveredIndex, disk).stream().toList();
    }
}
