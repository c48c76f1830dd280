package io.balsa.benchmarks.drill;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Random;

import io.balsa.kv.KvException;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftException;

/**
 * Injects faults into one group. Each begins in a healthy group and lasts until it is healthy again, so at most one
 * member has a wrong clock or lacks its data.
 */
final class Faults {
    private static final List<Long> CLOCK_STEPS_S = List.of(5L, -5L, 3_600L, -3_600L, 400 * 86_400L, -400 * 86_400L);
    private static final Duration CLOCK_LAG = Duration.ofSeconds(2);
    /**
     * A follower gives a write up after 5 s, and Linux retransmits it after about 7 and 13 s. A cut that ends between
     * those two lets later commands overtake the write.
     */
    private static final Duration LATE_WRITE_CUT = Duration.ofSeconds(8);
    private static final int PADS_MISSED = 3;
    private static final Duration MAX_FILL = Duration.ofSeconds(60);
    private static final Duration MIN_FLOOD = Duration.ofSeconds(2);
    /** A write and a read that take longer together still meet a backlog. */
    private static final Duration QUICK = Duration.ofSeconds(1);
    private static final int QUICK_PROBES = 3;
    /** Leaves room for the other group's faults, which may start three JVMs on the same cores. */
    private static final Duration PROMPT = Duration.ofSeconds(20);

    private final Group group;
    private final Site site;
    private final Journal journal;
    private final PathFaults paths;
    private final StallFaults stalls;

    Faults(Group group, Site site, Journal journal) {
        this.group = group;
        this.site = site;
        this.journal = journal;
        paths = new PathFaults(group, site, journal);
        stalls = new StallFaults(group, site, journal);
    }

    void inject(Schedule.Step step) throws IOException, InterruptedException {
        group.program().aimAt(new Random(step.choice()).nextInt(Integer.MAX_VALUE)); // independent of the variant
        final Node leader = group.heal();
        final List<Node> followers = group.members().stream().filter(node -> node != leader).toList();
        final Node follower = followers.get(step.choice() % followers.size());
        final Node victim = step.atLeader() ? leader : follower;
        final int variant = step.choice() / followers.size();
        final long clockStep = CLOCK_STEPS_S.get(variant % CLOCK_STEPS_S.size());
        final List<Node> others = group.members().stream().filter(node -> node != victim).toList();
        final Node neighbour = others.get(step.choice() % others.size());
        final String routeType = PathFaults.ROUTE_TYPES.get(variant % PathFaults.ROUTE_TYPES.size());
        final String who = (step.atLeader() ? "leader " : "follower ") + victim;
        final Journal.Incident incident = journal.begin(group.name(), step.fault(), switch (step.fault()) {
            case KILL_ALL, OVERLOAD -> "of the " + group.name();
            case CUT_PAIR, HAND_OVER -> "leader " + leader + " to " + follower;
            case ONE_WAY -> (variant % 2 == 0 ? "from " : "to ") + who;
            case CLOCK -> String.format(Locale.ROOT, "%+d s at %s", clockStep, who);
            case REPLACE -> (variant % 2 == 0 ? "dead " : "live ") + who;
            case NO_ROUTE -> "(" + routeType + ") to " + who + " while " + neighbour + " restarts";
            case NEW_ADDRESS -> "for the clients of the " + group.name();
            default -> who;
        } + group.program().target().map(shard -> " (" + shard + ")").orElse(""));
        switch (step.fault()) {
            case KILL -> kill(List.of(victim), step.length());
            case KILL_ALL -> kill(group.members(), Duration.ZERO);
            case PAUSE -> {
                victim.signal("STOP");
                Thread.sleep(step.length());
                victim.signal("CONT");
            }
            case ISOLATE -> cut(List.of(victim), others, true, step.length());
            case CUT_PAIR -> cut(List.of(leader), List.of(follower), true,
                group.program() instanceof StoreProgram ? LATE_WRITE_CUT : step.length());
            case ONE_WAY -> cut(variant % 2 == 0 ? List.of(victim) : others,
                variant % 2 == 0 ? others : List.of(victim), false, step.length());
            case CLOCK -> stepClock(victim, clockStep, follower, step.length());
            case FULL_DISK -> fillDisk(victim, step.length());
            case SLOW_DISK -> stalls.slowDisk(victim, step.length());
            case HUNG_DISK -> stalls.hangDisk(victim, step.length());
            case HUNG_MACHINE -> stalls.hangMachine(victim, step.length());
            case WIPE -> group.wipe(victim);
            case REPLACE -> {
                if (variant % 2 == 0) {
                    victim.kill();
                }
                group.replace(victim);
            }
            case HAND_OVER -> handOver(follower);
            case OVERLOAD -> overload(step.length().plus(MIN_FLOOD));
            case NO_ROUTE -> paths.withdrawRoute(victim, routeType, neighbour, step.length());
            case NEW_ADDRESS -> paths.moveClients();
            case FORWARDER -> paths.restartBehindForwarder(victim);
            case UPGRADE, NARROW, LOSSY -> throw new IllegalArgumentException(step.fault() + " is injected apart");
        }
        if (step.fault() == Fault.OVERLOAD) { // its slow reads follow the leadership
            group.members().forEach(node -> node.handOverWait().onFaultEnded(journal.nowNs()));
        } else if (Fault.STALLS.contains(step.fault())) {
            victim.handOverWait().onFaultEnded(journal.nowNs());
        }
        group.heal();
        journal.end(incident);
    }

    /** Restarts the nodes one by one in today's version, and then asks for the newest level. */
    void upgrade(StoreProgram store) throws IOException, InterruptedException {
        for (Node node : group.members()) {
            final Journal.Incident incident =
                journal.begin(group.name(), Fault.UPGRADE, node + " from " + FormerVersion.LAST_RELEASE);
            node.stop();
            store.outdated().remove(node);
            group.heal();
            if (store.outdated().isEmpty()) {
                group.await("the upgrade", () -> {
                    store.raiseLevel();
                    return true;
                });
                group.awaitLevel(Levels.newest());
            } else {
                handOver(node); // so that each version leads the other
            }
            journal.end(incident);
            Thread.sleep(Duration.ofSeconds(1));
        }
    }

    /** Makes the link between all hosts narrow or lossy for a while. */
    static void degradeLink(Schedule.Step step, Site site, Journal journal) throws IOException, InterruptedException {
        final List<String> links = step.fault() == Fault.NARROW ? List.of("10mbit+20ms", "2mbit+80ms")
            : List.of("2ms+1%", "2ms+5%", "20ms+15%");
        final String link = links.get(step.choice() % links.size());
        final Journal.Incident incident = journal.begin(Journal.LINK, step.fault(), "link " + link);
        site.use(link);
        Thread.sleep(step.length().multipliedBy(2));
        site.use("lan");
        journal.end(incident);
    }

    private static void kill(List<Node> nodes, Duration down) throws IOException, InterruptedException {
        for (Node node : nodes) {
            node.signal("STOP"); // so that none goes on while the kernel takes another down
        }
        for (Node node : nodes) {
            node.kill();
        }
        Thread.sleep(down);
    }

    private void cut(List<Node> from, List<Node> to, boolean bothWays, Duration length)
        throws IOException, InterruptedException {
        drop(from, to);
        if (bothWays) {
            drop(to, from);
        }
        Thread.sleep(length);
        drop(group.members(), List.of());
    }

    private void drop(List<Node> from, List<Node> to) throws IOException {
        for (Node node : from) {
            site.hosts().cut(node.place().number(), to.stream().map(other -> other.place().number()).toList());
        }
    }

    /** The leader changes meanwhile, so the wrong clock is a leader's at one time and a follower's at another. */
    private void stepClock(Node node, long seconds, Node nextLeader, Duration length)
        throws IOException, InterruptedException {
        Clocks.set(node.place().home(), seconds);
        Thread.sleep(CLOCK_LAG.plus(length.dividedBy(2)));
        handOver(nextLeader);
        Thread.sleep(length.dividedBy(2));
        Clocks.set(node.place().home(), 0);
        Thread.sleep(CLOCK_LAG);
    }

    /** A log allocates ahead, so it is padded until the node falls behind. That takes up to two segments. */
    private void fillDisk(Node node, Duration length) throws IOException, InterruptedException {
        final long deadlineNs = journal.nowNs() + MAX_FILL.toNanos();
        long appliedIndex = 0;
        int missed = 0;
        while (missed < PADS_MISSED && node.runs() && journal.nowNs() < deadlineNs) {
            site.fill(node.place()); // compaction frees space
            try {
                group.program().pad(Program.LARGE_PAD_BYTES);
                final long before = appliedIndex;
                appliedIndex = group.program().status(node).appliedIndex();
                missed = appliedIndex == before ? missed + 1 : 0;
            } catch (RaftException | KvException e) {
                Thread.sleep(100); // the leader steps down
            }
        }
        if (missed < PADS_MISSED) {
            journal.note("the log of " + node + " did not run out of space in " + MAX_FILL.toSeconds() + " s");
        }
        Thread.sleep(length.dividedBy(2));
        site.free(node.place());
    }

    private void overload(Duration length) throws IOException, InterruptedException {
        final long startNs = journal.nowNs();
        final FloodCount count = group.program().flood(group.members(), length, journal);
        final long leftNs = journal.nowNs();
        group.await("quick answers after an overload", () -> {
            group.start();
            for (int i = 0; i < QUICK_PROBES; i++) {
                final long askedNs = journal.nowNs();
                group.program().probe();
                if (journal.nowNs() - askedNs > QUICK.toNanos() && !journal.linkWasPoorSince(startNs)) {
                    return false;
                }
            }
            return true;
        });
        journal.note(String.format(Locale.ROOT, "the %s is quick again %.1f s after its flood, which got %s",
            group.name(), (journal.nowNs() - leftNs) / 1e9, count));
        judgeRecovery(journal, group.name(), startNs, leftNs);
    }

    /** Judges a recovery that ends now. On a poor link the flood's bytes may take any time to drain. */
    static void judgeRecovery(Journal journal, String group, long floodNs, long leftNs) {
        final long tookNs = journal.nowNs() - leftNs;
        if (tookNs > PROMPT.toNanos() && !journal.linkWasPoorSince(floodNs)) {
            journal.finding(String.format(Locale.ROOT, "%s: answers were slow for %.1f s after an overload; %d s are"
                + " allowed", group, tookNs / 1e9, PROMPT.toSeconds()));
        }
    }

    private void handOver(Node to) throws IOException, InterruptedException {
        group.await("a hand-over to " + to, () -> {
            group.start();
            group.program().handOver(to);
            return true;
        });
    }
}
