package io.balsa.mmap.shared.tools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.balsa.mmap.internal.directory.CommittedFile;
import io.balsa.mmap.internal.directory.DirectoryLock;
import io.balsa.mmap.internal.directory.FoundingFile;
import io.balsa.mmap.internal.directory.PastFile;
import io.balsa.mmap.internal.directory.StoreMarker;
import io.balsa.mmap.internal.directory.VoteFile;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.mmap.internal.recovery.Recovered;
import io.balsa.mmap.internal.recovery.Recovery;
import io.balsa.mmap.internal.snapshot.SnapshotDirectory;
import io.balsa.mmap.internal.snapshot.SnapshotReader;
import io.balsa.mmap.shared.DataFolder;
import io.balsa.mmap.shared.Presence;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Storage;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * Reads the directory of a stopped node in place, and changes nothing in it. It holds the directory's lock until it is
 * closed, unless the lock file is missing or read-only; a running node then goes unnoticed.
 *
 * @param founding unknown if its note is damaged
 * @param snapshots those whose header and footer are sound, oldest first; their chunks may be damaged
 * @param committed the entry that the last clean stop knew to be committed
 * @param past the bytes that {@link Storage#past} would return
 */
@NullMarked
public record StoppedDirectory(Path path, Storage.Identity identity, long term, boolean isSecondFounding,
                               Storage.Founding founding, List<SnapshotCopy> snapshots, StoredLog log,
                               Optional<Storage.Committed> committed, DirectBuffer past, Optional<DirectoryLock> lock)
    implements AutoCloseable {
    private static final System.Logger LOGGER = GuardedLogger.of(StoppedDirectory.class);

    /**
     * Opens a directory whose log must be whole.
     *
     * @throws LogCorruptException when its vote or its log is damaged
     * @throws RaftException when {@code dir} is no node's, lacks a volume, or is locked
     */
    public static StoppedDirectory open(Path dir) throws IOException {
        return open(dir, false);
    }

    /** Opens a directory that may have been copied while its node ran, so that its log may lack the end. */
    public static StoppedDirectory openCopy(Path dir) throws IOException {
        return open(dir, true);
    }

    /** Stands for a directory that is lost: it has neither entries nor snapshots. */
    public static StoppedDirectory lost(Path dir, Storage.Identity identity, long term) {
        return new StoppedDirectory(dir, identity, term, false, Storage.Founding.UNKNOWN, List.of(), StoredLog.empty(),
            Optional.empty(), new UnsafeBuffer(new byte[0]), Optional.empty());
    }

    private static StoppedDirectory open(Path dir, boolean mayBeCopy) throws IOException {
        if (!Presence.exists(VoteFile.path(dir))) {
            throw new RaftException("directory " + dir + " holds no server; give the directory of a node");
        }
        final Optional<DirectoryLock> lock = lock(dir, mayBeCopy);
        try {
            DataFolder.requireVolumes(dir);
            final VoteFile.Slot slot = VoteFile.read(dir);
            final Storage.Identity owner = slot.identity();
            return new StoppedDirectory(dir, owner, slot.currentTerm(),
                StoreMarker.SECOND_FOUNDING.names(dir, owner.storeId(), RealDisk.REAL),
                FoundingFile.readIfSound(dir, owner.storeId(), RealDisk.REAL).orElse(Storage.Founding.UNKNOWN),
                listSnapshots(dir, owner.clusterId()), StoredLog.of(scan(dir, slot, mayBeCopy), owner.storeId()),
                CommittedFile.peek(dir, owner, slot.bootCounter(), RealDisk.REAL),
                new UnsafeBuffer(PastFile.peek(dir, owner.storeId(), slot.bootCounter(), RealDisk.REAL)), lock);
        } catch (IOException | RuntimeException | Error e) {
            release(lock);
            throw e;
        }
    }

    private static Optional<DirectoryLock> lock(Path dir, boolean mayBeCopy) throws IOException {
        if (!Files.isWritable(dir.resolve("lock"))) { // a volume that is mounted read-only, or a copy without the file
            return Optional.empty();
        }
        try {
            return Optional.of(DirectoryLock.acquire(dir, RealDisk.REAL));
        } catch (RaftException inUse) {
            throw mayBeCopy ? new RaftException("directory " + dir + " is in use by its member or another replay; copy"
                + " it with `cp -RL`, and replay the copy", inUse) : inUse;
        }
    }

    private static Recovered scan(Path dir, VoteFile.Slot slot, boolean mayBeCopy) throws IOException {
        try {
            return Recovery.scan(dir, slot, RealDisk.REAL).recovered();
        } catch (LogCorruptException damage) {
            if (!mayBeCopy) {
                throw damage;
            }
            final Recovered start = Recovery.scanStart(dir, slot.identity(), RealDisk.REAL).recovered();
            LOGGER.log(System.Logger.Level.WARNING, "the log in " + dir + " ends at entry " + start.lastIndex()
                + ", and its member had more: that is normal in a copy of a running member, and damage otherwise");
            return start;
        }
    }

    private static List<SnapshotCopy> listSnapshots(Path dir, long clusterId) throws IOException {
        final List<SnapshotCopy> found = new ArrayList<>();
        for (final Path file : SnapshotDirectory.list(SnapshotDirectory.of(dir))) {
            try (SnapshotReader reader = SnapshotReader.open(file, RealDisk.REAL)) {
                found.add(SnapshotCopy.of(file, SnapshotDirectory.check(file, reader, clusterId)));
            } catch (LogCorruptException damage) {
                LOGGER.log(System.Logger.Level.WARNING, "snapshot " + file + " is damaged or foreign, and is left out");
            }
        }
        return List.copyOf(found);
    }

    private static void release(Optional<DirectoryLock> lock) throws IOException {
        if (lock.isPresent()) {
            lock.get().close();
        }
    }

    @Override
    public void close() throws IOException {
        try (log) {
            release(lock);
        }
    }
}
