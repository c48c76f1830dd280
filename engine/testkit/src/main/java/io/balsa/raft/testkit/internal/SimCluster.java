package io.balsa.raft.testkit.internal;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import io.balsa.raft.Change;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.core.Role;
import io.balsa.raft.shared.KnownVersions;
import io.balsa.raft.shared.StateContents;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.SnapshotStore;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.SimReport;
import io.balsa.raft.testkit.Simulation;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.checks.CommittedLog;
import io.balsa.raft.testkit.internal.checks.Deciders;
import io.balsa.raft.testkit.internal.page.Recording;
import io.balsa.raft.testkit.internal.page.Recording.Note;

/**
 * Runs a group of real nodes in one thread, driven by one seed. The first phase injects faults, and checks every safety
 * property as events happen. In the second the faults have ended, and the members must recover and converge in bounded
 * virtual time.
 */
public final class SimCluster<R> implements SimWorld.Story<R> {
    /** The longest time from the last fault until all members have applied a new command, in election timeouts. */
    private static final int RECOVERY_TIMEOUTS = 60;
    /**
     * Replaces a narrow link after the faults, since its backlog would outlast {@link #RECOVERY_TIMEOUTS}.
     * {@link LinkTrial} checks progress on narrow links.
     */
    private static final SimLink HEALTHY_LINK = SimLink.of(10_000, 256, 1);

    private final Simulation<R> simulation;
    private final Optional<SimHosting> hosting;
    private final Plan plan;
    private final Transcript transcript;
    private final SimWorld<R> world;
    private final Schedule schedule;
    private final List<SimNode<R>> nodes;
    private final CommittedLog committed;
    private final Nemesis<R> nemesis;
    private final SimClients<R> clients;
    private final Optional<Operator<R>> operator;
    private final Optional<SimSessions<R>> sessions;
    private final Optional<SimLeases<R>> leases;
    private final Optional<SimFeeds<R>> feeds;
    private final Optional<SimBackups<R>> backups;
    private final Optional<SimOverload<R>> overload;
    private final Optional<Releases<R>> releases;
    private final Optional<Rollout<R>> rollout;
    private final List<SimWorkload<R>> workloads = new ArrayList<>();
    private Optional<StateViews> views;

    public SimCluster(Simulation<R> simulation, long seed, boolean transcribed) {
        this(simulation, seed, transcribed, true);
    }

    SimCluster(Simulation<R> simulation, long seed, boolean transcribed, boolean mayHaveLink) {
        this(simulation, seed, transcribed, mayHaveLink, Optional.empty(), UnaryOperator.identity(),
            UnaryOperator.identity());
    }

    /** Makes a group whose members change the settings that the seed has drawn. */
    SimCluster(Simulation<R> simulation, long seed, UnaryOperator<RaftConfig> settings) {
        this(simulation, seed, false, true, Optional.empty(), settings, UnaryOperator.identity());
    }

    /** Makes one of several groups on hosts. The caller takes it through the steps of {@link #run}. */
    SimCluster(Simulation<R> simulation, SimHosting hosting, boolean transcribed) {
        this(simulation, hosting.plan().seed(), transcribed, false, Optional.of(hosting), UnaryOperator.identity(),
            UnaryOperator.identity());
    }

    private SimCluster(Simulation<R> simulation, long seed, boolean transcribed, boolean mayHaveLink,
                       Optional<SimHosting> hosting, UnaryOperator<RaftConfig> settings, UnaryOperator<Plan> form) {
        this.hosting = hosting;
        this.simulation = simulation;
        final SplittableRandom random = new SplittableRandom(seed);
        final Plan drawn = hosting.map(SimHosting::plan).orElseGet(() -> Plan.draw(seed, random.split(),
            simulation.groupSizes(), simulation.durability(), simulation.newcomers(), mayHaveLink));
        final Plan adapted = simulation.commands() instanceof SimWorkload.Source source ? source.adapt(drawn)
            : form.apply(drawn);
        final List<Supplier<? extends StateMachine<R>>> machines = new ArrayList<>(simulation.earlierReleases());
        machines.add(simulation.machine());
        this.plan = (isOverloaded() ? adapted.roomy() : adapted).lengthened(Math.max(1, machines.size() - 1));
        this.releases = machines.size() == 1 ? Optional.empty()
            : Optional.of(new Releases<>(this, machines, plan.members().size() + plan.newcomers()));
        this.views = Optional.of(new StateViews(releases.isPresent()));
        this.transcript = new Transcript(transcribed);
        // The machine that tells the versions goes to the first process, since a supplier may count its machines.
        final Deque<StateMachine<R>> unused = new ArrayDeque<>();
        final KnownVersions versions = releases.map(all -> all.versionsOf(all.last())).orElseGet(() -> {
            unused.add(simulation.machine().get());
            return new KnownVersions(unused.getFirst());
        });
        final Supplier<StateMachine<R>> machine = () -> unused.isEmpty() ? simulation.machine().get() : unused.remove();
        this.world = new SimWorld<>(plan.setup(settings), machine, random, plan.faults(), transcript, this);
        this.schedule = world.schedule();
        this.nodes = world.nodes();
        this.committed = world.committed();
        this.clients = new SimClients<>(this, simulation.commands(), versions, random.split(), simulation.readings());
        this.nemesis = new Nemesis<>(this, random.split(), plan.faults().strikes());
        this.operator = plan.newcomers() == 0 ? Optional.empty()
            : Optional.of(new Operator<>(this, random.split(), plan.meanChangeNs()));
        final Optional<Codec<R>> replies = hasLargeReplies() ? simulation.replies().map(LargeReplies::of)
            : simulation.replies();
        this.sessions = replies.map(codec -> new SimSessions<>(world, plan, clients, codec,
            simulation.features().contains(Simulation.Feature.STREAMS)));
        this.leases = simulation.features().contains(Simulation.Feature.LEASES)
            ? Optional.of(new SimLeases<>(world, random.split(), plan.timeoutNs())) : Optional.empty();
        sessions.ifPresent(workloads::add);
        if (simulation.features().contains(Simulation.Feature.STREAMS)) {
            final SimStreams<R> streams =
                new SimStreams<>(world, plan, clients, sessions.orElseThrow().sessionsExpire());
            workloads.add(streams);
            this.overload = isOverloaded()
                ? Optional.of(new SimOverload<>(world, plan, clients, sessions.orElseThrow(), streams))
                : Optional.empty();
            if (simulation.commands() instanceof SimWorkload.Source source) {
                workloads.add(source.open(this, streams, replies.orElseThrow()));
            }
        } else {
            this.overload = Optional.empty();
        }
        this.feeds = simulation.features().contains(Simulation.Feature.FEED)
            ? Optional.of(new SimFeeds<>(world, plan, sessions.isPresent())) : Optional.empty();
        feeds.ifPresent(workloads::add);
        this.backups = simulation.features().contains(Simulation.Feature.SLOW_VIEWS)
            ? Optional.of(new SimBackups<>(world, plan.timeoutNs())) : Optional.empty();
        backups.ifPresent(workloads::add);
        this.rollout = releases.map(all -> new Rollout<>(this, all));
    }

    /**
     * Passes a new group to {@code player}. If that ends in {@link CommandTooLong}, it starts again with a plan that
     * takes the command. So a seed whose commands fit keeps its run, and no rare long command is missed by a sample.
     *
     * @throws IllegalArgumentException if no group takes the command
     */
    public static <R, T> T playFitting(Simulation<R> simulation, long seed, boolean transcribed,
                                       Function<SimCluster<R>, T> player) {
        int entryBytes = 0;
        while (true) {
            final int needed = entryBytes;
            try {
                return player.apply(new SimCluster<>(simulation, seed, transcribed, true, Optional.empty(),
                    UnaryOperator.identity(), plan -> plan.fitting(needed)));
            } catch (CommandTooLong tooLong) {
                if (tooLong.entryBytes() <= needed) {
                    throw new IllegalArgumentException(tooLong.getMessage(), tooLong);
                }
                entryBytes = tooLong.entryBytes();
            }
        }
    }

    /** Runs a seed without the {@link SimLink} that it may draw, for a seed that finds its bug only without one. */
    public static SimReport runWithoutLink(Simulation<?> simulation, long seed) {
        return new SimCluster<>(simulation, seed, false, false).run();
    }

    /** Makes a group that plays the {@linkplain Plan#brief brief} form of its seed's plan. */
    static <R> SimCluster<R> brief(Simulation<R> simulation, long seed, boolean transcribed) {
        return brief(simulation, seed, transcribed, UnaryOperator.identity());
    }

    /** Makes a brief run whose members change the settings that the seed has drawn. */
    static <R> SimCluster<R> brief(Simulation<R> simulation, long seed, boolean transcribed,
                                   UnaryOperator<RaftConfig> settings) {
        return new SimCluster<>(simulation, seed, transcribed, true, Optional.empty(), settings, Plan::brief);
    }

    /** Makes a group that plays its seed's plan in the form {@linkplain Plan#forRounds for rounds}. */
    static <R> SimCluster<R> forRounds(Simulation<R> simulation, long seed, boolean transcribed) {
        return new SimCluster<>(simulation, seed, transcribed, true, Optional.empty(), UnaryOperator.identity(),
            Plan::forRounds);
    }

    /** Adds a test's own workload, before the run. */
    void add(SimWorkload<R> workload) {
        workloads.add(workload);
        views = views.filter(all -> !workload.splitsStates());
    }

    /** Returns the callers of an overload, in a run that has one. */
    Optional<Crowd<R>> crowd() {
        return overload.map(SimOverload::crowd);
    }

    Optional<SimFeeds<R>> feeds() {
        return feeds;
    }

    /** Runs both phases, and throws a {@link Violation} at the first check that fails. */
    public SimReport run() {
        try {
            transcript.line(0, 0, plan.toString());
            final WallClocks<R> clocks = new WallClocks<>(world, plan);
            clocks.turnOne();
            plan.link().ifPresent(world.network()::setLink);
            SimHints.start(plan.seed(), world.network(), schedule, plan.timeoutNs(), plan.chaosNs());
            start();
            clocks.planSteps();
            world.runUntil(plan.chaosNs());
            endFaults();
            final long recovery = recover(schedule.now());
            if (rollout.isPresent()) {
                rollout.get().finish();
                recover(schedule.now());
            }
            requireService();
            leases.ifPresent(all -> all.requireBestToLead(this::members));
            clocks.correctAndAwaitTimers(this::members);
            overload.ifPresent(all -> all.requireService(this::members));
            operator.ifPresent(Operator::foundAgain);
            return report(recovery);
        } catch (Violation | IllegalStateException | IndexOutOfBoundsException | NullPointerException broken) {
            final String when = " [seed " + plan.seed() + ", event " + schedule.executed() + ", "
                + schedule.now() / 1_000_000 + " ms]; replay: " + simulation.replay().apply(plan.seed());
            throw new Violation(world.firstOf(broken).getMessage() + releases.map(all -> "; " + all).orElse("") + when,
                broken);
        }
    }

    void start() {
        leases.ifPresent(all -> all.start(clients::readByLease, this::cutOff));
        world.startWithin(plan.timeoutNs());
        clients.start();
        workloads.forEach(SimWorkload::start);
        overload.ifPresent(SimOverload::start);
        nemesis.start();
        operator.ifPresent(Operator::start);
        rollout.ifPresent(Rollout::start);
    }

    /** Checks that the recovered group serves the clients of its features. */
    void requireService() {
        workloads.forEach(workload -> workload.requireService(this::members));
    }

    /** Stops the clients and the faults that {@link #start} has scheduled. */
    void stop() {
        clients.stop();
        workloads.forEach(SimWorkload::stop);
        overload.ifPresent(SimOverload::stop);
        operator.ifPresent(Operator::stop);
        leases.ifPresent(SimLeases::stop);
        nemesis.stop();
        rollout.ifPresent(Rollout::stop);
    }

    /** Stops the clients, and heals the network, the disks and the processes. */
    void endFaults() {
        world.mark(Recording.NONE, Note.ACTION, "the world is healthy from here on");
        stop();
        world.setFaults(Faults.none());
        plan.link().ifPresent(narrow -> world.network().setLink(HEALTHY_LINK));
        nemesis.calm();
    }

    /**
     * Runs the group until it has committed a new command and all members agree.
     *
     * @param start the virtual time at which the faults ended
     * @return the nanoseconds since {@code start}
     */
    long recover(long start) {
        final long before = committed.lastIndex();
        final long acknowledgedBefore = clients.acknowledged();
        while (!hasRecovered(before, acknowledgedBefore)) {
            if (schedule.now() - start > RECOVERY_TIMEOUTS * plan.timeoutNs()) {
                throw new Violation("Liveness: " + RECOVERY_TIMEOUTS + " election timeouts after the last fault "
                    + describeNodes());
            }
            final boolean isLate = schedule.now() - start > RECOVERY_TIMEOUTS / 2 * plan.timeoutNs();
            if (isLate) {
                tidyUp();
            }
            // A leader that has hung may acknowledge a command that was committed before the faults ended.
            if (clients.acknowledged() == acknowledgedBefore || (isLate && committed.lastIndex() <= before)) {
                nodes.stream().filter(SimNode::leads).forEach(clients::propose);
            }
            world.runUntil(schedule.now() + plan.timeoutNs() / 4);
        }
        final LogImage log = members().getFirst().disk().openLog().memory();
        members().forEach(node -> clients.requireAllKept(node, node.disk().openLog().memory()));
        if (log.lastIndex() != committed.lastIndex() || !log.holds(committed.get(log.lastIndex()))) {
            throw new Violation("the final log is not what was committed");
        }
        return schedule.now() - start;
    }

    /** Makes the repairs that need an operator after the faults. */
    void tidyUp() {
        operator.ifPresent(Operator::tidyUp);
    }

    private boolean hasRecovered(long before, long acknowledgedBefore) {
        if (committed.lastIndex() <= before || clients.acknowledged() == acknowledgedBefore) {
            return false;
        }
        final LogEntry last = committed.get(committed.lastIndex());
        final List<SimNode<R>> members = members();
        if (members.isEmpty()) {
            return false;
        }
        for (final SimNode<R> node : members) {
            final RaftStatus status = node.process().map(process -> process.agent().status()).orElse(null);
            if (status == null || status.appliedIndex() != last.index() || status.lastIndex() != last.index()
                || !node.disk().durablyHolds(last) || node.disk().awaitsReadmission()) {
                return false;
            }
        }
        final List<SimProcess<R>> processes = members.stream().map(node -> node.process().orElseThrow()).toList();
        if (processes.stream().map(SimProcess::comparedHash).distinct().count() != 1) {
            throw new Violation("state hashes differ at index " + last.index() + ": " + describeNodes());
        }
        views.ifPresent(all -> all.requireEqual(processes, last.index()));
        return true;
    }

    /** Returns every set of voters in which some server may count a majority, now or after a pending change. */
    Stream<Set<Integer>> activeVoterSets() {
        return nodes.stream().flatMap(node -> committed.deciders()
            .counted(node.process().map(process -> process.log().last()).orElse(node.disk().image().last()),
                committed.lastIndex())
            .stream()).distinct();
    }

    /** Returns whether a majority of {@code voters} still has its disks. */
    boolean keepsMajority(Set<Integer> voters) {
        return nemesis.keepsMajority(voters);
    }

    /** Partitions these nodes from the others for a random time. */
    void cutOff(Set<Integer> ids) {
        nemesis.cutOff(ids);
    }

    /** Crashes the node and rebuilds it on a new disk, unless that would endanger a majority. */
    void rebuildElsewhere(SimNode<R> node) {
        nemesis.replaceDisk(node, "crashes, and is rebuilt on another disk", disk -> disk.rebuild(true));
    }

    /** Crashes the node and applies {@code loss} to its disk, unless that would endanger a majority. */
    void replaceDisk(SimNode<R> node, Consumer<SimDisk> loss) {
        nemesis.replaceDisk(node, "crashes, and gets an empty disk", loss);
    }

    /** Empties the disk of a node that is down, unless that would endanger a majority. */
    void emptyDisk(SimNode<R> node) {
        nemesis.emptyIfSafe(node);
    }

    /** Asks this node for a change of the members, in a group that has newcomers. */
    void ask(SimNode<R> node, Change change) {
        operator.orElseThrow().ask(node, change);
    }

    /** Returns whether a requested change of members is unanswered, and so may be in no log yet. */
    boolean isAsking() {
        return operator.filter(Operator::isAsking).isPresent();
    }

    /** Returns the members of the committed configuration, or an empty list while a change is under way. */
    List<SimNode<R>> members() {
        final LogEntry configuration = committed.lastIndex() == 0 ? null
            : committed.get(committed.lastIndex()).configuration();
        if (configuration == null) {
            return plan.members().stream().map(nodes::get).toList();
        }
        final List<Membership.Member> members = Deciders.members(configuration).members();
        return members.stream().anyMatch(member -> member.voted() || member.willVote()) ? List.of()
            : members.stream().map(member -> nodes.get(member.id())).toList();
    }

    String describeNodes() {
        final StringBuilder words = new StringBuilder("(committed " + committed.lastIndex() + ")");
        for (final SimNode<R> node : nodes) {
            words.append("; n").append(node.id()).append(": ")
                .append(node.process().map(process -> describe(process.agent().status())).orElse("down"));
        }
        return words.toString();
    }

    private static String describe(RaftStatus status) {
        final StringBuilder words = new StringBuilder();
        words.append(status.role()).append(status.voter() ? " term " : " without a vote, term ").append(status.term())
            .append(" last ").append(status.lastIndex())
            .append(" durable ").append(status.durableIndex()).append(" commit ").append(status.commitIndex())
            .append(" applied ").append(status.appliedIndex());
        if (status.role() == Role.LEADER) {
            for (final RaftStatus.Peer peer : status.peers()) {
                words.append(" n").append(peer.nodeId()).append("=").append(peer.matchIndex()).append("..")
                    .append(peer.nextIndex()).append(peer.streaming() ? " streaming" : " probing");
            }
        }
        return words.toString();
    }

    private SimReport report(long recoveryNs) {
        return new SimReport(plan.seed(), nodes.size(), schedule.executed(), schedule.now(), recoveryNs,
            world.elections(), nemesis.struck(), world.network().sent(), world.network().lost(), committed.lastIndex(),
            clients.acknowledged(), clients.rejected(), clients.indeterminate(), clients.readable(),
            clients.readsRefused(), world.snapshots(),
            nodes.stream().mapToLong(node -> node.disk().snapshots().installed()).sum(), world.transfers().goneOn(),
            world.transfers().handedOver(), nodes.stream().mapToLong(node -> node.disk().snapshots().cutShort()).sum(),
            world.fingerprint(), operator.map(Operator::done).orElse(0L),
            operator.map(Operator::handedOver).orElse(0L));
    }

    @Override
    public void beforeStart(SimNode<R> node, SimDisk disk) {
        workloads.forEach(workload -> workload.beforeStart(node, disk));
    }

    @Override
    public void onDown(SimNode<R> node) {
        operator.ifPresent(it -> it.beforeStart(node));
        nemesis.onDown(node);
    }

    @Override
    public void onCorrupt(SimNode<R> node) {
        nemesis.onCorrupt(node);
    }

    @Override
    public void onElected(SimNode<R> node) {
        leases.ifPresent(all -> all.onElected(node));
        nemesis.onElected(node);
        operator.ifPresent(it -> it.onElected(node));
    }

    @Override
    public void afterEvent() {
        leases.ifPresent(SimLeases::check);
        workloads.forEach(SimWorkload::afterEvent);
    }

    @Override
    public void onSend(FrameView frame) {
        workloads.forEach(workload -> workload.onSend(frame));
    }

    @Override
    public Optional<StateContents> contentsOf(SimNode<R> node, StateMachine<R> machine) {
        return workloads.stream().flatMap(workload -> workload.contentsOf(node, machine).stream()).findFirst();
    }

    @Override
    public void onAppend(SimNode<R> node, LogEntry entry) {
        if (entry.isConfiguration()) {
            operator.ifPresent(it -> it.onConfiguration(node, entry));
            rollout.ifPresent(it -> it.onConfiguration(node, entry));
        }
    }

    @Override
    public void onFirstApplied(SimNode<R> node, long index, long content) {
        clients.onFirstApplied(node.id(), content);
        workloads.forEach(workload -> workload.onFirstApplied(node, index, content));
    }

    @Override
    public StateMachine<R> wrap(StateMachine<R> machine) {
        return sessions.map(all -> all.wrap(machine)).orElse(machine);
    }

    @Override
    public boolean hasSessions() {
        return sessions.isPresent();
    }

    SimSessions<R> sessions() {
        return sessions.orElseThrow();
    }

    @Override
    public boolean hasStateOnDisk() {
        return simulation.features().contains(Simulation.Feature.STATE_ON_DISK);
    }

    @Override
    public boolean isOverloaded() {
        return simulation.features().contains(Simulation.Feature.OVERLOAD);
    }

    @Override
    public boolean hasLargeReplies() {
        return isOverloaded() || hosting.filter(SimHosting::hasTightBudget).isPresent();
    }

    @Override
    public boolean hasSlowCalls() {
        return isOverloaded() || workloads.stream().anyMatch(SimWorkload::slowsCommands);
    }

    @Override
    public long commandNs() {
        return overload.isPresent() ? overload.get().crowd().commandNs() : 0;
    }

    @Override
    public long takeCommandNs(SimNode<R> node) {
        long ns = commandNs();
        for (final SimWorkload<R> workload : workloads) {
            ns += workload.takeCommandNs(node);
        }
        return ns;
    }

    @Override
    public long drawViewNs() {
        return backups.map(SimBackups::drawViewNs).orElse(0L);
    }

    @Override
    public void onSnapshot(SimNode<R> node, SnapshotStore.Snapshot snapshot) {
        if (isOverloaded()) {
            world.count(Milestone.REPLY_BYTES_WEIGHED, LargeReplies.requireBound(node, snapshot));
        }
    }

    @Override
    public boolean mayDie(SimNode<R> node) {
        return nemesis.mayDie(node);
    }

    @Override
    public boolean mayFail(SimNode<R> node) {
        return !nemesis.isCalm() || node.disk().hasFailed();
    }

    @Override
    public boolean mayStop(SimNode<R> node, RuntimeException words) {
        return hosting.filter(hosts -> hosts.hasThrown(node.id())).isPresent();
    }

    @Override
    public Optional<SimHosting> hosting() {
        return hosting;
    }

    @Override
    public Optional<Releases<R>> releases() {
        return releases;
    }

    @Override
    public Optional<StateViews> views() {
        return views;
    }

    SimClients<R> clients() {
        return clients;
    }

    Optional<SimLeases<R>> leases() {
        return leases;
    }

    public Plan plan() {
        return plan;
    }

    public SimWorld<R> world() {
        return world;
    }

    public Transcript transcript() {
        return transcript;
    }

    /** Picks a leader with probability {@code leaderChance}, if there is one, and otherwise a random node. */
    SimNode<R> draw(RandomGenerator source, double leaderChance) {
        final SimNode<R> any = nodes.get(source.nextInt(nodes.size()));
        return source.nextDouble() < leaderChance
            ? nodes.stream().filter(SimNode::leads).findFirst().orElse(any) : any;
    }
}
