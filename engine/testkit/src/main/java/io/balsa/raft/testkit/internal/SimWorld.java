package io.balsa.raft.testkit.internal;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.core.Role;
import io.balsa.raft.shared.CountsGaps;
import io.balsa.raft.shared.StateContents;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.SnapshotStore;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Timed;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.checks.CommittedLog;
import io.balsa.raft.testkit.internal.checks.Deciders;
import io.balsa.raft.testkit.internal.checks.ElectionSafety;
import io.balsa.raft.testkit.internal.checks.LeaderCompleteness;
import io.balsa.raft.testkit.internal.checks.LogMatching;
import io.balsa.raft.testkit.internal.checks.Removals;
import io.balsa.raft.testkit.internal.checks.StateMachineSafety;
import io.balsa.raft.testkit.internal.checks.TimeSafety;
import io.balsa.raft.testkit.internal.checks.VoteSafety;
import io.balsa.raft.testkit.internal.page.Recording;
import io.balsa.raft.testkit.internal.page.Recording.Note;
import org.agrona.DirectBuffer;

/**
 * Runs real nodes over a simulated network, disks and clocks, in one thread and in virtual time, under the safety
 * checks that apply to every run. The load and the faults come from a {@link Story}.
 */
public final class SimWorld<R> {
    /**
     * Describes the nodes {@code 0..nodes-1}, their network and their disks.
     *
     * @param founders     how many nodes, from id 0, found the group, unless hosts name others; the rest may join it
     * @param tickNs       the interval between an idle node's duty cycles; 0 if it sleeps until work is due
     * @param pendingBytes how many bytes of unforced commands a log holds
     * @param durability   when an entry counts towards a majority
     */
    public record Setup(int nodes, int founders, IntFunction<RaftConfig> configOf, int maxCommandBytes,
                        int controlFrame, int appendFrame, int controlWindow, int appendWindow, long tickNs,
                        long pendingBytes, Durability durability) {
    }

    /** Drives a world: it receives the world's events, and says which features and failures the run has. */
    public interface Story<R> {
        /** Returns the hosts that run the nodes; empty where each node is a process of its own. */
        default Optional<SimHosting> hosting() {
            return Optional.empty();
        }

        /** Returns the releases that the nodes run; empty where all run one. */
        default Optional<Releases<R>> releases() {
            return Optional.empty();
        }

        /** Returns the comparison of the machines' views; empty where only replies and hashes are compared. */
        default Optional<StateViews> views() {
            return Optional.empty();
        }

        /**
         * Returns what this node digests in the rounds that compare states without a hash. Empty keeps it out of them,
         * since their messages would change the runs of existing seeds.
         */
        default Optional<StateContents> contentsOf(SimNode<R> node, StateMachine<R> machine) {
            return Optional.empty();
        }

        /** Called for each frame that a member sends. */
        default void onSend(FrameView frame) {
        }

        /** Called before a process opens {@code disk} under this node's id. It may be an {@link Outsider}'s disk. */
        default void beforeStart(SimNode<R> node, SimDisk disk) {
        }

        /** Called when this node's process has ended, for any reason. */
        default void onDown(SimNode<R> node) {
        }

        /** Called when this node has refused to start on a damaged disk. */
        default void onCorrupt(SimNode<R> node) {
        }

        /** Called when this node is first seen as the leader of a term. */
        default void onElected(SimNode<R> node) {
        }

        default void afterEvent() {
        }

        /** Called when this node appends an entry to its log, as leader or as follower. */
        default void onAppend(SimNode<R> node, LogEntry entry) {
        }

        /** Called when the first node of the group has applied the command whose digest is {@code content}. */
        default void onFirstApplied(SimNode<R> node, long index, long content) {
        }

        /** Returns the state machine to start a node with, given the inner one that the checks watch. */
        default StateMachine<R> wrap(StateMachine<R> machine) {
            return machine;
        }

        /** Whether the machines keep their states on disks of their own. */
        default boolean hasStateOnDisk() {
            return false;
        }

        /** Whether the state hash of a snapshot also covers sessions, and so differs from the inner machine's. */
        default boolean hasSessions() {
            return false;
        }

        /** Whether calls of the machines may be slow, and replies exceed their bound. */
        default boolean isOverloaded() {
            return false;
        }

        /** Whether replies exceed their bound or the budget of a host, so that members drop some. */
        default boolean hasLargeReplies() {
            return false;
        }

        /** Whether calls of the machines may take virtual time. */
        default boolean hasSlowCalls() {
            return false;
        }

        /** Returns how long each command takes now, at all nodes; 0 unless {@code isOverloaded}. */
        default long commandNs() {
            return 0;
        }

        /** Returns how long the command takes that {@code node} applies now; 0 unless {@code hasSlowCalls}. */
        default long takeCommandNs(SimNode<R> node) {
            return commandNs();
        }

        /** Returns how much longer than usual the view that is frozen now takes to write. */
        default long drawViewNs() {
            return 0;
        }

        /** Called when this node has saved a snapshot of its own state. */
        default void onSnapshot(SimNode<R> node, SnapshotStore.Snapshot snapshot) {
        }

        /** Whether an injected fault explains a storage failure of this node. */
        default boolean mayFail(SimNode<R> node) {
            return node.disk().hasFailed();
        }

        /** Whether a fault inside a call to its disk or network may kill this node's process now. */
        default boolean mayDie(SimNode<R> node) {
            return true;
        }

        /** Whether an injected fault explains that this node stops with this exception. */
        default boolean mayStop(SimNode<R> node, RuntimeException words) {
            return false;
        }
    }

    private final Setup setup;
    private final IntFunction<? extends StateMachine<R>> machineOf;
    private final SplittableRandom random;
    private final RandomGenerator jitter;
    private final RandomGenerator offLoopJitter;
    private final Story<R> story;
    private final Schedule schedule;
    private final Wire wire = new Wire();
    private final long clusterId;
    private final Transcript transcript;
    /** Null unless the run is transcribed. */
    private final WorldRecorder recorder;
    private final SimNetwork network;
    private final List<SimNode<R>> nodes = new ArrayList<>();
    private final ElectionSafety electionSafety = new ElectionSafety();
    private final LogMatching logMatching = new LogMatching();
    private final VoteSafety voteSafety = new VoteSafety();
    private final StateMachineSafety stateMachineSafety = new StateMachineSafety();
    private final TimeSafety timeSafety = new TimeSafety();
    private final TrueTime trueTime;
    /** The furthest that a majority's clocks were ever ahead. The group's time keeps that lead after they leave. */
    private long timeAheadMs;
    private final CommittedLog committed;
    private final LeaderCompleteness leaderCompleteness;
    private final FrameView frame = new FrameView();
    private final SimTransfers transfers = new SimTransfers();
    private final Map<Milestone, Long> milestones = new EnumMap<>(Milestone.class);
    private long fingerprint;
    private long snapshots;
    private long hintedCampaigns;
    /** Whether the state hash has a version. Snapshots then lack the plain hash, and are checked only on restore. */
    private boolean hasHashVersion;
    private Violation violation;

    SimWorld(Setup setup, Supplier<? extends StateMachine<R>> machine, SplittableRandom random, Faults faults,
             Transcript transcript, Story<R> story) {
        this(setup, node -> machine.get(), random, faults, transcript, story);
    }

    /** @param machineOf makes the state machine of a process that starts on this node */
    public SimWorld(Setup setup, IntFunction<? extends StateMachine<R>> machineOf, SplittableRandom random,
                    Faults faults, Transcript transcript, Story<R> story) {
        this.setup = setup;
        this.machineOf = machineOf;
        this.random = random;
        this.jitter = random.split();
        this.transcript = transcript;
        this.story = story;
        this.schedule = story.hosting().map(SimHosting::schedule).orElseGet(Schedule::new);
        this.trueTime = new TrueTime(schedule);
        this.network = story.hosting().map(SimHosting::network).orElseGet(() -> new SimNetwork(setup.nodes(),
            new int[] {setup.controlFrame(), setup.appendFrame(), setup.appendFrame()},
            new int[] {setup.controlWindow(), setup.appendWindow(), setup.appendWindow()}, schedule, random.split(),
            faults.network(), wire));
        final Disks disks = new Disks();
        final long drawnId = random.nextLong();
        this.clusterId = story.hosting().map(hosts -> hosts.clusterId(drawnId)).orElse(drawnId);
        final Set<Integer> founders = story.hosting().map(hosts -> Set.copyOf(hosts.plan().members()))
            .orElseGet(() -> IntStream.range(0, setup.founders()).boxed().collect(Collectors.toSet()));
        for (int id = 0; id < setup.nodes(); id++) {
            final SimDisk disk = new SimDisk(id, clusterId, setup.maxCommandBytes(), setup.pendingBytes(), schedule,
                random.split(), faults.disk(), disks);
            disk.setSnapshotFaults(faults.snapshots());
            disk.format(setup.durability());
            if (!founders.contains(id)) {
                disk.join();
            }
            nodes.add(new SimNode<>(this, id, disk, random.split()));
        }
        this.committed = new CommittedLog(nodes.stream().map(SimNode::disk).toList(), new Deciders(founders));
        this.leaderCompleteness = new LeaderCompleteness(committed);
        this.offLoopJitter = random.split();
        this.recorder = transcript.isOn() ? new WorldRecorder(nodes, network, schedule, transcript) : null;
    }

    /** Starts every node within this time. */
    public void startWithin(long ns) {
        nodes.forEach(node -> schedule.after(jitter.nextLong(ns), node::start));
    }

    /** Runs all events that are due by {@code time}. */
    void runUntil(long time) {
        while (runNext(time)) {
            // runNext does the work
        }
    }

    /** Runs the next event if it is due by {@code time}; otherwise advances the clock to it and returns false. */
    public boolean runNext(long time) {
        if (recorder != null) {
            recorder.sample(); // what the last action, or a script since, has changed
        }
        final boolean ran = schedule.runNext(time);
        if (violation != null) {
            throw violation;
        }
        story.afterEvent();
        return ran;
    }

    void setFaults(Faults faults) {
        network.setFaults(faults.network());
        nodes.forEach(node -> {
            node.disk().setFaults(faults.disk());
            node.disk().setSnapshotFaults(faults.snapshots());
        });
    }

    /** Returns the first recorded violation, else {@code broken}. A node may swallow a violation and fail later. */
    public Throwable firstOf(Throwable broken) {
        return violation == null ? broken : violation;
    }

    // Events of the nodes, which feed the checks.

    /**
     * Checks the commit index and the role that a node reports.
     *
     * @param counted the index of the node's newest configuration at its previous status, if it has led ever since
     */
    void onStatus(SimNode<R> node, int life, RaftStatus status, Optional<Long> counted) {
        guarded(() -> {
            committed.onCommitted(node.id(), log(node), status.commitIndex(), node.disk().currentTerm(),
                counted.isPresent(), counted.map(entry -> log(node).get(entry)).orElse(null));
            leaderCompleteness.onCommitted();
            if (status.role() == Role.LEADER) {
                onLeader(node, life, status.term());
            }
        });
    }

    /** Checks a node's conclusion that it was removed or replaced. */
    void onOut(SimNode<R> node) {
        note(node.id(), "takes itself for out");
        guarded(() -> Removals.requireProof(node.id(), node.disk().storeId(), log(node).last(),
            committed.lastIndex() == 0 ? null : committed.get(committed.lastIndex())));
    }

    /** Checks a node's claim that {@code index} is committed. */
    void onCommitted(SimNode<R> node, long index) {
        guarded(() -> onCommittedUpTo(node, index));
    }

    void beforeApply(SimNode<R> node, long lastApplied, long index, long term, long content) {
        guarded(() -> {
            stateMachineSafety.beforeApply(node.id(), log(node), lastApplied, index, term, content);
            onCommittedUpTo(node, index);
        });
    }

    void afterApply(SimNode<R> node, long index, long term, long content, long stateHash, R reply) {
        guarded(() -> {
            if (stateMachineSafety.afterApply(node.id(), index, term, content, stateHash, reply)) {
                story.onFirstApplied(node, index, content);
            }
        });
    }

    /**
     * Takes the place of {@link #afterApply} for a time entry, and also checks its time.
     *
     * @param awaitsVersion whether the machine ignores the time until a later version, so that it need not rise
     */
    void onTime(SimNode<R> node, long index, long millis, long stateHash, boolean awaitsVersion) {
        guarded(() -> {
            final LogEntry entry = log(node).get(index);
            timeAheadMs = Math.max(timeAheadMs, mostAheadMs(entry.configuration()));
            final long latestMs = wallClock() + SimNode.MAX_APART_MS + timeAheadMs
                + 3 * node.config().heartbeatInterval().toMillis()
                + (TrueTime.isMonotonic(entry) ? trueTime.mostGainedMs() : 0);
            stateMachineSafety.afterApply(node.id(), index, entry.term(), entry.content(), stateHash, null);
            if (!awaitsVersion) {
                timeSafety.onTime(node.id(), index, millis, trueTime.mayCountWrongGap() ? Long.MAX_VALUE : latestMs);
            }
        });
    }

    /** Checks lifetimes after a {@link Timed} machine has applied a command or a time entry. */
    void afterTimed(SimNode<R> node, long index, Timed machine) {
        if (machine.countsLifetimes()) {
            guarded(() -> {
                final LogEntry entry = log(node).get(index);
                if (CountsGaps.is(machine)) {
                    trueTime.allowGap(entry,
                        committed.deciders().decide(entry.configuration(), id -> !nodes.get(id).wasWrong()));
                }
                trueTime.onApplied(entry, machine.now(), machine.wakeAt() != Timed.NEVER);
            });
        }
    }

    TrueTime trueTime() {
        return trueTime;
    }

    /** Returns the greatest lead over true time that each clock of some majority has reached at some moment. */
    private long mostAheadMs(LogEntry configuration) {
        long mostMs = 0;
        for (final SimNode<R> node : nodes) {
            final long aheadMs = node.mostAheadMs();
            if (aheadMs > mostMs
                && committed.deciders().decide(configuration, id -> nodes.get(id).mostAheadMs() >= aheadMs)) {
                mostMs = aheadMs;
            }
        }
        return mostMs;
    }

    /** Returns the true time, in milliseconds since 1970. */
    public long wallClock() {
        return 1_700_000_000_000L + schedule.now() / 1_000_000;
    }

    void afterRestore(SimNode<R> node, long index, long stateHash) {
        guarded(() -> stateMachineSafety.holdsState(node.id(), index, stateHash));
        note(node.id(), "restores the state after ", index);
    }

    private void onCommittedUpTo(SimNode<R> node, long index) {
        committed.onCommitted(node.id(), log(node), index, node.disk().currentTerm());
        leaderCompleteness.onCommitted();
    }

    private void onLeader(SimNode<R> node, int life, long term) {
        if (electionSafety.onLeader(node.id(), life, term)) {
            note(node.id(), Note.ROUTINE, "leads term ", term);
            count(Milestone.ELECTION, 1);
            leaderCompleteness.onElected(node.id(), term, log(node));
            story.onElected(node);
        }
    }

    private LogImage log(SimNode<R> node) {
        return node.disk().openLog().memory();
    }

    /** Runs a check and records its violation, which {@link #runNext} throws again in case the node swallows it. */
    void guarded(Runnable check) {
        try {
            check.run();
        } catch (Violation broken) {
            if (violation == null) {
                violation = broken;
            }
            throw broken;
        }
    }

    /** Checks every frame as it is sent. */
    private final class Wire implements SimNetwork.Observer {
        @Override
        public void onSend(int from, int to, DirectBuffer buffer, int offset, int length) {
            final SimNode<R> sender = nodes.get(from);
            frame.wrap(buffer, offset);
            fingerprint = Mix.in(fingerprint, schedule.now() + Mix.bytes(buffer, offset, Math.min(length, 128)));
            if (transcript.isOn()) {
                transcript.line(schedule.now(), from, "-> n" + to + " " + frame.describe());
            }
            if (sender.outsider().isPresent()) {
                return; // the checks below read the member's disk, not the outsider's
            }
            guarded(() -> {
                if (frame.from() != from || frame.to() != to) {
                    throw new Violation("n" + from + " sends n" + to + " a frame from " + frame.from() + " to "
                        + frame.to());
                }
                if (frame.kind() == FrameView.Kind.INSTALL_SNAPSHOT) {
                    transfers.onSend(frame);
                }
                story.onSend(frame);
                voteSafety.onSend(frame, sender.disk().currentTerm(), sender.disk().votedFor());
                sender.process().ifPresent(process -> process.progress().onSend(frame, log(sender)));
                if (frame.kind() == FrameView.Kind.APPEND_ENTRIES || frame.kind() == FrameView.Kind.APPEND_PART) {
                    onLeader(sender, sender.lives(), frame.term());
                }
            });
        }

        @Override
        public void onDepart(int from, int to, byte[] bytes) {
            if (recorder != null) {
                recorder.onDepart(from, to, bytes);
            }
        }

        @Override
        public void onDeliver(int from, int to, byte[] bytes) {
            if (recorder != null) {
                recorder.onEnd(from, to, bytes, true);
            }
        }

        @Override
        public void onLost(int from, int to, byte[] bytes) {
            if (recorder != null) {
                recorder.onEnd(from, to, bytes, false);
            }
        }
    }

    /** Checks every append, truncation, vote and snapshot as it is made. */
    private final class Disks implements SimDisk.Observer {
        @Override
        public void onAppend(int node, LogEntry entry) {
            note(node, "appends ", entry);
            if (entry.isConfiguration() && transcript.isOn()) {
                note(node, "has members " + Deciders.describe(entry));
            }
            guarded(() -> logMatching.onAppend(node, entry));
            trueTime.onAppend(entry);
            story.onAppend(nodes.get(node), entry);
        }

        @Override
        public void onTruncate(int node, LogImage log, long index) {
            note(node, "truncates from ", index);
            final long term = nodes.get(node).disk().currentTerm();
            guarded(() -> leaderCompleteness.onTruncate(node, term, log, index));
        }

        @Override
        public LogEntry find(long index, long term) {
            return logMatching.find(index, term);
        }

        @Override
        public void onPersistVote(int node, long term, int votedFor, long newTerm, int newVotedFor) {
            if (transcript.isOn()) {
                note(node, "persists term " + newTerm + ", vote for " + newVotedFor);
            }
            if (newVotedFor == node && newTerm > term && isHinted(nodes.get(node))) {
                note(node, "campaigns with a crash hint about its leader");
                hintedCampaigns++;
            }
            guarded(() -> voteSafety.onPersist(node, term, votedFor, newTerm, newVotedFor));
        }

        @Override
        public void onSnapshot(int node, SnapshotStore.Snapshot snapshot) {
            note(node, "saves ", snapshot);
            snapshots++;
            guarded(() -> story.onSnapshot(nodes.get(node), snapshot));
            if (!story.hasSessions() && !hasHashVersion && story.releases().isEmpty()) {
                guarded(() -> stateMachineSafety.holdsState(node, snapshot.index(), snapshot.stateHash()));
            }
        }

        @Override
        public void onViolation(String what) {
            guarded(() -> SimDisk.Observer.super.onViolation(what));
        }

        @Override
        public void onForced(int node, LogEntry last) {
            note(node, "forced up to ", last);
        }
    }

    // Services for the other parts of the simulator.

    Setup setup() {
        return setup;
    }

    public Schedule schedule() {
        return schedule;
    }

    public SimNetwork network() {
        return network;
    }

    /** Returns the transport of a process that starts on this node. */
    Transport connect(int node, KillSwitch killSwitch, Runnable wake) {
        return story.hosting().map(hosts -> hosts.connect(node, clusterId, killSwitch, wire))
            .orElseGet(() -> network.connect(node, killSwitch, wake));
    }

    void disconnect(int node) {
        story.hosting().ifPresentOrElse(hosts -> hosts.disconnect(node), () -> network.disconnect(node));
    }

    public List<SimNode<R>> nodes() {
        return nodes;
    }

    CommittedLog committed() {
        return committed;
    }

    /** Returns the version of the rules after the last committed entry. */
    int committedVersion() {
        return committed.lastIndex() == 0 ? 0 : committed.get(committed.lastIndex()).version();
    }

    StateMachineSafety applied() {
        return stateMachineSafety;
    }

    void count(Milestone what, long times) {
        milestones.merge(what, times, Long::sum);
    }

    long counted(Milestone what) {
        return milestones.getOrDefault(what, 0L);
    }

    /** Returns whether this node has a hint about its leader. A pre-vote after a timeout has forgotten that leader. */
    private boolean isHinted(SimNode<R> node) {
        return node.config().preVote()
            && node.process().filter(process -> network.hasHint(node.id(), process.status().leaderId())).isPresent();
    }

    /** Returns how often a follower with a crash hint has become a candidate before its timeout. */
    long hintedCampaigns() {
        return hintedCampaigns;
    }

    /** Returns how many snapshots the nodes have taken. */
    long snapshots() {
        return snapshots;
    }

    SimTransfers transfers() {
        return transfers;
    }

    /** Returns how many terms have had a leader. */
    int elections() {
        return electionSafety.elections();
    }

    /** Returns a hash of every frame sent and its time. Equal runs have equal fingerprints. */
    public long fingerprint() {
        return fingerprint;
    }

    /** Makes the machine of a process that starts on this disk. */
    StateMachine<R> newMachine(SimDisk disk, KillSwitch killSwitch) {
        final StateMachine<R> machine = story.releases().map(releases -> releases.newMachine(disk))
            .orElseGet(() -> machineOf.apply(disk.nodeId()));
        hasHashVersion |= machine.stateHashVersion() > 0;
        return story.hasStateOnDisk() ? MachineOnDisk.of(machine, disk, killSwitch) : machine;
    }

    RandomGenerator newRandom() {
        return random.split();
    }

    long drawTick() {
        // An Outsider needs ticks even in runs whose members sleep between cycles.
        final long meanNs =
            setup.tickNs() > 0 ? setup.tickNs() : nodes.getFirst().config().heartbeatInterval().toNanos() / 2;
        return meanNs / 2 + jitter.nextLong(meanNs);
    }

    /** Draws the delay of a wake-up in nanoseconds. It is mostly short, as for a spinning or just parked thread. */
    long drawWake() {
        return 1 + jitter.nextLong(jitter.nextInt(16) == 0 ? 500_000 : 20_000);
    }

    /** Draws the nanoseconds that a background task waits for this disk: a few forces, and sometimes a stall. */
    long drawOffLoop(Faults.Disk disk) {
        final long usual = 1 + offLoopJitter.nextLong(4 * disk.maxForceNs());
        return offLoopJitter.nextDouble() < 4 * disk.stall() ? usual + offLoopJitter.nextLong(disk.maxStallNs())
            : usual;
    }

    Story<R> story() {
        return story;
    }

    /** Gives a server an empty disk to join with. The server must be down, and outside the group. */
    void beginAnew(SimNode<R> node) {
        note(node.id(), "gets an empty disk as a newcomer");
        node.disk().join();
        voteSafety.onNewcomer(node.id());
    }

    public Optional<WorldRecorder> recorder() {
        return Optional.ofNullable(recorder);
    }

    /** Notes an event that the page marks on the lane of this node, or above all for {@code Recording.NONE}. */
    public void mark(int node, Note kind, String what) {
        if (recorder != null) {
            recorder.note(node, kind, what);
        }
    }

    public void note(int node, String what) {
        mark(node, Note.DETAIL, what);
    }

    /** Notes {@code what + of}, and builds that text only in a transcribed run. */
    void note(int node, String what, Object of) {
        note(node, Note.DETAIL, what, of);
    }

    void note(int node, Note kind, String what, Object of) {
        if (transcript.isOn()) {
            mark(node, kind, what + of);
        }
    }
}
