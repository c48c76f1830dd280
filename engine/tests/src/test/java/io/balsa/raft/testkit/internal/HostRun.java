package io.balsa.raft.testkit.internal;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.balsa.raft.shared.GroupId;
import io.balsa.raft.testkit.checks.Violation;

/**
 * Plays one seed of hosts that run several groups over one network. After the faults each group must recover, the
 * leaders must become even, and the healthy groups must be unharmed by their neighbours.
 */
final class HostRun {
    /** From this seed on, groups and hosts come and go: see {@link Turnover}. */
    static final long FIRST_TURNOVER_SEED = 5_000_000;

    /** Half of the time that a recovery may take. */
    private static final int TIMEOUTS_BEFORE_CORRECTION = 30;

    final Schedule schedule = new Schedule();
    final SplittableRandom random;
    final HostPlan plan;
    final SimNetwork network;
    /** The newest incarnation of each host. */
    final List<SimHost> hosts = new ArrayList<>();
    /** The hosts that a program names when it opens its own. */
    final SortedSet<Integer> named = new TreeSet<>(HostPlan.FIRST_HOSTS);
    /** The groups that must serve in the end. */
    final List<SimGroup> groups = new ArrayList<>();
    final SpreadTrial spread = new SpreadTrial(this);
    /** Runs when a host asks for a hand-over. */
    Runnable onSpread = () -> {};
    /** When a host last learned where another one is. That one then counts as newly come, which wakes the spread. */
    long locatedNs;

    private final BudgetTrial budget = new BudgetTrial(this);
    private final long seed;
    private final boolean transcribed;
    private final Map<HostEvent, Long> counts = new EnumMap<>(HostEvent.class);
    /** Every group that was founded, with the deleted ones and the rivals. All stay under the checks of safety. */
    private final List<SimGroup> founded = new ArrayList<>();
    private final Set<Integer> closedForGood = new HashSet<>();
    private final Map<Integer, List<GroupId>> tombstones = new HashMap<>();
    private boolean isCalm;
    private String step = "the first load";
    private boolean hasRecovered;

    HostRun(long seed, boolean transcribed) {
        this.seed = seed;
        this.transcribed = transcribed;
        random = new SplittableRandom(seed);
        plan = seed < FIRST_TURNOVER_SEED ? HostPlan.draw(random) : HostPlan.draw(random).withTurnover(random);
        network = new SimNetwork(plan.hosts(), new int[] {4096, plan.frameBytes(), plan.frameBytes()},
            new int[] {plan.windowBytes(), plan.windowBytes(), plan.windowBytes()}, schedule, random.split(),
            plan.hasFaults() ? Faults.draw(random, plan.timeoutNs() / 4).network() : plan.healthyNetwork(),
            SimNetwork.Observer.NONE);
    }

    /** Plays the seed, and throws a {@link Violation} with the command that replays it. */
    HostRun play() {
        try {
            start();
            final Optional<Turnover> turnover = plan.hasTurnover() ? Optional.of(new Turnover(this)) : Optional.empty();
            turnover.ifPresent(Turnover::start);
            pass(plan.chaosNs());
            isCalm = true;
            endFaults(founded);
            step = "the end of the turnover";
            turnover.ifPresentOrElse(Turnover::requireSettled,
                () -> schedule.after(TIMEOUTS_BEFORE_CORRECTION * plan.timeoutNs(), this::correctSpareHosts));
            recover();
            hasRecovered = true;
            for (final SimGroup group : groups) {
                step = "the service of " + group.name;
                group.cluster.requireService();
            }
            step = "the spread";
            spread.requireEven();
            if (plan.hasTurnover()) {
                step = "the return of memory";
                budget.requireRepaid();
            } else if (!plan.hasFaults()) {
                step = "a host's return";
                final long downNs = random.nextLong(5 * plan.timeoutNs());
                crash(random.nextInt(HostPlan.FOUNDERS), downNs);
                pass(downNs);
                spread.requireEven();
                count(HostEvent.RETURN_TO_EVEN_HOSTS, 1);
            }
            step = "the trial of neighbours";
            new NeighbourTrial(this, spread).play();
            recover();
            pass(0);
            addUp();
            return this;
        } catch (AssertionError | RuntimeException broken) {
            Throwable first = broken;
            for (final SimGroup group : founded) {
                first = group.cluster.world().firstOf(first);
            }
            throw new Violation(first.getMessage() + " [seed " + seed + ", in " + step + ", "
                + schedule.now() / 1_000_000 + " ms]; replay: mvn -q -pl engine/tests -am verify -Dtest=HostSeedsTest"
                + " -Dseed=" + seed, broken);
        }
    }

    private void start() {
        plan.link().ifPresent(network::setLink);
        SimHints.start(seed, network, schedule, plan.timeoutNs(), plan.chaosNs());
        while (hosts.size() < plan.hosts()) {
            hosts.add(new SimHost(this, hosts.size()));
        }
        for (final HostPlan.Kind kind : plan.groups()) {
            final String name = kind.name().toLowerCase(Locale.ROOT) + "-" + groups.size();
            final SimGroup group = found(new Founding(name, 0, HostPlan.FIRST_HOSTS), kind);
            groups.add(group);
            IntStream.range(0, plan.hasTurnover() ? HostPlan.FOUNDERS : plan.hosts()).forEach(group::place);
            schedule.after(random.nextLong(6 * plan.timeoutNs()),
                () -> group.actUntil(plan.chaosNs() - 2 * plan.timeoutNs()));
        }
        for (int left = plan.hasFaults() ? random.nextInt(1, 8) : 0; left > 0; left--) {
            schedule.after(random.nextLong(plan.chaosNs()), this::strike);
        }
        spread.watch();
        budget.watch();
    }

    /** Makes a group that no host runs yet, and starts its clients and its faults. */
    SimGroup found(Founding founding, HostPlan.Kind kind) {
        final SimGroup group = new SimGroup(this, founding, kind, transcribed);
        founded.add(group);
        group.start();
        if (isCalm) {
            endFaults(List.of(group));
        }
        return group;
    }

    private void strike() {
        final int host = random.nextInt(hosts.size());
        final long lastsNs = Math.min(random.nextLong(5 * plan.timeoutNs()), plan.chaosNs() - schedule.now());
        switch (random.nextInt(5)) {
            case 0 -> {
                note(host, "its host pauses for ns " + lastsNs / 2);
                count(HostEvent.HOST_PAUSE, 1);
                hosts.get(host).spend(lastsNs / 2);
            }
            case 1, 2 -> cutOff(host, lastsNs);
            default -> crash(host, lastsNs);
        }
    }

    /** Cuts the wires from this host, those to it, or both. */
    private void cutOff(int host, long lastsNs) {
        note(host, "its host is cut off for ns " + lastsNs);
        count(HostEvent.PARTITION, 1);
        final int way = random.nextInt(4);
        for (int peer = 0; peer < hosts.size(); peer++) {
            if (way != 0) {
                network.cut(host, peer);
            }
            if (way != 1) {
                network.cut(peer, host);
            }
        }
        schedule.after(lastsNs, network::heal);
    }

    /** Crashes this host if it is up, and opens it again after {@code downNs}. */
    void crash(int host, long downNs) {
        if (hosts.get(host).isUp()) {
            count(HostEvent.HOST_CRASH, 1);
            hosts.get(host).crash();
            if (random.nextInt(6) == 0) {
                note(host, "its host moves to " + network.move(host));
                count(HostEvent.HOST_MOVE, 1);
            }
            schedule.after(downNs, () -> open(host));
        }
    }

    /** Ends this host, which never opens again. */
    void closeForGood(int host) {
        note(host, "its host is gone for good");
        closedForGood.add(host);
        hosts.get(host).crash();
    }

    /** Returns the generations that this host has deleted. The list stands for files, and outlives a crash. */
    List<GroupId> tombstonesOf(int host) {
        return tombstones.computeIfAbsent(host, any -> new ArrayList<>());
    }

    boolean isClosedForGood(int host) {
        return closedForGood.contains(host);
    }

    void open(int host) {
        if (isClosedForGood(host)) {
            return;
        }
        hosts.set(host, new SimHost(this, host));
        founded.stream().filter(group -> host < group.nodes().size())
            .forEach(group -> schedule.after(random.nextLong(plan.timeoutNs() / 4), group.nodes().get(host)::start));
    }

    /**
     * Opens a spare host again with today's addresses, if a group has not recovered after a move. A founder that has
     * moved may know no spare host, and then sends it no handshake. The founders must follow each other by themselves.
     */
    private void correctSpareHosts() {
        for (int host = HostPlan.FOUNDERS; host < hosts.size(); host++) {
            if (!hasRecovered && hosts.get(host).missesAMovedFounder()) {
                note(host, "its host is opened again with corrected addresses");
                hosts.get(host).crash();
                open(host);
            }
        }
    }

    private void note(int host, String what) {
        founded.forEach(group -> group.cluster.transcript().line(schedule.now(), host, what));
    }

    /** Returns whether the faults have ended. */
    boolean isCalm() {
        return isCalm;
    }

    private void endFaults(List<SimGroup> ofGroups) {
        for (final SimGroup group : ofGroups) {
            group.cluster.endFaults();
            group.nodes().forEach(node -> node.process().ifPresent(SimProcess::spare));
        }
        network.setFaults(plan.healthyNetwork());
    }

    private void recover() {
        final long healthyNs = schedule.now();
        for (final SimGroup group : groups) {
            step = "the recovery of " + group.name;
            group.cluster.recover(healthyNs);
        }
    }

    /** Lets so much time pass. The first world runs the events of all, and each throws what its checks have found. */
    void pass(long ns) {
        final long endNs = schedule.now() + ns;
        for (int i = 0; i < founded.size(); i++) { // the events may found more groups
            founded.get(i).cluster.world().runUntil(endNs);
        }
    }

    private void addUp() {
        count(HostEvent.LOST_FRAME, network.lost());
        for (final SimGroup group : founded) {
            final SimWorld<Long> world = group.cluster.world();
            count(HostEvent.SLOW_CALL, world.counted(Milestone.SLOW_CALL));
            count(HostEvent.CHANGE_OF_MEMBERS, world.counted(Milestone.CHANGE_OF_MEMBERS));
            count(HostEvent.STREAM_COMMAND, world.counted(Milestone.ORDERED_AT_MEMBER));
            world.nodes().forEach(node -> count(HostEvent.SNAPSHOT_INSTALLED, node.disk().snapshots().installed()));
        }
    }

    void count(HostEvent what, long times) {
        if (times > 0) {
            counts.merge(what, times, Long::sum);
        }
    }

    Map<HostEvent, Long> counts() {
        return counts;
    }

    /** Returns a digest of each group's frames and their times. */
    List<Long> fingerprints() {
        return founded.stream().map(group -> group.cluster.world().fingerprint()).toList();
    }

    /** Returns the last events of each group. */
    String transcript() {
        return founded.stream().flatMap(group -> group.cluster.transcript().toString().lines()
            .map(line -> group.founding + " " + line)).collect(Collectors.joining("\n", "", "\n" + plan));
    }
}
