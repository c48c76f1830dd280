package io.balsa.node;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.OptionalLong;

import io.balsa.mmap.MmapStorage;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.StateMark;
import io.balsa.raft.spi.Storage;

/**
 * Makes a member's directory ready to be opened.
 *
 * @param clusterId  the group that the directory was formatted for, or is to be
 * @param durability likewise
 */
record NodeDirectory(Path path, int nodeId, long clusterId, Durability durability) {
    /**
     * Looks at a directory without changing it.
     *
     * @param clusterId  the group it must belong to; empty for any
     * @param durability what it must have been formatted for; empty for any
     * @throws RaftException when it is another member's, or was formatted for something else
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
                + ", not to " + Long.toHexString(clusterId.getAsLong()) + "; name the cluster that it was made for, "
                + "after a restore with BalsaNode.clusterId(\"" + Long.toHexString(owner.clusterId()) + "\"), or "
                + "choose another directory. If it was made with the wrong id, move it away and rebuild the member");
        }
        if (durability.isPresent() && durability.get() != owner.durability()) {
            throw new RaftException("directory " + path + " was made for durability " + owner.durability()
                + ", not for " + durability.get() + ": it is chosen when a cluster is made; leave it out, or make a "
                + "new cluster");
        }
        return new NodeDirectory(path, nodeId, owner.clusterId(), owner.durability());
    }

    /** Refuses an unsafe recovery where every acknowledged entry is on disk. */
    void requireNeedOfRecovery() {
        if (durability == Durability.FORCED) {
            throw new RaftException("directory " + path + " is of durability " + durability + ", which needs no unsafe "
                + "recovery: start the node without, and rebuild it where it is damaged");
        }
    }

    /**
     * Formats the directory if it holds nothing.
     *
     * @param standing of the member whose directory it becomes
     * @param mark     of the member's state on disk
     */
    OpenNode.Preparation formatIfEmpty(Storage.Standing standing, Optional<StateMark> mark) {
        mark.ifPresent(found -> found.requireOwner(clusterId, nodeId));
        if (!MmapStorage.isEmpty(path)) {
            return OpenNode.Preparation.NONE;
        }
        if (mark.isPresent()) {
            throw new RaftException("directory " + path + " is empty, but the state on disk is that of node " + nodeId
                + " after entry " + mark.get().index() + "; give the directory that it ran with, or start it with"
                + " BalsaNode.rebuild(true), or give a new member an empty state");
        }
        MmapStorage.format(path,
            new Storage.Identity(clusterId, nodeId, new SecureRandom().nextLong(), standing).with(durability));
        return OpenNode.Preparation.FORMATTED;
    }

    /** Empties the directory if it is damaged, so that the peers fill it again. */
    OpenNode.Preparation rebuild(boolean isOnDisk, Optional<StateMark> mark) {
        final Optional<Storage.Standing> emptied =
            isOnDisk ? MmapStorage.rebuildIfDamaged(path, clusterId, nodeId, durability, mark)
                : MmapStorage.rebuildIfDamaged(path, clusterId, nodeId, durability);
        return emptied.isPresent() ? OpenNode.Preparation.EMPTIED : OpenNode.Preparation.NONE;
    }
}
