package io.balsa.mmap.shared.tools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.internal.directory.DirectoryLock;
import io.balsa.mmap.internal.directory.GenerationFile;
import io.balsa.mmap.internal.directory.Removal;
import io.balsa.mmap.internal.directory.Tombstones;
import io.balsa.mmap.internal.directory.VoteFile;
import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.mmap.internal.recovery.GroupInspection;
import io.balsa.mmap.internal.recovery.StoredClusterId;
import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.mmap.shared.GroupFolder;
import io.balsa.mmap.shared.Presence;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.shared.GroupId;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.StorageException;

/**
 * Lists and deletes the directories of a host's groups, and keeps deleted generations (see {@code GroupId}) from
 * starting. This class is the log's part of {@code BalsaHost}, and no API. Calls for one name must not overlap.
 *
 * <p>A deletion forces the tombstone {@code .deleted/NAME+removing}, removes the files, and replaces the tombstone by
 * {@code .deleted/NAME+removed}. The group is whole until the first step is durable, and gone from then on: every call
 * that writes first finishes a removal that was cut short.
 */
public final class GroupDirectories {
    private static final System.Logger LOGGER = GuardedLogger.of(GroupDirectories.class);

    private final Path root;
    private final Tombstones tombstones;
    private final int hostId;
    private final Consumer<GroupId> onDeleted;
    private final Disk disk;

    /** Takes the host's directory. {@code onDeleted} is told of each durable tombstone, perhaps several times. */
    public GroupDirectories(Path root, int hostId, Consumer<GroupId> onDeleted) {
        this(root, hostId, onDeleted, RealDisk.REAL);
    }

    public GroupDirectories(Path root, int hostId, Consumer<GroupId> onDeleted, Disk disk) {
        this.root = root;
        this.hostId = hostId;
        this.onDeleted = onDeleted;
        this.disk = disk;
        tombstones = new Tombstones(root.resolve(".deleted"), disk);
    }

    /**
     * Finishes the removals that were cut short, and passes every tombstone to {@code onDeleted}, the oldest first. A
     * failure of the files is only logged, so that the other groups can run.
     *
     * @throws RaftException when the thread is interrupted, or the process lacks descriptors or memory
     */
    public void recover() {
        try {
            tombstones.names().forEach(this::recover);
        } catch (IOException e) {
            warnOrThrow(failure(tombstones.folder() + " cannot be read", e));
        }
    }

    private void recover(String name) {
        try {
            finishedTombstone(name).ifPresent(onDeleted);
        } catch (IOException e) {
            warnOrThrow(failure("the deletion of group " + name + " cannot be finished", e));
        } catch (RaftException e) {
            warnOrThrow(e);
        }
    }

    /** Returns the sorted names of all that lies in the host's directory, which need not exist. */
    public List<String> names() {
        try {
            if (Files.notExists(root, LinkOption.NOFOLLOW_LINKS)) {
                return List.of();
            }
            return disk.list(root, "*").stream().map(entry -> entry.getFileName().toString()).sorted().toList();
        } catch (IOException e) {
            throw failure("the groups in " + root + " cannot be listed", e);
        }
    }

    /**
     * Reads the directory of a group, and changes nothing. Returns empty if it holds no member, or a deleted one.
     *
     * @throws RaftException when the thread is interrupted, or the process lacks descriptors or memory
     */
    public Optional<GroupFolder> inspect(String name) {
        try {
            return new GroupInspection(root, name, hostId, tombstones, disk).run();
        } catch (IOException | OutOfMemoryError e) {
            throw failure("group " + name + " in " + root + " cannot be listed", e);
        }
    }

    /**
     * Checks that the member {@code wanted} may start, and notes its generation in its directory. A directory that is
     * formatted for another cluster id stays unchanged.
     *
     * @throws RaftException when that generation or a later one is deleted, the cluster id is that of the last deleted
     *                       one, the directory holds another generation, or the disk fails
     */
    public void admit(GroupId wanted) {
        final String refusal = "generation " + wanted.generation() + " of group " + wanted.name() + " cannot start";
        final Path dir = root.resolve(wanted.name());
        try {
            final Optional<GroupId> deleted = finishedTombstone(wanted.name());
            if (deleted.isPresent() && deleted.get().generation() >= wanted.generation()) {
                throw new RaftException(refusal + ": host " + hostId + " has deleted it; to use the name again, give"
                    + " BalsaNode.generation a number above " + deleted.get().generation() + " on all hosts");
            }
            if (deleted.isPresent() && deleted.get().clusterId() == wanted.clusterId()) {
                throw new RaftException(refusal + ": cluster id " + Long.toHexString(wanted.clusterId())
                    + " is that of a deleted generation; leave clusterId out");
            }
            final Optional<GroupId> stored = stored(wanted.name(), wanted.generation());
            if (stored.isPresent() && stored.get().generation() != wanted.generation()) {
                throw new RaftException(refusal + ": directory " + dir + " holds generation "
                    + stored.get().generation() + "; give that number to BalsaNode.generation, or, if this host has"
                    + " missed its deletion, call " + stored.get().deleteCall() + " first");
            }
            // The note confirms the directory, so a wrong id must leave it alone even if the vote file is lost.
            if (StoredClusterId.in(dir, disk).orElse(wanted.clusterId()) == wanted.clusterId()) {
                noteGeneration(dir, wanted);
            }
        } catch (IOException e) {
            throw failure(refusal, e);
        }
    }

    /** A missing file stands for generation 0 with its derived cluster id. */
    private void noteGeneration(Path dir, GroupId id) throws IOException {
        final Path file = GenerationFile.in(dir);
        if (!GenerationFile.read(file, id.name(), disk).orElse(GroupId.of(id.name(), 0)).equals(id)) {
            disk.createDirectories(dir);
            GenerationFile.write(file, id, disk);
        }
    }

    /**
     * Deletes this generation of a group and all earlier ones. The directory of a later generation stays.
     *
     * @throws RaftException when the directory is open or another host's, its generation is unknown, or the disk fails
     */
    public void delete(String name, long generation) {
        final Path dir = root.resolve(name);
        try {
            final long deletedUpTo = finishedTombstone(name).map(GroupId::generation).orElse(-1L);
            final Optional<GroupId> stored = stored(name, generation);
            if (deletedUpTo >= generation && stored.filter(id -> id.generation() <= generation).isEmpty()) {
                disk.forceDirectory(tombstones.folder()); // An earlier call may have failed at this last step.
                return;
            }
            Removal.requireVolumes(dir);
            StoredClusterId.identityIn(dir, disk).ifPresent(identity -> requireKnown(dir, identity, stored));
            if (!Presence.exists(root)) {
                disk.createDirectories(root);
                disk.forceDirectory(root.toRealPath().getParent());
            }
            disk.createDirectories(tombstones.folder());
            disk.forceDirectory(root);
            final GroupId named = GroupId.of(name, generation);
            if (stored.orElse(named).generation() > generation) {
                GenerationFile.write(tombstones.removed(name), named, disk);
                onDeleted.accept(named);
            } else {
                remove(new GroupId(name, Math.max(generation, deletedUpTo), stored.orElse(named).clusterId()));
            }
        } catch (IOException e) {
            throw failure("the deletion of group " + name + " in " + root + " is not complete", e);
        }
    }

    private void requireKnown(Path dir, Storage.Identity identity, Optional<GroupId> stored) {
        if (identity.nodeId() != hostId) {
            throw new RaftException("directory " + dir + " is not deleted: it belongs to host " + identity.nodeId()
                + ", not to host " + hostId + "; give each host its own directory");
        }
        if (stored.isEmpty()) {
            throw new RaftException("directory " + dir + " is not deleted: its cluster id "
                + Long.toHexString(identity.clusterId()) + " tells no generation, as after a restore; start its"
                + " member first, or move the directory away");
        }
    }

    /** Returns the group in the directory {@code name}; empty if there is none, or its generation is unknown. */
    private Optional<GroupId> stored(String name, long likelyGeneration) throws IOException {
        final Path dir = root.resolve(name);
        if (MmapStorage.isEmpty(dir)) {
            return Optional.empty();
        }
        final Optional<GroupId> noted = GenerationFile.read(GenerationFile.in(dir), name, disk);
        if (noted.isEmpty() && !Presence.exists(VoteFile.path(dir)) && SegmentFiles.list(dir).isEmpty()) {
            return Optional.empty();
        }
        final GroupId first = GroupId.of(name, 0);
        for (final GroupId id : List.of(noted.orElse(first), first, GroupId.of(name, likelyGeneration))) {
            if (!holdsOtherCluster(id)) {
                return Optional.of(id);
            }
        }
        return Optional.empty();
    }

    /** Tells whether the directory of {@code id} has a readable vote file with a different cluster id. */
    private boolean holdsOtherCluster(GroupId id) throws IOException {
        return StoredClusterId.identityIn(root.resolve(id.name()), disk)
            .filter(found -> found.clusterId() != id.clusterId()).isPresent();
    }

    /** Finishes a removal that was cut short, and returns the last deleted generation of {@code name}, if any. */
    private Optional<GroupId> finishedTombstone(String name) throws IOException {
        final Optional<GroupId> unfinished = tombstones.unfinished(name);
        if (unfinished.isPresent()) {
            remove(unfinished.get());
        }
        return tombstones.finished(name);
    }

    /** Keeps the files of a directory with another cluster id. Throws if the directory is locked. */
    @SuppressWarnings("try") // The lock is only held.
    private void remove(GroupId id) throws IOException {
        final Path dir = root.resolve(id.name());
        final Path removing = tombstones.removing(id.name());
        // After a crash, an operator may have restored another group into this place.
        final boolean hasFiles = Presence.isDirectory(dir) && !holdsOtherCluster(id);
        try (DirectoryLock lock = hasFiles ? DirectoryLock.acquire(dir, disk) : null) {
            if (Presence.exists(removing)) {
                disk.forceDirectory(tombstones.folder());
            } else {
                GenerationFile.write(removing, id, disk);
            }
            onDeleted.accept(id);
            Removal.requireVolumes(dir);
            if (hasFiles) {
                Removal.removeFiles(dir, disk);
            }
        }
        if (hasFiles) {
            Removal.removeFolders(dir, disk);
            if (!MmapStorage.isEmpty(dir)) {
                warn("group " + id.name() + " is deleted, but " + dir + " holds files that are not Balsa's; remove"
                    + " them before the name is used again");
            }
        }
        GenerationFile.write(tombstones.removed(id.name()), id, disk);
        disk.delete(removing);
        disk.forceDirectory(tombstones.folder());
    }

    private static StorageException failure(String what, Throwable cause) {
        return new StorageException(what + ": " + FileFailures.explain(cause,
            "check that its volumes are mounted, and their space and rights, and try again"), cause);
    }

    private static void warnOrThrow(RaftException failure) {
        if (FileFailures.isOfProcess(failure)) {
            throw failure;
        }
        warn(String.valueOf(failure.getMessage()));
    }

    private static void warn(String line) {
        LOGGER.log(System.Logger.Level.WARNING, line);
    }
}
