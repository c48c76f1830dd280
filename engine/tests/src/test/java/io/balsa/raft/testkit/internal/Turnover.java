package io.balsa.raft.testkit.internal;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.balsa.raft.internal.host.PeerHosts;
import io.balsa.raft.testkit.checks.Violation;

/**
 * Plays the program of a service whose hosts and groups come and go. It adds hosts, and loses or retires one, while
 * each {@link SimTenant} creates and deletes its group. Each host learns of a decision at a time of its own.
 */
final class Turnover {
    private static final int SETTLING_TIMEOUTS = 60;

    private final HostRun run;
    private final Placement placement;
    private final List<SimTenant> tenants;
    /** The host that leaves, from {@code leavesNs} on. */
    private final int leaver;
    private final long leavesNs;
    /** Whether the leaver is to die before its members are replaced. */
    private final boolean isLoss;
    private boolean isSettled;

    Turnover(HostRun run) {
        this.run = run;
        placement = new Placement(run);
        tenants = IntStream.range(0, run.plan.tenants())
            .mapToObj(number -> new SimTenant(run, placement, "tenant-" + number)).toList();
        leaver = run.random.nextInt(run.plan.hosts());
        leavesNs = run.random.nextInt(4) == 0 ? Long.MAX_VALUE : run.random.nextLong(run.plan.chaosNs());
        isLoss = run.random.nextInt(4) != 0;
    }

    void start() {
        for (int id = HostPlan.FOUNDERS; id < run.plan.hosts(); id++) {
            final int host = id;
            run.hosts.get(host).crash(); // before its first turn
            run.schedule.after(run.random.nextLong(2 * run.plan.chaosNs() / 3), () -> {
                run.named.add(host);
                run.open(host);
            });
        }
        poll();
    }

    private void poll() {
        if (isSettled) {
            return;
        }
        if (isLeaverDue()) {
            leave();
        }
        for (final int host : run.named) {
            if (run.hosts.get(host).isUp() && run.random.nextBoolean()) {
                updatePeers(host);
            }
        }
        tenants.forEach(SimTenant::poll);
        for (final SimGroup group : run.groups) {
            placement.poll(group, host -> tenants.stream().noneMatch(tenant -> tenant.blocksJoining(group, host)));
        }
        run.schedule.after(run.random.nextLong(run.plan.timeoutNs()), this::poll);
    }

    private boolean isLeaverDue() {
        return run.schedule.now() >= leavesNs && run.named.contains(leaver) && run.named.size() > HostPlan.FOUNDERS;
    }

    /** Takes the leaver's next step. A loss waits until the lasting groups can bear it, or becomes a retirement. */
    private void leave() {
        if (placement.usableHosts().contains(leaver)) {
            if (!isLoss || run.isCalm()) {
                placement.vacate(leaver);
            } else if (run.groups.stream().allMatch(group -> Placement.survivesLossOf(leaver, group)
                || tenants.stream().anyMatch(tenant -> tenant.owns(group)))) {
                placement.vacate(leaver);
                run.closeForGood(leaver);
                tenants.forEach(tenant -> tenant.onLoss(leaver));
                run.count(HostEvent.HOST_LOST, 1);
            }
        } else if (run.groups.stream().noneMatch(group -> Placement.needs(leaver, group))) {
            run.count(HostEvent.MEMBER_REPLACED, run.groups.stream().filter(group -> group.isOn(leaver)).count());
            run.closeForGood(leaver);
            run.named.remove(leaver);
        }
    }

    /** Tells a running host which others were added, moved or retired. */
    private void updatePeers(int host) {
        final PeerHosts peers = run.hosts.get(host).loop.hosts();
        final Map<Integer, String> before = peers.named();
        for (final int peer : peersOf(host)) {
            final String address = run.network.addressOf(peer);
            if (!peers.known().getOrDefault(peer, address).equals(address)) {
                peers.move(peer, address);
                run.count(HostEvent.HOST_MOVED_BY_PROGRAM, 1);
            } else if (!before.containsKey(peer)) {
                peers.add(peer, address);
                run.count(HostEvent.HOST_ADDED, 1);
            }
        }
        if (before.containsKey(leaver) && !run.named.contains(leaver)) {
            peers.retire(leaver);
            run.count(HostEvent.HOST_RETIRED, 1);
        }
    }

    private Set<Integer> peersOf(int host) {
        final Set<Integer> peers = new TreeSet<>(run.named);
        peers.remove(host);
        return peers;
    }

    /** Runs the sound hosts until all decisions are carried out, and each host names and hears exactly the others. */
    void requireSettled() {
        final long endNs = run.schedule.now() + SETTLING_TIMEOUTS * run.plan.timeoutNs();
        while (isLeaverDue() || !tenants.stream().allMatch(SimTenant::isSettled)
            || !run.groups.stream().allMatch(placement::isComplete)
            || !run.named.stream().allMatch(this::hasItsPeers)) {
            if (run.schedule.now() > endNs) {
                throw new Violation("Turnover: " + SETTLING_TIMEOUTS + " election timeouts after the last fault "
                    + describe());
            }
            run.pass(run.plan.timeoutNs() / 2);
        }
        isSettled = true;
        run.locatedNs = run.schedule.now();
    }

    private boolean hasItsPeers(int host) {
        final PeerHosts peers = run.hosts.get(host).loop.hosts();
        return peers.named().keySet().equals(peersOf(host)) && peers.heard().equals(peersOf(host));
    }

    private String describe() {
        return "the hosts are " + placement.usableHosts() + ", of which "
            + run.named.stream().filter(host -> !hasItsPeers(host)).toList() + " name or hear the wrong ones; "
            + tenants + run.groups.stream().filter(group -> !placement.isComplete(group))
                .map(group -> "; " + group.founding + " lacks members " + group.cluster.describeNodes())
                .collect(Collectors.joining());
    }
}
