package io.balsa.typed;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

import io.balsa.aeron.ClusterKey;
import io.balsa.node.BalsaHost;
import io.balsa.node.BalsaNode;
import io.balsa.raft.testkit.FreePorts;
import org.agrona.CloseHelper;

/** Runs three hosts with groups of {@link Loans}. */
final class LoanHosts implements AutoCloseable {
    static final String WITH_SNAPSHOT = "snapshot";
    /** The hosts of each group. */
    static final Map<String, Set<Integer>> GROUPS =
        Map.of(WITH_SNAPSHOT, Set.of(0, 1, 2), "log.only_0-2", Set.of(0, 2));

    private final List<BalsaHost> hosts = new ArrayList<>();
    private final Map<String, List<Member>> members = new TreeMap<>();

    record Member(TypedNode<Loans.Lend, Integer> node, Loans loans) {
        static Member start(BalsaNode description) {
            final Loans loans = new Loans();
            return new Member(TypedNode.start(description, loans), loans);
        }

        /** Returns how many loans this member has applied, by a linearizable read. */
        int lent() {
            return node.read(() -> loans.snapshot().lent(), Loans.PATIENCE);
        }
    }

    /** Opens the hosts, each time at new addresses. */
    List<BalsaHost> open(Path dir) {
        final int port = FreePorts.neighbours(6);
        final Map<Integer, String> addresses =
            Map.of(0, "127.0.0.1:" + port, 1, "127.0.0.1:" + (port + 2), 2, "127.0.0.1:" + (port + 4));
        final ClusterKey key = ClusterKey.generate();
        for (int id = 0; id < addresses.size(); id++) {
            hosts.add(BalsaHost.of(id, addresses, dir.resolve("host-" + id)).clusterKey(key).open());
        }
        return hosts;
    }

    /** Opens the hosts, and starts all members of {@link #GROUPS}. */
    void start(Path dir, boolean bootstrap) {
        open(dir);
        GROUPS.forEach((group, ids) -> members.put(group, ids.stream().sorted()
            .map(id -> Member.start(hosts.get(id).group(group, ids).bootstrap(bootstrap))).toList()));
    }

    List<Member> membersOf(String group) {
        return members.get(group);
    }

    @Override
    public void close() {
        CloseHelper.closeAll(hosts);
    }
}
