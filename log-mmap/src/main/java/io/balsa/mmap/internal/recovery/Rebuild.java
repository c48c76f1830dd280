package io.balsa.mmap.internal.recovery;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.balsa.mmap.internal.directory.DirectoryLock;
import io.balsa.mmap.internal.directory.FoundingFile;
import io.balsa.mmap.internal.directory.MembersFile;
import io.balsa.mmap.internal.directory.PastFile;
import io.balsa.mmap.internal.directory.StoreMarker;
import io.balsa.mmap.internal.directory.VoteFile;
import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.segment.RecordBodies;
import io.balsa.mmap.internal.segment.Records;
import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.mmap.internal.segment.SegmentView;
import io.balsa.mmap.internal.snapshot.SnapshotDirectory;
import io.balsa.mmap.internal.snapshot.SnapshotReader;
import io.balsa.mmap.record.RecordHeaderDecoder;
import io.balsa.mmap.record.SegmentHeaderDecoder;
import io.balsa.mmap.shared.DataFolder;
import io.balsa.mmap.shared.Presence;
import io.balsa.mmap.shared.RebuildGuard;
import io.balsa.mmap.shared.Strangers;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.shared.StateMark;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Storage.Identity;
import io.balsa.raft.spi.Storage.Standing;

/**
 * Empties a node's directory that cannot be trusted any more and keeps of it what can: owner, term and vote.
 *
 * <p>The new standing is durable before anything is moved away, so that a directory that lost entries it acknowledged
 * is a voter's at no moment, whenever this is cut short.
 */
public final class Rebuild {
    private static final System.Logger LOGGER = GuardedLogger.of(Rebuild.class);
    private static final Set<String> KNOWN =
        Set.of("lock", "vote", "vote.new", "log", "snapshots", DamagedFiles.FOLDER, "members", "members.new");

    private final Path dir;
    private final long clusterId;
    private final int nodeId;
    private final Durability durability;
    /** The {@linkplain StateMark mark} of the node's state on disk. */
    private final Optional<StateMark> mark;
    private final RebuildGuard guard;
    private final Disk disk;
    private final DamagedFiles damaged;

    private Rebuild(Path dir, long clusterId, int nodeId, Durability durability, Optional<StateMark> mark,
                    RebuildGuard guard, Disk disk) {
        this.dir = dir;
        this.clusterId = clusterId;
        this.nodeId = nodeId;
        this.durability = durability;
        this.mark = mark;
        this.guard = guard;
        this.disk = disk;
        this.damaged = new DamagedFiles(dir, disk);
    }

    /** Empties it, whatever it holds. */
    public static Standing prepare(Path dir, long clusterId, int nodeId, Durability durability, Disk disk) {
        return locked(new Rebuild(dir, clusterId, nodeId, durability, Optional.empty(), RebuildGuard.NONE, disk),
            rebuild -> Optional.of(rebuild.prepare())).orElseThrow();
    }

    /** Empties it unless it is sound; empty if it is. Refuses where only a mark could tell. */
    public static Optional<Standing> prepareIfDamaged(Path dir, long clusterId, int nodeId, Durability durability,
                                                      RebuildGuard guard, Disk disk) {
        return locked(new Rebuild(dir, clusterId, nodeId, durability, Optional.empty(), guard, disk), rebuild -> {
            if (rebuild.isSound()) {
                return rebuild.leave();
            }
            rebuild.refuseStateOnDisk();
            return Optional.of(rebuild.prepare());
        });
    }

    /** As above, for a state on disk, which may have no mark. */
    public static Optional<Standing> prepareIfDamaged(Path dir, long clusterId, int nodeId, Durability durability,
                                                      Optional<StateMark> mark, RebuildGuard guard, Disk disk) {
        mark.ifPresent(found -> found.requireOwner(clusterId, nodeId));
        return locked(new Rebuild(dir, clusterId, nodeId, durability, mark, guard, disk),
            rebuild -> rebuild.isSound() ? rebuild.leave() : Optional.of(rebuild.prepare()));
    }

    /** What is done while nobody else can have the directory open. */
    @FunctionalInterface
    private interface Step {
        Optional<Standing> take(Rebuild rebuild) throws IOException;
    }

    private static Optional<Standing> locked(Rebuild rebuild, Step step) {
        final Path dir = rebuild.dir;
        try {
            rebuild.disk.createDirectories(dir);
            final DirectoryLock held = DirectoryLock.acquire(dir, rebuild.disk);
            try {
                rebuild.putLinksBack();
                DataFolder.requireVolumes(dir);
                return step.take(rebuild);
            } finally {
                held.close();
            }
        } catch (IOException e) {
            throw new RaftException("directory " + dir + " cannot be prepared to be rebuilt: "
                + FileFailures.explain(e, "check its path, rights and space, and do it again"), e);
        }
    }

    /** Undoes the last steps of an older version's unfinished rebuild, which would cost the node its volumes. */
    private void putLinksBack() throws IOException {
        final List<Path> links = damaged.movedLinks();
        if (links.isEmpty() || !Presence.exists(VoteFile.path(dir))) {
            return;
        }
        final Optional<Identity> emptied = VoteFile.readableSlots(dir, disk).newest()
            .filter(slot -> !slot.identity().voter() && slot.durableRecords() == 0).map(VoteFile.Slot::identity);
        if (emptied.isPresent()) {
            checkOwner(VoteFile.path(dir), emptied.get().clusterId(), emptied.get().nodeId());
            for (final Path link : links) {
                disk.rename(link, dir.resolve(link.getFileName()));
            }
            disk.forceDirectory(dir);
        }
    }

    /**
     * Whether a start would find all that it needs: the log, and the newest snapshot to its end or a mark that covers
     * it. It throws every failure that is no evidence of damage, so that nothing is emptied for it.
     */
    private boolean isSound() throws IOException {
        try {
            final VoteFile.Slot slot = VoteFile.read(dir, disk);
            final Recovered log = Recovery.scan(dir, slot, disk).recovered();
            // Such a mark stays until the state is refilled. A second rebuild would replace what the first set aside.
            if (lacksVotes(slot) && slot.identity().standing() != Standing.VOTE_LOST) {
                return false;
            }
            final long markIndex = markIndex(slot);
            final Optional<Path> newest = SnapshotDirectory.newest(SnapshotDirectory.of(dir))
                .filter(file -> SnapshotDirectory.indexOf(file) > markIndex);
            final long coveredIndex = newest.isPresent() ? verify(newest.get()) : markIndex;
            return FoundingFile.readIfSound(dir, slot.identity().storeId(), disk).isPresent()
                && FrontGap.in(dir, slot.identity().storeId(), log, coveredIndex, disk).isEmpty();
        } catch (LogCorruptException damaged) {
            return false;
        } catch (IOException unreadable) {
            FileFailures.rethrowUnlessDamage(unreadable);
            return false;
        }
    }

    /** Returns the last entry that the state on disk covers, or 0 if the member cannot resume from that state. */
    private long markIndex(VoteFile.Slot slot) {
        return mark.filter(found -> !lacksVotes(slot)).map(StateMark::index).orElse(0L);
    }

    private Optional<Standing> leave() throws IOException {
        NeedlessSnapshots.setAsideUnreadable(dir, markIndex(VoteFile.read(dir, disk)), disk);
        return Optional.empty();
    }

    private void refuseStateOnDisk() throws IOException {
        if (!Presence.exists(StoreMarker.STATE_ON_DISK.path(dir)) || !Presence.exists(VoteFile.path(dir))) {
            return;
        }
        final Optional<VoteFile.Slot> slot = VoteFile.readableSlots(dir, disk).newest();
        if (slot.isPresent() && StoreMarker.STATE_ON_DISK.names(dir, slot.get().identity().storeId(), disk)) {
            throw new RaftException("directory " + dir + " is that of a member whose state is on disk, and may be sound"
                + " with that state; give BalsaNode.start or open the OnDisk machine, or, to go back to a state in"
                + " memory, delete " + StoreMarker.STATE_ON_DISK.path(dir));
        }
    }

    /** Whether the mark proves that the node has run on another directory, or on a later state of this one. */
    private boolean lacksVotes(VoteFile.Slot slot) {
        return mark.filter(found -> found.storeId() != slot.identity().storeId() || found.term() > slot.currentTerm())
            .isPresent();
    }

    /** Reads a snapshot to its end, and returns its last entry. */
    private long verify(Path snapshot) throws IOException {
        try (SnapshotReader reader = SnapshotReader.open(snapshot, disk)) {
            SnapshotDirectory.check(snapshot, reader, clusterId);
            reader.verify();
            return reader.summary().header().index();
        }
    }

    private Standing prepare() throws IOException {
        final Path file = VoteFile.path(dir);
        final Optional<VoteFile.Slots> slots = Presence.exists(file) ? Optional.of(slots()) : Optional.empty();
        final Optional<VoteFile.Slot> newest = slots.flatMap(VoteFile.Slots::newest);
        if (newest.isPresent()) {
            checkOwner(file, newest.get().identity().clusterId(), newest.get().identity().nodeId());
        } else {
            checkIsANodes();
        }
        final Optional<Membership> members =
            ReadableMembers.of(dir, newest.map(slot -> slot.identity().storeId()), mark, this::checkOwner, disk);
        if (newest.map(this::markIndex).orElse(0L) == 0) {
            guard.beforeLoss(members);
        }

        // Whoever reads one slot only cannot know whether the other held a later vote. Nor can whoever reads a file
        // that has not seen the newest run.
        final long newestRun = SegmentFiles.newestRun(dir, disk);
        final boolean known = newest.isPresent() && slots.orElseThrow().bothSound()
            && newestRun <= newest.get().bootCounter() && !lacksVotes(newest.get());
        final VoteFile.Slot slot = newest.isPresent() ? kept(newest.get(), known, newestRun) : drawn();
        if (newest.isEmpty() && Presence.exists(file)) {
            damaged.move(file);
        }
        // First: what has a vote file is opened the next time, whatever became of this call.
        disk.forceDirectory(dir.toRealPath().getParent());
        VoteFile.create(dir, slot, disk);
        if (!DamagedFiles.areHalfMoved(dir)) { // else they are kept already, and the files left may name older ones
            members.ifPresent(found -> MembersFile.keepAddresses(dir, found, disk));
        }
        PastFile.delete(dir, disk);
        damaged.moveLogAndSnapshots();
        // Last: without the note, a log that has lost its first snapshot would pass for sound.
        FoundingFile.forgetFirstState(dir, slot.identity().storeId(), disk);
        return slot.identity().standing();
    }

    private VoteFile.Slots slots() throws IOException {
        try {
            return VoteFile.readSlots(dir, disk);
        } catch (IOException unreadable) {
            FileFailures.rethrowUnlessDamage(unreadable);
            LOGGER.log(System.Logger.Level.WARNING, VoteFile.path(dir)
                + " cannot be read, so votes in it may be lost: " + unreadable);
            return VoteFile.readableSlots(dir, disk);
        }
    }

    private static VoteFile.Slot kept(VoteFile.Slot before, boolean known, long newestRun) {
        final Standing standing = switch (before.identity().standing()) {
            case VOTER, REBUILDING -> known ? Standing.REBUILDING : Standing.VOTE_LOST;
            case JOINING -> known ? Standing.JOINING : Standing.VOTE_LOST;
            case FOLLOWER, VOTE_LOST -> Standing.VOTE_LOST;
        };
        return before.next(before.currentTerm(), before.votedFor(), Math.max(before.bootCounter(), newestRun), 0)
            .with(standing);
    }

    private VoteFile.Slot drawn() {
        final Identity identity =
            new Identity(clusterId, nodeId, new SecureRandom().nextLong(), Standing.VOTE_LOST, durability);
        return new VoteFile.Slot(0, 0, VoteFile.NOBODY, identity, 0, 0);
    }

    private void checkOwner(Path file, long cluster, int node) {
        if (cluster != clusterId || node != nodeId) {
            throw new RaftException(file + " belongs to cluster " + Long.toHexString(cluster) + " node " + node
                + ", not to cluster " + Long.toHexString(clusterId) + " node " + nodeId
                + "; give the directory of the node that is to be rebuilt");
        }
    }

    private void checkIsANodes() throws IOException {
        for (final Path file : disk.list(dir, "*")) {
            if (!KNOWN.contains(file.getFileName().toString()) && !Strangers.isStranger(file)) {
                throw new RaftException("directory " + dir + " holds no server, but " + file.getFileName()
                    + "; give the directory of the node that is to be rebuilt, or an empty one");
            }
        }
    }

    /** The vote file may be gone or may have been replaced; the segments that can be read say whose they are, too. */
    private void checkOwner(SegmentView view) {
        final int payload = view.firstPayload();
        if (payload != SegmentView.NONE && view.isRecord(payload)
            && RecordBodies.isWellFormed(view.buffer(), view.at(payload))
            && Records.templateId(view.buffer(), view.at(payload)) == SegmentHeaderDecoder.TEMPLATE_ID) {
            final SegmentHeaderDecoder owner = new SegmentHeaderDecoder()
                .wrapAndApplyHeader(view.buffer(), view.at(payload), new RecordHeaderDecoder());
            checkOwner(view.file(), owner.clusterId(), owner.nodeId());
        }
    }
}
