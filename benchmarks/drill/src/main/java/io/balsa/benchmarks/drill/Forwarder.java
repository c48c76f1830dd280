package io.balsa.benchmarks.drill;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

import io.balsa.benchmarks.hosts.Hosts;
import io.balsa.benchmarks.hosts.Responder;

/**
 * Imitates a port forwarder that keeps its old flows, before the UDP ports of one host. The kernel tracks each flow,
 * and marks it with the number of the target that its first datagram had. A flow to a former target leads nowhere, and
 * each retry keeps it alive. So only a sender with a new source port gets through.
 */
final class Forwarder {
    private static final List<String> NFT = List.of("nft", "-f", "-");
    private static final int SNAPSHOT_PORT = Site.FIRST_PORT + 1;
    private static final int NOWHERE = 1;

    private final List<String> nft;
    private int target = NOWHERE + 1;

    /** Begins to track the flows to a host, and passes all of them. */
    Forwarder(Hosts hosts, int host) throws IOException {
        nft = hosts.on(host, NFT);
        Responder.run(nft, rules(target));
    }

    /** Returns one line that says why hosts can have no forwarder, or empty if they can. */
    static Optional<String> obstacle() {
        try {
            Responder.run(Hosts.isolated(NFT), rules(NOWHERE) + snapshotTrap());
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("install nftables, on a kernel that tracks connections (" + e.getMessage() + ")");
        }
    }

    /**
     * Lets all flows so far lead nowhere. A leader opens its flow for a snapshot only on demand, so the first such flow
     * is lost too, as if its transfer had begun before.
     */
    void changeTarget() throws IOException {
        Responder.run(nft, rules(++target) + snapshotTrap());
    }

    /** Lets all later snapshots pass. */
    void spareSnapshots() throws IOException {
        Responder.run(nft, rules(target));
    }

    private static String rules(int target) {
        return String.format(Locale.ROOT, """
            add table ip drill
            add chain ip drill flows { type filter hook input priority 0; }
            flush chain ip drill flows
            add rule ip drill flows udp dport %1$d-%2$d ct mark 0 ct mark set %3$d
            add rule ip drill flows udp dport %1$d-%2$d ct mark != %3$d drop
            """, Site.FIRST_PORT, Site.FIRST_PORT + Site.PORTS - 1, target);
    }

    /** The kernel forgets a flow whose first datagram is dropped, so that one passes. */
    private static String snapshotTrap() {
        return "insert rule ip drill flows udp dport " + SNAPSHOT_PORT
            + " ct mark 0 limit rate 1/day burst 1 packets ct mark set " + NOWHERE + " accept";
    }
}
