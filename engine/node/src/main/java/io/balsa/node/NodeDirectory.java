package io.balsa.node;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.OptionalLong;

import io.balsa.mmap.LogStats;
import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.shared.DataFolder;
import io.balsa.mmap.shared.RebuildGuard;
import io.balsa.mmap.shared.tools.GuardedRebuild;
import io.balsa.raft.shared.StateMark;
import io.balsa.raft.shared.WrongDurability;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.OnDisk;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Storage;

/**
 * Prepares a member's directory to be opened, by formatting or emptying it where necessary.
 *
 * @param clusterId the cluster id that the directory has, or will be formatted with
 * @param durability the durability that the directory has, or will be formatted with
 */
record NodeDirectory(Path path, int nodeId, long clusterId, Durability durability) {
    /**
     * Reads and checks the identity of the directory at {@code path}, without changing it.
     *
     * @param clusterId the cluster id that the directory must have; empty for any
     * @param durability the durability that the directory must have; empty for any
     * @throws RaftException when the directory has another node id, cluster id or durability
     */
    static NodeDirectory look(Path path, int nodeId, OptionalLong clusterId, Optional<Durability> durability) {
        final Optional<Storage.Identity> found = MmapStorage.identityOf(path);
        if (found.isEmpty()) {
            return new NodeDirectory(path, nodeId, clusterId.orElse(BalsaNode.DEFAULT_CLUSTER),
                durability.orElse(Durability.FORCED));
        }
        final Storage.Identity owner = found.get();
        if (owner.nodeId() != nodeId) {
            throw new RaftException("directory " + path + " belongs to node " + owner.nodeId() + ", not to node "
                + nodeId + "; give each node its own directory");
        }
        if (clusterId.isPresent() && clusterId.getAsLong() != owner.clusterId()) {
            throw new RaftException("directory " + path + " belongs to cluster " + Long.toHexString(owner.clusterId())
                + ", not to " + Long.toHexString(clusterId.getAsLong()) + "; name the cluster that it was made for in "
                + "BalsaNode.cluster, after a restore with BalsaNode.clusterId(\"" + Long.toHexString(owner.clusterId())
                + "\"), or choose another directory. If it was made with the wrong id, move it away and rebuild the "
                + "member");
        }
        if (durability.isPresent() && durability.get() != owner.durability()) {
            throw new RaftException("directory " + path + " was made for durability " + owner.durability()
                + ", not for " + durability.get() + ": " + (hasEmptyLog(path)
                    ? cureOfEmpty(durability.get()) + "; otherwise leave the durability out"
                    : "it is chosen when a cluster is made; leave it out, or make a new cluster"));
        }
        return new NodeDirectory(path, nodeId, owner.clusterId(), owner.durability());
    }

    /** Refuses a directory that lacks a volume, or that holds files without a vote file and is not to be rebuilt. */
    void requireFiles(boolean rebuilds) {
        DataFolder.requireVolumes(path);
        if (!rebuilds && !MmapStorage.isEmpty(path) && !MmapStorage.isFormatted(path)) {
            throw new RaftException("directory " + path + " holds files, but no term and vote; give the node a "
                + "directory of its own, or start it with BalsaNode.rebuild(true) if it has lost them");
        }
    }

    /** Refuses an unsafe recovery under {@code FORCED}, where every acknowledged entry is on disk. */
    void requireNeedOfRecovery() {
        if (durability != Durability.FORCED) {
            return;
        }
        if (MmapStorage.identityOf(path).isEmpty()) {
            throw new RaftException("directory " + path + " names no durability, and the default FORCED needs no unsafe"
                + " recovery: add BalsaNode.durability(MEMORY_QUORUM) if the group has that; otherwise start the node"
                + " without the recovery");
        }
        throw new RaftException("directory " + path + " is of durability FORCED, which needs no unsafe recovery: "
            + (hasEmptyLog(path) ? cureOfEmpty(Durability.MEMORY_QUORUM) + "; otherwise " : "")
            + "start the node without the recovery, and with BalsaNode.rebuild(true) where it is damaged");
    }

    private static String cureOfEmpty(Durability wanted) {
        return "its log is empty, so if the group has " + wanted + ", move the node's directory away, and "
            + WrongDurability.start(wanted);
    }

    /** Returns whether the log ends at index 0. A log that cannot be read may hold entries. */
    private static boolean hasEmptyLog(Path path) {
        try {
            return LogStats.read(path).lastIndex() == 0;
        } catch (RaftException unreadable) {
            return false;
        }
    }

    /**
     * Opens the state on disk, and returns its mark. A founder measures and marks its first state anew, so it ignores a
     * mark of index 0, which a copy of another founder's database has too.
     *
     * @param founds whether an empty directory is to found the group
     * @throws RaftException when the mark belongs to another group or node
     */
    Optional<StateMark> markOf(OnDisk state, boolean founds) {
        final Optional<StateMark> mark = StateMark.of(state).filter(found -> found.index() > 0
            || !(MmapStorage.isEmpty(path) ? founds : MmapStorage.upgradesByItself(path)));
        mark.ifPresent(found -> found.requireOwner(clusterId, nodeId));
        return mark;
    }

    /**
     * Formats the directory if it is empty.
     *
     * @param standing whether the member of a newly formatted directory votes, joins or only follows
     * @param mark the {@linkplain StateMark mark} of the member's state on disk, if there is one
     * @throws RaftException when there is a mark and the directory is empty
     */
    OpenNode.Preparation formatIfEmpty(Storage.Standing standing, Optional<StateMark> mark) {
        if (!MmapStorage.isEmpty(path)) {
            return OpenNode.Preparation.NONE;
        }
        if (mark.isPresent()) {
            throw new RaftException("directory " + path + " is empty, but the state on disk is that of node " + nodeId
                + " after entry " + mark.get().index() + "; start it with BalsaNode.rebuild(true) if the directory"
                + " that it ran with is lost, or give a new member an empty state");
        }
        MmapStorage.format(path,
            new Storage.Identity(clusterId, nodeId, new SecureRandom().nextLong(), standing).with(durability));
        return OpenNode.Preparation.FORMATTED;
    }

    /**
     * Empties a damaged or wiped directory, so that the peers fill it again.
     *
     * @param isOnDisk whether the state machine keeps its state on disk; otherwise {@code mark} is ignored
     * @param mark the checkpoint mark of that state, if it has one
     * @param guard may refuse to give up the member's state
     */
    OpenNode.Preparation rebuild(boolean isOnDisk, Optional<StateMark> mark, RebuildGuard guard) {
        final boolean isEmpty = MmapStorage.isEmpty(path);
        if (isEmpty && isOnDisk) { // before the directory and its lock are made
            DataFolder.requireVolumes(path);
            guard.beforeLoss(mark.flatMap(StateMark::members).map(Membership.Entry::membership));
        }
        final GuardedRebuild rebuild =
            new GuardedRebuild(path, clusterId, nodeId, durability, isEmpty ? RebuildGuard.NONE : guard);
        final Optional<Storage.Standing> emptied = isOnDisk ? rebuild.ifDamaged(mark) : rebuild.ifDamaged();
        return emptied.isPresent() ? OpenNode.Preparation.EMPTIED : OpenNode.Preparation.NONE;
    }
}
