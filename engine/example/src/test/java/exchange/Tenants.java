package exchange;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

import exchange.Tally.Add;
import io.balsa.node.BalsaHost;
import io.balsa.node.BalsaNode;
import io.balsa.node.StoredGroup;
import io.balsa.raft.Change;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.spi.RaftException;
import io.balsa.typed.TypedNode;

/** Creates a group for each tenant, also while a host is down. */
record Tenants(int id, BalsaHost host) {
    Set<Integer> chooseFounders() { // in one place, once for each group
        Set<Integer> up = host.heardHosts();
        if (up.size() <= host.hosts().size() / 2) {
            throw new IllegalStateException("only the hosts " + up + " are up; try again later");
        }
        return up;
    }

    TypedNode<Add, Long> create(String name, Set<Integer> founders) { // on each host, once
        BalsaNode member =
            founders.contains(id) ? host.group(name, founders).bootstrap(true) : host.group(name).joining(true);
        return TypedNode.start(member, new Tally());
    }

    ChangeOutcome admit(TypedNode<Add, Long> node, int returned) { // at a founder; retry until it is Done
        return node.raft().change(Change.add(returned, host.hosts().get(returned)), Duration.ofMinutes(1));
    }

    Map<String, TypedNode<Add, Long>> restart() { // after each open()
        Map<String, TypedNode<Add, Long>> nodes = new TreeMap<>();
        for (StoredGroup stored : host.storedGroups()) {
            try {
                nodes.put(stored.name(), TypedNode.start(stored.member(), new Tally()));
            } catch (RaftException e) { // damaged or unconfirmed
                System.getLogger("tenants").log(System.Logger.Level.ERROR, stored.name() + ": " + e.getMessage());
            }
        }
        return nodes;
    }

    TypedNode<Add, Long> refill(String name, long generation, long clusterId) { // on a host that has lost its disk
        return TypedNode.start(host.group(name).generation(generation).clusterId(clusterId).rebuild(true), new Tally());
    }
}
