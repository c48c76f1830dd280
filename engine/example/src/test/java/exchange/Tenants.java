package exchange;

import java.time.Duration;
import java.util.Set;

import exchange.Tally.Add;
import io.balsa.node.BalsaHost;
import io.balsa.node.BalsaNode;
import io.balsa.raft.Change;
import io.balsa.raft.ChangeOutcome;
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

    TypedNode<Add, Long> start(String name, Set<Integer> founders, boolean firstStart) { // on each host
        BalsaNode member =
            founders.contains(id) ? host.group(name, founders).bootstrap(firstStart) : host.group(name).joining(true);
        return TypedNode.start(member, new Tally());
    }

    ChangeOutcome admit(TypedNode<Add, Long> node, int returned) { // at a founder; repeat it until it is Done
        return node.raft().change(Change.add(returned, host.hosts().get(returned)), Duration.ofMinutes(1));
    }
}
