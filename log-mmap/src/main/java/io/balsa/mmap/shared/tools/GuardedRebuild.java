package io.balsa.mmap.shared.tools;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.mmap.internal.recovery.ReadableMembers;
import io.balsa.mmap.internal.recovery.Rebuild;
import io.balsa.mmap.shared.RebuildGuard;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.shared.StateMark;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Storage.Identity;
import io.balsa.raft.spi.Storage.Standing;
import org.jspecify.annotations.NullMarked;

/** Acts as {@link MmapStorage#rebuildIfDamaged(Path, long, int, Durability)} does, unless {@code guard} refuses. */
@NullMarked
public record GuardedRebuild(Path dir, long clusterId, int nodeId, Durability durability, RebuildGuard guard) {
    /** Empties the damaged directory of a state in memory, and returns its new standing; empty if it is sound. */
    public Optional<Standing> ifDamaged() {
        return Rebuild.prepareIfDamaged(dir, clusterId, nodeId, durability, guard, RealDisk.REAL);
    }

    /** Does the same for a state on disk. The guard is asked unless {@code mark} keeps that state. */
    public Optional<Standing> ifDamaged(Optional<StateMark> mark) {
        return Rebuild.prepareIfDamaged(dir, clusterId, nodeId, durability, mark, guard, RealDisk.REAL);
    }

    /**
     * Returns the membership that a guard would be given, and changes nothing.
     *
     * @throws RaftException when a failure other than damage keeps a file from being read
     */
    public static Optional<Membership> membersIn(Path dir, Optional<StateMark> mark) {
        try {
            return ReadableMembers.of(dir, MmapStorage.identityOf(dir).map(Identity::storeId), mark, segment -> {},
                RealDisk.REAL);
        } catch (IOException e) {
            throw unreadable(dir, e);
        }
    }

    /**
     * Returns whether the log is missing or shows damage, and so may hide a later membership than {@link #membersIn}
     * finds. It changes nothing, and throws as that method does.
     */
    public static boolean hasDamagedLog(Path dir) {
        try {
            return ReadableMembers.hasDamagedLog(dir, RealDisk.REAL);
        } catch (IOException e) {
            throw unreadable(dir, e);
        }
    }

    private static RaftException unreadable(Path dir, IOException cause) {
        return new RaftException("directory " + dir + " cannot be read: "
            + FileFailures.explain(cause, "check its path and rights"), cause);
    }
}
