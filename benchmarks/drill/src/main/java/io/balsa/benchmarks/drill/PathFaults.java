package io.balsa.benchmarks.drill;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Breaks the paths of one group so that its sockets become useless, and judges whether all of its service returns. */
final class PathFaults {
    /** Each gives a sender another error. With {@code throw}, the lookup finds no route at all. */
    static final List<String> ROUTE_TYPES = List.of("throw", "unreachable", "blackhole", "prohibit");

    /** Adds 10 s to the 15 s that Balsa promises, for the checks and the other group's use of the cores. */
    private static final Duration HEALING = Duration.ofSeconds(25);

    private final Group group;
    private final Site site;
    private final Journal journal;

    PathFaults(Group group, Site site, Journal journal) {
        this.group = group;
        this.site = site;
        this.journal = journal;
    }

    /** Takes the route to one node from its peers and clients. The majority then needs the node that restarts. */
    void withdrawRoute(Node lost, String type, Node restarted, Duration length)
        throws IOException, InterruptedException {
        final List<Integer> peers =
            group.members().stream().filter(node -> node != lost).map(node -> node.place().number()).toList();
        site.hosts().withdrawRoute(peers, lost.place().number(), type);
        restarted.kill();
        group.start();
        Thread.sleep(length);
        group.await("answers without a route to " + lost, () -> {
            if (restarted.runs()) { // its end is a finding already
                group.program().probe();
            }
            return true;
        });
        site.hosts().restoreRoute(peers, lost.place().number(), type);
        awaitService(Fault.NO_ROUTE);
    }

    void moveClients() throws IOException, InterruptedException {
        site.moveClients(group.members().getFirst().place());
        awaitService(Fault.NEW_ADDRESS);
    }

    /** Restarts a node once it needs a snapshot, so that each of its three ports has a dead flow. */
    void restartBehindForwarder(Node node) throws IOException, InterruptedException {
        node.kill();
        for (int padded = 0; padded < group.program().logBytes(); padded += Program.LARGE_PAD_BYTES) {
            group.await("a write without " + node, () -> {
                group.program().pad(Program.LARGE_PAD_BYTES);
                return true;
            });
        }
        site.forwarder(node.place()).changeTarget();
        awaitService(Fault.FORWARDER);
        site.forwarder(node.place()).spareSnapshots();
    }

    private void awaitService(Fault fault) throws IOException, InterruptedException {
        final long mendedNs = journal.nowNs();
        group.heal();
        group.await("all answers after " + fault, () -> {
            group.program().probeAll(group.members(), journal);
            return true;
        });
        judgeReturn(journal, group.name(), fault, mendedNs);
    }

    /** Judges a service that is whole again now. Behind a forwarder, the snapshot's flow heals after the others. */
    static void judgeReturn(Journal journal, String group, Fault fault, long mendedNs) {
        final Duration allowed = HEALING.multipliedBy(fault == Fault.FORWARDER ? 2 : 1);
        final long tookNs = journal.nowNs() - mendedNs;
        final String text = String.format(Locale.ROOT, "the %s is whole again %.1f s after %s", group, tookNs / 1e9,
            fault);
        if (tookNs > allowed.toNanos() && !journal.linkWasPoorSince(mendedNs)) {
            journal.finding(text + "; " + allowed.toSeconds() + " s are allowed");
        } else {
            journal.note(text);
        }
    }
}
