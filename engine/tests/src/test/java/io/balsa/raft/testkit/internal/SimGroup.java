package io.balsa.raft.testkit.internal;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

import io.balsa.raft.Change;
import io.balsa.raft.internal.host.Mismatch;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.testkit.Simulation;
import io.balsa.raft.testkit.Simulation.Feature;
import io.balsa.raft.testkit.internal.HostPlan.Kind;
import io.balsa.raft.testkit.internal.checks.CommittedLog;
import io.balsa.raft.testkit.internal.checks.Deciders;

/** Runs one group on the simulated hosts, under the checks of a single group, and has it behave as its kind says. */
final class SimGroup implements SimHosting {
    private static final long MILLISECOND = 1_000_000;
    private static final int FLOOD_BURST = 6;

    final String name;
    final Founding founding;
    final Kind kind;
    final SimCluster<Long> cluster;

    private final HostRun run;
    private final RandomGenerator random;
    private final Plan plan;
    // These four are indexed by the member's id.
    private final SimMember[] members;
    private final long[] startNs;
    private final long[] throwsUntilNs;
    private final boolean[] hasThrown;
    /** The hosts whose programs run this group. */
    private final Set<Integer> placed = new TreeSet<>();
    private boolean keepsDisks;
    private boolean isFlooding;
    private long callNs;
    private long slowUntilNs;
    private long spreadNs = Long.MIN_VALUE;

    SimGroup(HostRun run, Founding founding, Kind kind, boolean transcribed) {
        this.run = run;
        this.founding = founding;
        name = founding.name();
        this.kind = kind;
        random = run.random.split();
        plan = run.plan.drawGroup(kind, founding.founders(), random);
        members = new SimMember[run.plan.hosts()];
        startNs = new long[members.length];
        throwsUntilNs = new long[members.length];
        hasThrown = new boolean[members.length];
        final Simulation<Long> plain = Simulation.<Long>of(Registers::new, this::command).withReadings();
        cluster = new SimCluster<>(
            kind == Kind.STREAMING ? plain.withSessions(Codec.LONG).with(Feature.STREAMS, Feature.FEED) : plain, this,
            transcribed);
    }

    static boolean hasPriorities(Membership membership) {
        return membership.members().stream().anyMatch(member -> member.priority() != 0);
    }

    private byte[] command(RandomGenerator source, long number, int maxLength) {
        final byte[] command = Registers.command(source, number, maxLength);
        return isFlooding ? Arrays.copyOf(command, maxLength) : command;
    }

    void start() {
        for (final SimNode<Long> node : nodes()) {
            node.runClockAt(1); // as its host's
            if (kind == Kind.LATE) {
                startAfter(node.id(), random.nextLong(plan.chaosNs()));
                run.count(HostEvent.LATE_START, 1);
            }
        }
        cluster.start();
    }

    /** Has this host's program run the group from now on. The caller starts the member. */
    void place(int host) {
        placed.add(host);
    }

    boolean isOn(int host) {
        return placed.contains(host);
    }

    /** Ends this host's member for good. It must answer all its callers. */
    void removeFrom(int host) {
        placed.remove(host);
        nodes().get(host).stop("is deleted");
    }

    /** Lets faults take no more disks of this group. */
    void keepDisks() {
        keepsDisks = true;
    }

    /** Returns the committed members; empty until the group has left level 1, which it must do to serve. */
    Optional<Membership> committedMembers() {
        final CommittedLog log = cluster.world().committed();
        return Optional.ofNullable(log.lastIndex() == 0 ? null : log.get(log.lastIndex()).configuration())
            .map(Deciders::members);
    }

    /** Returns whether a member reports trouble with these words. */
    boolean reports(String words) {
        return nodes().stream().flatMap(node -> node.process().stream())
            .flatMap(process -> process.agent().status().quorumTrouble().stream())
            .anyMatch(line -> line.contains(words));
    }

    /** Returns whether this member runs, and another host has told it that its group is deleted. */
    boolean isToldOfDeletion(int node) {
        return nodes().get(node).isUp() && members[node].transport().mismatch().filter(Mismatch::isDeleted).isPresent();
    }

    private void startAfter(int node, long ns) {
        startNs[node] = run.schedule.now() + ns;
        run.schedule.after(ns, nodes().get(node)::start);
    }

    List<SimNode<Long>> nodes() {
        return cluster.world().nodes();
    }

    Optional<SimNode<Long>> leader() {
        return nodes().stream().filter(SimNode::leads).max(Comparator.comparingLong(node -> node.disk().currentTerm()));
    }

    /** Behaves as its kind says, now and then until this time. What it begins lasts up to three timeouts longer. */
    void actUntil(long endNs) {
        if (run.schedule.now() < endNs) {
            switch (kind) {
                case HOT -> flood(random.nextInt(1, 6));
                case SLOW -> slowDown();
                case THROWING -> throwSoon();
                case PREFERRING -> leader().flatMap(SimNode::process).ifPresent(this::prefer);
                default -> {
                    return;
                }
            }
            run.schedule.after(random.nextLong((kind == Kind.HOT ? 24 : 6) * plan.timeoutNs()), () -> actUntil(endNs));
        }
    }

    private void propose(int commands) {
        for (int i = 0; i < commands; i++) {
            leader().ifPresent(cluster.clients()::propose);
        }
    }

    private void flood(int bursts) {
        isFlooding = true;
        propose(FLOOD_BURST);
        isFlooding = false;
        if (bursts > 1) {
            run.schedule.after(2 * MILLISECOND, () -> flood(bursts - 1));
        }
    }

    private void slowDown() {
        if (random.nextInt(3) == 0) {
            cluster.draw(random, 0.5).process()
                .ifPresent(process -> process.pause(random.nextLong(3 * plan.timeoutNs())));
        } else {
            callNs = random.nextLong(2 * MILLISECOND, random.nextBoolean() ? 30 * MILLISECOND : 2 * plan.timeoutNs());
            slowUntilNs = run.schedule.now() + plan.timeoutNs();
            propose(random.nextInt(1, 16));
        }
    }

    private void throwSoon() {
        final long untilNs = run.schedule.now() + plan.timeoutNs();
        if (random.nextInt(3) == 0) {
            Arrays.fill(throwsUntilNs, untilNs);
        } else {
            throwsUntilNs[cluster.draw(random, 0.5).id()] = untilNs;
        }
        propose(1);
    }

    private void prefer(SimProcess<Long> leader) {
        if (!hasPriorities(leader.status().members().membership())) {
            final CompletableFuture<?> unused = leader.agent().leadership().level() < Levels.newest()
                ? leader.agent().change(Change.upgrade())
                : leader.agent().setPriorities(Map.of(0, 1, 1, 1, 2, random.nextInt(2)));
            leader.wake();
        }
    }

    /** Returns how much of the processor's time a visit takes. */
    long drawVisitNs(boolean hasWorked) {
        return 1 + random.nextLong(hasWorked && kind == Kind.HOT ? 3 * MILLISECOND / 2 : 20_000);
    }

    void onSpread(int from, int to) {
        cluster.world().note(from, "is asked by its host to hand over to ", to);
        run.count(HostEvent.SPREAD_HAND_OVER, 1);
        spreadNs = run.schedule.now();
        run.onSpread.run();
    }

    /** Returns when a host last asked for a hand-over of this group. */
    long spreadNs() {
        return spreadNs;
    }

    @Override
    public Plan plan() {
        return plan;
    }

    @Override
    public Schedule schedule() {
        return run.schedule;
    }

    @Override
    public SimNetwork network() {
        return run.network;
    }

    @Override
    public boolean mayStart(int node) {
        return isOn(node) && run.hosts.get(node).isUp() && run.schedule.now() >= startNs[node];
    }

    @Override
    public long clusterId(long drawn) {
        return run.plan.hasTurnover() ? founding.id().clusterId() : drawn;
    }

    /** The program of a run with turnover adds members without asking whether their disks are sound. */
    @Override
    public boolean mayLoseDisk(int node) {
        return !run.plan.hasTurnover() || (!keepsDisks && founding.founders().contains(node));
    }

    @Override
    public boolean hasTightBudget() {
        return run.plan.hasTightBudget();
    }

    @Override
    public Transport connect(int node, long clusterId, KillSwitch killSwitch, SimNetwork.Observer wire) {
        hasThrown[node] = false;
        members[node] = new SimMember(run, this, nodes().get(node), clusterId);
        return members[node].join(killSwitch, wire);
    }

    @Override
    public void disconnect(int node) {
        if (members[node] != null) {
            members[node].leave();
        }
    }

    @Override
    public void wake(int node) {
        members[node].visits().wake();
    }

    @Override
    public long commandNs(int node) {
        if (run.schedule.now() < throwsUntilNs[node]) {
            hasThrown[node] = true;
            run.count(HostEvent.THROW, 1);
            startAfter(node, random.nextLong(2 * plan.timeoutNs()));
            throw new IllegalStateException("the state machine of " + name + " throws");
        }
        final long ns = run.schedule.now() < slowUntilNs ? callNs : 0;
        members[node].onCall(ns);
        return ns;
    }

    @Override
    public boolean hasThrown(int node) {
        return hasThrown[node];
    }
}
