package io.balsa.raft.testkit;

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
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.SnapshotStore;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Timed;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.testkit.checks.CommittedLog;
import io.balsa.raft.testkit.checks.Deciders;
import io.balsa.raft.testkit.checks.ElectionSafety;
import io.balsa.raft.testkit.checks.LeaderCompleteness;
import io.balsa.raft.testkit.checks.LogMatching;
import io.balsa.raft.testkit.checks.Removals;
import io.balsa.raft.testkit.checks.StateMachineSafety;
import io.balsa.raft.testkit.checks.TimeSafety;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.checks.VoteSafety;
import io.balsa.raft.testkit.page.Recording;
import io.balsa.raft.testkit.page.Recording.Note;
import org.agrona.DirectBuffer;

/**
 * Real nodes between simulated ports, all in one thread and in virtual time, and every check that looks at them
 * whatever they go through. What they go through is somebody else's: see {@link Story}.
 */
final class SimWorld<R> {
    /**
     * What the nodes {@code 0..nodes-1} and their machines are like.
     *
     * @param founders     the first so many of them found the group, unless hosts name others; the rest may join it
     * @param tickNs       how often an idle node runs its duty cycle; 0 where it sleeps as long as it may
     * @param pendingBytes how many bytes of unforced commands a log holds
     * @param durability   when an entry counts
     */
    record Setup(int nodes, int founders, IntFunction<RaftConfig> configOf, int maxCommandBytes, int controlFrame,
                 int appendFrame,
                 int controlWindow, int appendWindow, long tickNs, long pendingBytes, Durability durability) {
    }

    /** What happens to the world, as far as the world asks or tells. */
    interface Story<R> {
        /** Returns the hosts that run the nodes; empty where each node is a process of its own. */
        default Optional<SimHosting> hosting() {
            return Optional.empty();
        }

        /** A process is about to open {@code disk} under this node's id: the node's own, or an outsider's. */
        default void beforeStart(SimNode<R> node, SimDisk disk) {
        }

        /** The process of this node has ended, whatever the reason. */
        default void onDown(SimNode<R> node) {
        }

        /** This node refused to start, since its disk is damaged. */
        default void onCorrupt(SimNode<R> node) {
        }

        /** This node was seen to lead a new term. */
        default void onElected(SimNode<R> node) {
        }

        /** An event is over. */
        default void afterEvent() {
        }

        /** This node appends an entry to its log, as leader or as follower. */
        default void onAppend(SimNode<R> node, LogEntry entry) {
        }

        /** A command with this digest was applied for the first time in the group. */
        default void onFirstApplied(SimNode<R> node, long index, long content) {
        }

        /** Returns what a node is started with, given the machine that the checks watch. */
        default StateMachine<R> wrap(StateMachine<R> machine) {
            return machine;
        }

        /** Whether the machines keep their states on disks of their own. */
        default boolean hasStateOnDisk() {
            return false;
        }

        /** Whether the digests of snapshots cover sessions, beside the state that the checks watch. */
        default boolean hasSessions() {
            return false;
        }

        /** Whether calls of the machines may be slow, and replies outweigh their bound. */
        default boolean isOverloaded() {
            return false;
        }

        /** Whether replies outweigh their bound or the budget of a host, so that members drop some. */
        default boolean hasLargeReplies() {
            return false;
        }

        /** Returns how long the command that is applied now takes; 0 unless {@code isOverloaded}. */
        default long commandNs() {
            return 0;
        }

        /** Returns how much longer than usual the view that is frozen now takes to write. */
        default long drawViewNs() {
            return 0;
        }

        /** This node has saved a snapshot of its own state. */
        default void onSnapshot(SimNode<R> node, SnapshotStore.Snapshot snapshot) {
        }

        /** Whether a storage failure of this node is of our making. */
        default boolean mayFail(SimNode<R> node) {
            return node.disk().hasFailed();
        }

        /** Whether the process of this node may die now, where faults of its own draw that. */
        default boolean mayDie(SimNode<R> node) {
            return true;
        }

        /** Whether this node has a reason of our making to stop with these words. */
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
    /** Time that former voters have set ahead runs on from there. */
    private long timeAheadMs;
    private final CommittedLog committed;
    private final LeaderCompleteness leaderCompleteness;
    private final FrameView frame = new FrameView();
    private final SimTransfers transfers = new SimTransfers();
    private final Map<Milestone, Long> milestones = new EnumMap<>(Milestone.class);
    private long fingerprint;
    private long snapshots;
    /** Whether snapshots hold the hash with its version, or none. Their state is then checked at a restore only. */
    private boolean hasHashVersion;
    private Violation violation;

    SimWorld(Setup setup, Supplier<? extends StateMachine<R>> machine, SplittableRandom random, Faults faults,
             Transcript transcript, Story<R> story) {
        this(setup, node -> machine.get(), random, faults, transcript, story);
    }

    /** @param machineOf makes the state machine of a process that starts on this node */
    SimWorld(Setup setup, IntFunction<? extends StateMachine<R>> machineOf, SplittableRandom random, Faults faults,
             Transcript transcript, Story<R> story) {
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
    void startWithin(long ns) {
        nodes.forEach(node -> schedule.after(jitter.nextLong(ns), node::start));
    }

    /** Lets everything happen that is due by then. */
    void runUntil(long time) {
        while (runNext(time)) {
            // one after the other
        }
    }

    /** Lets the next thing happen if it is due by then; otherwise moves time there and returns false. */
    boolean runNext(long time) {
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

    /** A violation as it was found, even if a node has swallowed it and broke of something else. */
    Throwable firstOf(Throwable broken) {
        return violation == null ? broken : violation;
    }

    // What nodes show of themselves, and which checks look at it.

    /**
     * A node shows what it is.
     *
     * @param counted if it has led since it last did: the index of the newest configuration in its log then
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

    /** A node has come to take itself for out of the group. */
    void onOut(SimNode<R> node) {
        note(node.id(), "takes itself for out");
        guarded(() -> Removals.requireProof(node.id(), node.disk().storeId(), log(node).last(),
            committed.lastIndex() == 0 ? null : committed.get(committed.lastIndex())));
    }

    /** A client was told that {@code index} is committed. */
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

    /** As the two above, of an entry that tells the time. */
    void onTime(SimNode<R> node, long index, long millis, long stateHash) {
        guarded(() -> {
            final LogEntry entry = log(node).get(index);
            timeAheadMs = Math.max(timeAheadMs, mostAheadMs(entry.configuration()));
            final long latestMs = wallClock() + SimNode.MAX_APART_MS + timeAheadMs
                + 3 * node.config().heartbeatInterval().toMillis()
                + (TrueTime.isMonotonic(entry) ? trueTime.mostGainedMs() : 0);
            stateMachineSafety.afterApply(node.id(), index, entry.term(), entry.content(), stateHash, null);
            timeSafety.onTime(node.id(), index, millis, latestMs);
        });
    }

    /** A machine that is told the time has applied a command or a time. */
    void afterTimed(SimNode<R> node, long index, Timed machine) {
        if (machine.countsLifetimes()) {
            guarded(() -> trueTime.onApplied(log(node).get(index), machine.now(), machine.wakeAt() != Timed.NEVER));
        }
    }

    TrueTime trueTime() {
        return trueTime;
    }

    /** By how much the clocks of a majority of these voters have ever been ahead. */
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

    /** What clocks that are right show, in milliseconds since 1970. */
    long wallClock() {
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

    /** Checks run inside the node's own calls; should the node swallow a violation, it is thrown after the event. */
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

    /** Sees every frame as it leaves. */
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
                return; // the checks below speak of the member's own disk
            }
            guarded(() -> {
                if (frame.from() != from || frame.to() != to) {
                    throw new Violation("n" + from + " sends n" + to + " a frame from " + frame.from() + " to "
                        + frame.to());
                }
                if (frame.kind() == FrameView.Kind.INSTALL_SNAPSHOT) {
                    transfers.onSend(frame);
                }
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

    /** Sees every append, truncation and vote as it is made. */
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
            guarded(() -> voteSafety.onPersist(node, term, votedFor, newTerm, newVotedFor));
        }

        @Override
        public void onSnapshot(int node, SnapshotStore.Snapshot snapshot) {
            note(node, "saves ", snapshot);
            snapshots++;
            guarded(() -> story.onSnapshot(nodes.get(node), snapshot));
            if (!story.hasSessions() && !hasHashVersion) {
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

    // What the parts of the simulator need of each other.

    Setup setup() {
        return setup;
    }

    Schedule schedule() {
        return schedule;
    }

    SimNetwork network() {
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

    List<SimNode<R>> nodes() {
        return nodes;
    }

    CommittedLog committed() {
        return committed;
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

    /** How many snapshots were taken. */
    long snapshots() {
        return snapshots;
    }

    SimTransfers transfers() {
        return transfers;
    }

    /** How many leaders there were. */
    int elections() {
        return electionSafety.elections();
    }

    /** Of every frame sent and when: equal for equal runs. */
    long fingerprint() {
        return fingerprint;
    }

    /** Makes the machine of a process that starts on this disk. */
    StateMachine<R> newMachine(SimDisk disk, KillSwitch killSwitch) {
        final StateMachine<R> machine = machineOf.apply(disk.nodeId());
        hasHashVersion |= machine.stateHashVersion() > 0;
        return story.hasStateOnDisk() ? MachineOnDisk.of(machine, disk, killSwitch) : machine;
    }

    RandomGenerator newRandom() {
        return random.split();
    }

    long drawTick() {
        // Outsiders tick also where the members sleep.
        final long meanNs =
            setup.tickNs() > 0 ? setup.tickNs() : nodes.getFirst().config().heartbeatInterval().toNanos() / 2;
        return meanNs / 2 + jitter.nextLong(meanNs);
    }

    /** Mostly microseconds, as a loop that is awake or just parked. */
    long drawWake() {
        return 1 + jitter.nextLong(jitter.nextInt(16) == 0 ? 500_000 : 20_000);
    }

    /** How long a task beside the loop waits for this disk: a few forces, and now and then a stall. */
    long drawOffLoop(Faults.Disk disk) {
        final long usual = 1 + offLoopJitter.nextLong(4 * disk.maxForceNs());
        return offLoopJitter.nextDouble() < 4 * disk.stall() ? usual + offLoopJitter.nextLong(disk.maxStallNs())
            : usual;
    }

    Story<R> story() {
        return story;
    }

    /** A server that is down, and no member, is to join again with an empty disk. */
    void beginAnew(SimNode<R> node) {
        note(node.id(), "gets an empty disk as a newcomer");
        node.disk().join();
        voteSafety.onNewcomer(node.id());
    }

    Optional<WorldRecorder> recorder() {
        return Optional.ofNullable(recorder);
    }

    /** Notes an event that the page marks on the lane of this node, or above all for {@code Recording.NONE}. */
    void mark(int node, Note kind, String what) {
        if (recorder != null) {
            recorder.note(node, kind, what);
        }
    }

    void note(int node, String what) {
        mark(node, Note.DETAIL, what);
    }

    /** As above; the words are made only when they are kept. */
    void note(int node, String what, Object of) {
        note(node, Note.DETAIL, what, of);
    }

    void note(int node, Note kind, String what, Object of) {
        if (transcript.isOn()) {
            mark(node, kind, what + of);
        }
    }
}
