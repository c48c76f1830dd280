package io.balsa.benchmarks.drill;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

import io.balsa.mmap.MmapConfig;

/** Starts and administers the members of one kind of group. A call that the group fails to answer throws. */
interface Program {
    /** Small enough that segments, snapshots and compaction occur within minutes. */
    int SEGMENT_BYTES = 16 << 20;
    int SNAPSHOT_EVERY_BYTES = 8 << 20;
    int KEEP_LOG_BYTES = 4 << 20;
    int LARGE_PAD_BYTES = 768 << 10;
    Duration TIMEOUT = Duration.ofSeconds(5);

    /** Says what the directory of a starting member holds. */
    enum Start { FOUND, AGAIN, REBUILD, JOIN }

    /** Holds what a member says of itself. */
    record Status(String group, boolean leads, boolean votes, int level, long commitIndex, long appliedIndex,
                  long durableIndex) {
    }

    /** Returns the command line of a node. For a newcomer, {@code members} begins with the node that leaves. */
    List<String> command(Node node, Start start, List<Node> members);

    /** Picks the shard that the next fault aims at, by any natural number. The calls for one group then go there. */
    default void aimAt(int choice) {
    }

    /** Returns the name of that shard, if there are several. */
    default Optional<String> target() {
        return Optional.empty();
    }

    Status status(Node node);

    /** Returns the status of each shard at a node, that of the target first. */
    default List<Status> statuses(Node node) {
        return List.of(status(node));
    }

    void handOver(Node to);

    /** Puts a running newcomer in the place of a member in every shard, and returns whether that is complete. */
    boolean replace(Node leaving, Node newcomer);

    /** Adds about so many bytes to the log. The state keeps at most the last padding. */
    void pad(int bytes);

    /** Returns about the most that the log holds. A member that misses more needs a snapshot. */
    default int logBytes() {
        return SEGMENT_BYTES + SNAPSHOT_EVERY_BYTES + KEEP_LOG_BYTES;
    }

    /** Returns how much of the log a member keeps in memory, which bounds what a leader has not forced. */
    default int tailBytes() {
        return MmapConfig.defaults().tailBytes();
    }

    /** Offers far more than the group can serve for so long, and returns once those callers have left. */
    FloodCount flood(List<Node> members, Duration length, Journal journal) throws InterruptedException;

    /** Makes one small write and one read. */
    void probe();

    /** Uses each thing that the group offers its clients, and throws unless all of them work. */
    void probeAll(List<Node> members, Journal journal);

    static String peers(List<Node> members) {
        return members.stream().map(node -> node.id() + "=" + node.place().peerAddress())
            .collect(Collectors.joining(","));
    }
}
