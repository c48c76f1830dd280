package io.balsa.kv;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import java.util.SortedMap;

import io.balsa.mmap.MmapConfig;
import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.SnapshotCopy;
import io.balsa.mmap.SnapshotPace;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.VoteStore;

/**
 * Describes the initial state of a restored cluster, whose members start as if they had installed the backup.
 *
 * <p>Sessions are kept, and their ids are log indexes. The new log therefore begins a multiple of 10^12 above the
 * backup, so that it reuses no id which the old cluster gave out later. The cluster id includes the backup's hash and a
 * random number: members made from different backups, or by a later restore, cannot join by mistake.
 *
 * @param clusterId of the new cluster, equal on all members
 * @param index     the last entry that the state covers; the new log begins after it
 * @param term      that entry's term
 * @param founding  drawn when its first members were made; needed to restore the others
 */
public record RestoredCluster(long clusterId, long index, long term, long founding) {
    /**
     * A session's id is the index of the entry that opened it. The cluster that was backed up may have gone on and
     * opened sessions since, and so may others restored from the same file: their clients must not meet a session of
     * other clients under their own number here. So each restored cluster counts on from a number of its own, far above
     * what the others will come to.
     */
    private static final long INDEXES_APART = 1_000_000_000_000L;
    private static final int PLACES = 1_000;

    static RestoredCluster from(SnapshotCopy backup, Map<Integer, Path> directories, SortedMap<Integer, String> members,
                                String clusterName, long founding, Progress progress)
        throws IOException {
        if (!members.keySet().containsAll(directories.keySet())) {
            throw new IllegalArgumentException("member " + directories.keySet() + " is not among " + members.keySet());
        }
        final long sameCluster = NodeParts.clusterId(clusterName, members);
        if (sameCluster == backup.clusterId()) {
            throw new IllegalArgumentException("'" + clusterName + "' with these members is the cluster that "
                + backup.file() + " is a backup of; give the new cluster another name");
        }
        final long clusterId = ByteBuffer.wrap(NodeParts.sha256(Long.toHexString(sameCluster) + " from "
            + Long.toHexString(backup.snapshot().contentHash()) + " by " + Long.toHexString(founding))).getLong();
        final long index = Math.addExact(backup.snapshot().index(),
            INDEXES_APART * (1 + Math.floorMod(clusterId, PLACES)));
        final RestoredCluster cluster = new RestoredCluster(clusterId, index, backup.snapshot().term(), founding);
        try (NewDirectories made = NewDirectories.begin(directories.values())) {
            for (final Map.Entry<Integer, Path> member : directories.entrySet()) {
                cluster.fill(made.unfinished(member.getValue()), member.getKey(), members, backup, progress);
            }
            made.publish();
        }
        return cluster;
    }

    private void fill(Path dir, int id, SortedMap<Integer, String> members, SnapshotCopy backup, Progress progress)
        throws IOException {
        final ByteMeter meter = new ByteMeter(progress, "restoring node " + id, backup.snapshot().length());
        MmapStorage.format(dir, new Storage.Identity(clusterId, id, new SecureRandom().nextLong(), true));
        final MmapConfig sizes = MmapConfig.defaults();
        try (MmapStorage storage = MmapStorage.open(dir,
            new MmapConfig(sizes.segmentBytes(), sizes.tailBytes(), SnapshotPace.unpaced()));
             InputStream state = meter.reading(backup.open())) {
            storage.snapshots().save(index, term, backup.snapshot().stateHash(), configuration(members),
                state::transferTo);
            storage.votes().persist(term, VoteStore.NOBODY);
            storage.log().reset(index, term);
            storage.requireFounders(members.keySet());
        }
    }

    /** The new members alone: those of the cluster that was backed up have no say here. */
    private Membership.Entry configuration(SortedMap<Integer, String> members) {
        return new Membership.Entry(index, new Membership(Membership.NEWEST_LEVEL, members.entrySet().stream()
            .map(member -> new Membership.Member(member.getKey(), true, false, false, Membership.ANY_STORE,
                member.getValue()))
            .toList()));
    }
}
