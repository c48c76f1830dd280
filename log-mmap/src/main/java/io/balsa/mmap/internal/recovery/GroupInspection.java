package io.balsa.mmap.internal.recovery;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import java.util.Set;

import io.balsa.mmap.internal.directory.DirectoryLock;
import io.balsa.mmap.internal.directory.FoundersFile;
import io.balsa.mmap.internal.directory.GenerationFile;
import io.balsa.mmap.internal.directory.MembersFile;
import io.balsa.mmap.internal.directory.StoreMarker;
import io.balsa.mmap.internal.directory.Tombstones;
import io.balsa.mmap.internal.directory.VoteFile;
import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.mmap.internal.snapshot.SnapshotDirectory;
import io.balsa.mmap.internal.snapshot.SnapshotReader;
import io.balsa.mmap.shared.DataFolder;
import io.balsa.mmap.shared.GroupFolder;
import io.balsa.mmap.shared.Presence;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.shared.GroupId;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Storage;

/**
 * Reads one folder of a host up to its first trouble, and keeps what it has learned by then. It writes nothing. It
 * never opens the lock file, since closing that would drop the lock of a member that runs in this process.
 *
 * <p>A folder is <i>confirmed</i> if its cluster id follows from its name, or stands in its {@link GenerationFile}. A
 * start writes that file, and its checksum covers the name, so a copy under another name is unconfirmed.
 */
public final class GroupInspection {
    private final String name;
    private final Path dir;
    private final int hostId;
    private final Tombstones tombstones;
    private final Disk disk;
    private Optional<Storage.Identity> identity = Optional.empty();
    private Optional<Long> clusterId = Optional.empty();
    private Optional<GroupId> confirmed = Optional.empty();
    private Set<Integer> founders = Set.of();
    private boolean lacksFounders;

    public GroupInspection(Path root, String name, int hostId, Tombstones tombstones, Disk disk) {
        this.name = name;
        this.hostId = hostId;
        this.tombstones = tombstones;
        this.disk = disk;
        dir = root.resolve(name);
    }

    /** Returns empty if the folder holds no member, or a deleted one. Throws if the process may be at fault. */
    public Optional<GroupFolder> run() throws IOException {
        Optional<String> trouble = Optional.empty();
        try {
            if (!holdsMember()) {
                return Optional.empty();
            }
            identify();
            if (isDeleted()) {
                return Optional.empty();
            }
            requireOwn();
            verify();
        } catch (IOException | RaftException e) {
            if (!isOfFolder(e)) {
                throw e;
            }
            trouble = Optional.of(e instanceof RaftException ? String.valueOf(e.getMessage()) : "directory " + dir
                + " cannot be read: " + FileFailures.explain(e, "check its volumes and rights, and the disk's health"));
        }
        return Optional.of(new GroupFolder(name, confirmed.map(GroupId::generation).orElse(0L),
            confirmed.map(GroupId::clusterId).or(() -> clusterId), confirmed.isPresent(),
            identity.map(Storage.Identity::durability), founders, confirmed.isPresent() && !lacksFounders, trouble));
    }

    /** Tells whether {@code failure} is damage, a lack of rights, a broken path, or a refusal of what was read. */
    private static boolean isOfFolder(Exception failure) {
        final Throwable cause = failure instanceof RaftException ? failure.getCause() : failure;
        return cause == null || cause instanceof AccessDeniedException || FileFailures.isDamage(failure)
            || FileFailures.isUnreachable(failure);
    }

    /** A link that leads nowhere counts as a member, whose volume may be missing. */
    private boolean holdsMember() throws IOException {
        try {
            if (!Files.readAttributes(dir, BasicFileAttributes.class).isDirectory()) {
                return false;
            }
        } catch (NoSuchFileException missing) {
            return Presence.isSymbolicLink(dir);
        }
        return !disk.list(dir, "{vote,members}").isEmpty() || !SegmentFiles.list(dir, disk).isEmpty()
            || !SnapshotDirectory.list(SnapshotDirectory.of(dir)).isEmpty();
    }

    private void identify() throws IOException {
        identity = StoredClusterId.identityIn(dir, disk);
        clusterId = StoredClusterId.in(dir, disk);
        confirmed = GenerationFile.read(GenerationFile.in(dir), name, disk)
            .filter(noted -> clusterId.isEmpty() || hasIdOf(noted))
            .or(() -> Optional.of(GroupId.of(name, 0)).filter(this::hasIdOf));
    }

    private boolean hasIdOf(GroupId id) {
        return clusterId.equals(Optional.of(id.clusterId()));
    }

    private boolean isDeleted() throws IOException {
        // A removal takes the vote file first.
        return tombstones.unfinished(name).filter(deleted -> identity.isEmpty() || isCoveredBy(deleted)).isPresent()
            || tombstones.finished(name).filter(this::isCoveredBy).isPresent();
    }

    private boolean isCoveredBy(GroupId tombstone) {
        return hasIdOf(tombstone) || confirmed.filter(id -> id.generation() <= tombstone.generation()).isPresent();
    }

    /** Throws unless the folder has its volumes, and is this host's member of the group that it is named after. */
    private void requireOwn() throws IOException {
        if (!Presence.exists(dir)) {
            throw new RaftException("the link " + dir + " leads nowhere; mount its volume, or remove the link");
        }
        DataFolder.requireVolumes(dir);
        final int owner = identity.map(Storage.Identity::nodeId).orElse(hostId);
        if (owner != hostId) {
            throw new RaftException("directory " + dir + " belongs to host " + owner + ", not to host " + hostId
                + "; give each host its own directory");
        }
        if (confirmed.isEmpty()) {
            final Optional<String> id = clusterId.map(Long::toHexString);
            throw new RaftException("directory " + dir + " is unconfirmed: its cluster id "
                + (id.isPresent() ? "does not follow from its name" : "is lost")
                + "; undo a mere rename, move a copy out of the host's directory, or else"
                + " start it once as group(\"" + name + "\")"
                + id.map(hex -> ".clusterId(\"" + hex + "\")").orElse("")
                + (identity.isEmpty() ? ".rebuild(true)" : "") + ", with the group's generation"
                + (id.isPresent() ? "" : " and cluster id"));
        }
    }

    private void verify() throws IOException {
        founders = MembersFile.ids(dir, disk);
        final VoteFile.Slot slot = VoteFile.read(dir, disk);
        final Set<Integer> kept = FoundersFile.read(dir, slot.identity().storeId(), disk);
        if (founders.isEmpty()) {
            founders = kept;
        }
        if (DirectoryLock.isHeldByThisProcess(dir)) {
            return; // The member changes these files meanwhile, and reports their damage itself.
        }
        final Recovered log = Recovery.scan(dir, slot, disk).recovered();
        // With a guess at its founders, such a voter could found a second group.
        lacksFounders = slot.identity().voter() && founders.isEmpty() && log.lastIndex() == 0;
        if (lacksFounders) {
            throw new RaftException("directory " + dir + " names no founders, since its first start was cut short;"
                + " repeat that start, with the same members and generation");
        }
        // A state on disk may stand for the snapshots, and only its machine can tell.
        if (!StoreMarker.STATE_ON_DISK.names(dir, slot.identity().storeId(), disk)) {
            final long coveredIndex = verifyNewestSnapshot(slot.identity().clusterId());
            FrontGap.in(dir, slot.identity().storeId(), log, coveredIndex, disk).ifPresent(gap -> {
                throw new RaftException(gap);
            });
        }
    }

    /** Returns the snapshot's last index, or 0 if there is none. */
    private long verifyNewestSnapshot(long cluster) throws IOException {
        final Optional<Path> file = SnapshotDirectory.newest(SnapshotDirectory.of(dir));
        if (file.isEmpty()) {
            return 0;
        }
        try (SnapshotReader reader = SnapshotReader.open(file.get(), disk)) {
            final long index = SnapshotDirectory.check(file.get(), reader, cluster).header().index();
            reader.verify();
            return index;
        }
    }
}
