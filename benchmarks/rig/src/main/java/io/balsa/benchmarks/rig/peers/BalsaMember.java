package io.balsa.benchmarks.rig.peers;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

import io.balsa.aeron.ClusterKey;
import io.balsa.benchmarks.rig.load.Answers;
import io.balsa.benchmarks.rig.load.Await;
import io.balsa.benchmarks.rig.load.Caller;
import io.balsa.benchmarks.rig.load.Command;
import io.balsa.benchmarks.rig.load.Subject;
import io.balsa.mmap.MmapConfig;
import io.balsa.node.BalsaHost;
import io.balsa.node.BalsaNode;
import io.balsa.raft.Completion;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.ReadCompletion;
import io.balsa.raft.Reading;
import io.balsa.raft.core.Role;
import io.balsa.raft.shared.member.NodeAccess;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.StateMachine;
import org.agrona.DirectBuffer;

/** A node of Balsa with its shipped defaults: log on Chronicle Queue, Aeron UDP. */
public final class BalsaMember implements Member {
    /** Protects nothing: the node processes of a measurement only need the same one. */
    static final String KEY_OF_ZEROS = "A".repeat(43) + "=";
    /** A trimmed log keeps this much, so that a follower that lags still gets entries, and writes them. */
    static final int KEPT_BYTES = 16 << 20;

    private static final long CLUSTER = 0x2161;

    private final RaftNode<Long> node;
    private final Call[] calls;

    BalsaMember(int id, Setting setting, Answers answers, boolean sealed, MmapConfig log) {
        // Like most peers here, it takes a snapshot only when it is asked to. A log that is trimmed keeps the default,
        // which bounds the freed segments that it may use again.
        this(described(id, setting, sealed, log, raft -> {
            if (!setting.trims()) {
                raft.snapshotEveryBytes(0);
            }
        }).start(new Replica(new SmallMap(setting.counter(id)))), answers, Caller.MAX_OUTSTANDING);
    }

    /** Takes operations in the first {@code slots} slots. */
    public BalsaMember(RaftNode<Long> node, Answers answers, int slots) {
        this.node = node;
        calls = new Call[slots];
        Arrays.setAll(calls, slot -> new Call(slot, answers));
    }

    /** Opens a host for many groups, with the shipped defaults. */
    public static BalsaHost host(int id, Setting setting, boolean sealed) {
        final BalsaHost.Builder host = BalsaHost.of(id, addresses(), setting.home(id))
            .network(network -> network.directoryBase(setting.memory()));
        return (sealed ? host.clusterKey(ClusterKey.parse(KEY_OF_ZEROS)) : host.insecure(true)).open();
    }

    private static Map<Integer, String> addresses() {
        final Map<Integer, String> members = new TreeMap<>();
        for (int member = 0; member < Subject.NODES; member++) {
            members.put(member, Ports.address(member, 0));
        }
        return members;
    }

    /** Returns the settings of a member, ready to be started. */
    public static BalsaNode described(int id, Setting setting, boolean sealed, MmapConfig log,
                                      Consumer<RaftConfig.Builder> change) {
        return BalsaNode.of(id, addresses(), setting.home(id)).insecure(!sealed)
            .clusterId(CLUSTER).bootstrap(true).log(log)
            .durability(setting.forced() ? Durability.FORCED : Durability.MEMORY_QUORUM)
            .raft(raft -> {
                change.accept(raft);
                if (setting.shortTimeouts()) {
                    raft.electionTimeout(Duration.ofMillis(150)).heartbeatInterval(Duration.ofMillis(50));
                }
                if (setting.batchNs() > 0) {
                    raft.batchInterval(Duration.ofNanos(setting.batchNs()));
                }
                if (setting.snapshots()) {
                    raft.keepLogBytes(0);
                } else if (setting.trims()) {
                    raft.keepLogBytes(KEPT_BYTES);
                }
            })
            .network(network -> {
                network.directoryBase(setting.memory());
                if (sealed) {
                    network.clusterKey(ClusterKey.parse(KEY_OF_ZEROS));
                }
            });
    }

    @Override
    public boolean leads() {
        return leadsAtNewestLevel(node);
    }

    /** Holds the caller back until the group has risen, since a lower level stores other formats. */
    static boolean leadsAtNewestLevel(RaftNode<?> node) {
        return node.status().role() == Role.LEADER && node.leadership().level() == Levels.newest();
    }

    @Override
    public boolean propose(int slot, Command command) {
        return taken(node.offer(command.buffer(), 0, command.bytes().length, calls[slot]));
    }

    @Override
    public boolean read(int slot) {
        return taken(node.offerRead(Reading.LEADER, calls[slot]));
    }

    private static boolean taken(int answer) {
        if (answer != RaftNode.ACCEPTED && answer != RaftNode.OVERLOADED) {
            throw new IllegalStateException("Balsa refused an operation: " + answer);
        }
        return answer == RaftNode.ACCEPTED;
    }

    @Override
    public void restartStages() {
        NodeAccess.of(node).restartStages();
    }

    @Override
    public List<RaftStatus.Stage> stages() {
        return node.status().stages();
    }

    @Override
    public Progress progress() {
        final RaftStatus status = node.status();
        return new Progress(status.role() == Role.LEADER, status.term(), status.appliedIndex());
    }

    @Override
    public void snapshot() {
        node.takeSnapshot().join();
    }

    @Override
    public void compact() throws InterruptedException {
        final long index = node.takeSnapshot().join();
        Await.first(List.of(node), any -> node.status().snapshots().firstIndex() >= index, "the log to be dropped");
    }

    @Override
    public void reportNewTerms() {
        final long term = node.status().term();
        if (term > 1) {
            System.err.println("Balsa: ended in term " + term);
        }
    }

    @Override
    public void close() {
        node.close();
    }

    /** Runs the {@link SmallMap} as a state machine of Balsa. */
    public record Replica(SmallMap map) implements StateMachine<Long> {
        @Override
        public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
            return map.put(command, offset, length);
        }

        @Override
        public Optional<View> freeze() {
            return Optional.of(map.copy()::writeTo);
        }

        @Override
        public void restore(InputStream state) throws IOException {
            map.readFrom(state);
        }
    }

    /** One for each slot, so that nothing is allocated for an operation. */
    private record Call(int slot, Answers answers) implements Completion<Long>, ReadCompletion {
        @Override
        public void onCommitted(long index, Long reply) {
            answers.done(slot);
        }

        @Override
        public void onReadable(long readIndex) {
            answers.done(slot);
        }

        @Override
        public void onRejected(Outcome.Reason reason, int leaderHint) {
            answers.failed(slot, "rejected: " + reason);
        }

        @Override
        public void onNotReadable(Outcome.Reason reason, int leaderHint) {
            answers.failed(slot, "not readable: " + reason);
        }

        @Override
        public void onIndeterminate(Outcome.Cause cause) {
            answers.failed(slot, "indeterminate: " + cause);
        }
    }
}
