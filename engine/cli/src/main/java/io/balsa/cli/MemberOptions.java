package io.balsa.cli;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.balsa.admin.Newcomer;
import io.balsa.aeron.AeronConfig;
import io.balsa.mmap.MmapStorage;
import io.balsa.raft.Change;
import io.balsa.raft.spi.Storage;
import picocli.CommandLine.Option;

/** Says where a member is found, and how it comes into a running group: by joining it, or by being rebuilt. */
public final class MemberOptions {
    @Option(names = "--join", paramLabel = "HOST:PORT", split = ",",
        description = "client addresses of a running cluster, which this node joins if it has no data. Needs --raft")
    private List<String> join;

    @Option(names = "--raft", paramLabel = "HOST:PORT",
        description = "where peers send to this node, which uses the port and the next one (default: as --members or "
            + "the node's data say)")
    private String raft;

    @Option(names = "--replace", paramLabel = "N",
        description = "with --join: the member whose place the new one takes; it may be dead")
    private Integer replace;

    @Option(names = "--learner", description = "with --join: the new member is sent the log and does not vote")
    private boolean learner;

    @Option(names = "--bind", paramLabel = "HOST[:PORT]",
        description = "where to receive from peers (default: where they send to)")
    private String bind;

    @Option(names = "--rebuild",
        description = "the directory is damaged or was wiped: set aside what it holds and let the other nodes fill it "
            + "again; until then this node neither votes nor counts. A sound directory keeps its data; a voter that "
            + "first started on it without this option regains its vote. Not for two nodes at once")
    private boolean rebuild;

    @Option(names = "--cluster-id", paramLabel = "HEX", converter = Hexadecimal.class,
        description = "of the cluster, as 'balsa status --json' shows it; for a wiped directory of a cluster that was "
            + "restored from a backup or whose addresses have changed (default: follows from --cluster-name and "
            + "--members)")
    private Long clusterId;

    @Option(names = "--mtu", paramLabel = "BYTES", defaultValue = "" + AeronConfig.DEFAULT_MTU,
        description = "the longest IP packet sent to a peer on another host; every path must carry it (default: "
            + "${DEFAULT-VALUE})")
    private int mtu;

    @Option(names = "--no-udp-offload",
        description = "send each datagram to a peer by a system call of its own, for a network that mishandles "
            + "Linux's UDP segmentation offload")
    private boolean noUdpOffload;

    /** Returns the client addresses of the group to join; none without {@code --join}. */
    public List<String> join() {
        return join == null ? List.of() : join;
    }

    /** Returns whom a running newcomer asks. A member that it has replaced hears no more who leads, but it does. */
    public List<String> joinAnd(String ownAddress) {
        return Stream.concat(join().stream(), Stream.of(ownAddress)).toList();
    }

    public Optional<String> raft() {
        return Optional.ofNullable(raft);
    }

    public Optional<String> bind() {
        return Optional.ofNullable(bind);
    }

    public boolean rebuild() {
        return rebuild;
    }

    public OptionalLong clusterId() {
        return clusterId == null ? OptionalLong.empty() : OptionalLong.of(clusterId);
    }

    public int mtu() {
        return mtu;
    }

    public boolean udpOffload() {
        return !noUdpOffload;
    }

    /** Returns the given members, with this one at {@code --raft}. */
    public SortedMap<Integer, String> places(int id, Map<Integer, String> members) {
        final SortedMap<Integer, String> places = new TreeMap<>(members);
        raft().ifPresent(address -> places.put(id, address));
        return places;
    }

    /** Describes the node if it has yet to join. Once it is a member, its directory knows the group. */
    public Optional<Newcomer> newcomer(int id, Map<Integer, String> members, Path dir) {
        if (join == null) {
            if (replace != null || learner) {
                throw new UsageException("--replace and --learner belong to --join");
            }
            return Optional.empty();
        }
        final Newcomer newcomer =
            new Newcomer(id, places(id, members), replace == null ? OptionalInt.empty() : OptionalInt.of(replace));
        if (!MmapStorage.isEmpty(dir)) {
            return MmapStorage.identityOf(dir).filter(identity -> identity.standing() == Storage.Standing.JOINING)
                .map(joining -> newcomer);
        }
        if (!newcomer.places().containsKey(id)) {
            throw new UsageException("--join needs --raft HOST:PORT, where the other nodes reach this one");
        }
        return Optional.of(newcomer);
    }

    /** Returns whether the newcomer wants no vote. */
    public boolean learns() {
        return learner;
    }

    /** Returns the change that makes the newcomer a member. */
    public Change admittance(int id, String address) {
        return learner ? Change.addLearner(id, address)
            : replace == null ? Change.add(id, address) : Change.replace(replace, id, address);
    }
}
