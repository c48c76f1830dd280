package io.balsa.mapreduce.coordinator;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.SortedMap;

import io.balsa.mmap.MmapConfig;
import io.balsa.mmap.MmapStorage;
import io.balsa.node.BalsaNode;
import io.balsa.node.OpenNode;
import io.balsa.raft.spi.RaftException;

/** Opens the Raft node under a coordinator. */
final class CoordinatorParts {
    /** The least a log takes: what stands in it is names and numbers. */
    private static final int SEGMENT = 16 << 20;
    private static final long SNAPSHOT_EVERY = 16 << 20;
    private static final long KEEP_LOG = 4 << 20;
    /** Of workers' leases it is little; and processors that tasks keep busy make nobody change leaders. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration HEARTBEAT = Duration.ofMillis(200);

    private CoordinatorParts() {
    }

    /** The members' status tells clients where they are asked, so each advertises its link. */
    static OpenNode openRaft(CoordinatorNode.Options options) {
        final long group = clusterId(options.members());
        requireOwner(options, group);
        final BalsaNode member = BalsaNode.of(options.id(), options.members(), options.dir())
            .clusterId(group)
            .bootstrap(options.bootstrap())
            .log(new MmapConfig(SEGMENT, MmapConfig.defaults().tailBytes()))
            .raft(raft -> raft.electionTimeout(ELECTION_TIMEOUT).heartbeatInterval(HEARTBEAT)
                .snapshotEveryBytes(SNAPSHOT_EVERY).keepLogBytes(KEEP_LOG).advertise(options.link()));
        options.clusterKey().ifPresent(member::clusterKey);
        return member.open();
    }

    /** {@link BalsaNode} would ask for the name of the directory's cluster, for which coordinators have no option. */
    private static void requireOwner(CoordinatorNode.Options options, long group) {
        MmapStorage.identityOf(options.dir())
            .filter(owner -> owner.nodeId() != options.id() || owner.clusterId() != group)
            .ifPresent(owner -> {
                throw new RaftException("directory " + options.dir() + " belongs to coordinator " + owner.nodeId()
                    + " of a group with other members or addresses; give each group and coordinator its own directory");
            });
    }

    /** Groups differ in a member, or in where one is, and so in this. Directories hold it, so it cannot change. */
    private static long clusterId(SortedMap<Integer, String> members) {
        return Mix.of(("mapreduce" + members).getBytes(StandardCharsets.UTF_8));
    }
}
