package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

import io.balsa.raft.core.Role;
import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.DutyCycle;
import io.balsa.raft.internal.Resources;
import io.balsa.raft.internal.Wiring;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.peer.Outbox;
import io.balsa.raft.internal.status.NodeEvents;
import io.balsa.raft.internal.status.StateChecks;
import io.balsa.raft.internal.thread.LoopOwner;
import io.balsa.raft.internal.thread.VirtualLoop;
import io.balsa.raft.shared.member.MemberAccess;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.internal.SimSnapshots;
import io.balsa.raft.wire.BooleanType;
import io.balsa.raft.wire.CountsWhen;
import io.balsa.raft.wire.FirstStateStage;
import io.balsa.raft.wire.StandingHere;
import io.balsa.raft.wire.Wish;
import org.agrona.concurrent.UnsafeBuffer;

/** Whole nodes without threads, on in-memory ports: they take turns, and a turn takes 100 us of virtual time. */
final class AgentGroup {
    /** Takes a snapshot only when the test asks for one, and keeps none of the log before it. */
    static final UnaryOperator<RaftConfig.Builder> MANUAL_SNAPSHOTS =
        config -> config.snapshotEveryBytes(0).keepLogBytes(0);

    static final int MAX_FRAME = 8 << 10;

    final Loopback network;
    final List<RingLog> logs = new ArrayList<>();
    final List<RaftAgent<Long>> agents = new ArrayList<>();
    private final Map<Integer, Wiring<Long>> parts = new HashMap<>();
    private final Map<Integer, DutyCycle> duties = new HashMap<>();
    private final List<MemoryStorage> storages = new ArrayList<>();
    private final List<HeldTasks> offLoop = new ArrayList<>();
    private final UnaryOperator<RaftConfig.Builder> change;
    private final long[] applyNs;
    private final long[] applyTakesNs;
    private final TreeSet<Integer> members;
    private final int logEntries;
    private final int maxCommandBytes;
    private final int windowBytes;
    private final long[] nowNs;
    private final boolean[] stopped;
    /** When each call of {@link #callLasts} ends, by node. */
    private final Map<Integer, Long> callEndNs = new HashMap<>();
    private long cycleNs = 100_000;
    private boolean nodesMayStop;
    private long elapsedNs;
    /** The time of {@link #completionTakes} that has yet to fill a turn. */
    private long completionsNs;

    /** @param stateMachine for all nodes; its result goes to the completion */
    AgentGroup(int nodes, int logEntries, int maxCommandBytes, int windowBytes, StateMachine<Long> stateMachine) {
        this(nodes, logEntries, maxCommandBytes, windowBytes, id -> stateMachine);
    }

    /** @param stateMachines for each node by its id; their results go to the completion */
    AgentGroup(int nodes, int logEntries, int maxCommandBytes, int windowBytes,
               IntFunction<? extends StateMachine<Long>> stateMachines) {
        this(nodes, logEntries, maxCommandBytes, windowBytes, stateMachines, config -> config);
    }

    /** @param change of what is configured otherwise */
    AgentGroup(int nodes, int logEntries, int maxCommandBytes, int windowBytes,
               IntFunction<? extends StateMachine<Long>> stateMachines, UnaryOperator<RaftConfig.Builder> change) {
        this.change = change;
        applyNs = new long[nodes];
        applyTakesNs = new long[nodes];
        network = new Loopback(nodes, MAX_FRAME);
        this.logEntries = logEntries;
        this.maxCommandBytes = maxCommandBytes;
        this.windowBytes = windowBytes;
        nowNs = new long[nodes];
        stopped = new boolean[nodes];
        members = new TreeSet<>(IntStream.rangeClosed(1, nodes).boxed().toList());
        for (int id = 1; id <= nodes; id++) {
            logs.add(new RingLog(logEntries, maxCommandBytes));
            storages.add(new MemoryStorage(id, logs.getLast()));
            offLoop.add(new HeldTasks());
            agents.add(newAgent(id, stateMachines.apply(id)));
        }
    }

    private RaftAgent<Long> newAgent(int id, StateMachine<Long> stateMachine) {
        final RaftConfig.Builder config = RaftConfig.builder(id, members).maxCommandBytes(maxCommandBytes)
            .windowBytes(windowBytes).proposalBytes(4 << 20).maxPending(1024);
        final MemoryStorage storage = storages.get(id - 1);
        parts.put(id, new Wiring<>(change.apply(config).build(), storage, storage.votes(), network.port(id),
            stateMachine, offLoop(id), new SplittableRandom(id), nowNs[id - 1],
            () -> applyNs[id - 1] += applyTakesNs[id - 1],
            Resources.ofOwn(Long.MAX_VALUE)));
        // A ring overwrites its oldest entries, so a short one cannot take the no-ops of a check after a start.
        parts(id).freshCheck.admitBy(noOps -> noOps < logEntries / 2);
        duties.put(id, new DutyCycle(parts(id)));
        return new RaftAgent<>(parts(id), duties.get(id));
    }

    /** From now on the nodes order forces and applies as on threads of their own, or else as in a host. */
    void ordersForces(boolean ownThreads) {
        duties.values().forEach(duty -> duty.orderForces(ownThreads));
        logs.forEach(log -> log.isQuick = true);
    }

    Wiring<Long> parts(int id) {
        return parts.get(id);
    }

    /** From now on each cycle of this node has time for one command only. */
    void appliesOneInACycle(int id) {
        applyTakesNs[id - 1] = 1_000_000_000;
    }

    /** Makes the call of the state machine that this node is in last so long. It loses the loop, and the group runs. */
    void callIsAway(int id, long millis, Runnable afterEachCycle) {
        final LoopOwner loopOwner = parts(id).loopOwner;
        assertTrue(loopOwner.take(loopOwner.call()));
        for (long cycles = millis * 1_000_000 / cycleNs; cycles > 0; cycles--) {
            applyNs[id - 1] += cycleNs;
            cycle();
            afterEachCycle.run();
        }
    }

    /** As above, for a call that keeps the loop; the other nodes stand still too. */
    void callKeepsTheLoop(int id, long millis) {
        applyNs[id - 1] += millis * 1_000_000;
        elapsedNs += millis * 1_000_000;
        Arrays.setAll(nowNs, node -> nowNs[node] + millis * 1_000_000);
    }

    /** Lets a completion at this node take {@code ns}. Its loop stands meanwhile, and the other nodes run. */
    void completionTakes(int id, long ns) {
        applyNs[id - 1] += ns;
        stopped[id - 1] = true;
        for (completionsNs += ns; completionsNs >= cycleNs; completionsNs -= cycleNs) {
            cycle();
        }
        stopped[id - 1] = false;
    }

    /** Works as {@link #callIsAway} but returns at once, so that the calls of several nodes can overlap. */
    void callLasts(int id, long millis) {
        if (millis > 0) {
            assertTrue(new VirtualLoop(parts(id).loopOwner).take());
            callEndNs.put(id, elapsedNs + millis * 1_000_000);
        }
    }

    private void advanceCall(int id) {
        final VirtualLoop loop = new VirtualLoop(parts(id).loopOwner);
        if (parts(id).loopOwner.isBack()) {
            loop.holdResult();
        }
        if (elapsedNs >= callEndNs.getOrDefault(id, 0L)) {
            callEndNs.remove(id);
            loop.releaseResult();
        }
    }

    /** Makes the turns longer, for a test that spans minutes. */
    void cyclesTake(long millis) {
        cycleNs = millis * 1_000_000;
    }

    /** The process of this node is paused in its next cycle, just after the cycle has read the clock. */
    void pausesInACycle(int id, long millis) {
        final long pauseNs = millis * 1_000_000;
        applyNs[id - 1] = nowNs[id - 1] + pauseNs;
        work(id);
        nowNs[id - 1] += pauseNs;
        elapsedNs += pauseNs;
    }

    /** The others run on, and this node does not; its clock stands still as well, or goes on. */
    void suspends(int id, boolean clockStands, BooleanSupplier until) {
        final long beforeNs = nowNs[id - 1];
        stopped[id - 1] = true;
        runsUntil(until, "the end of the suspension");
        stopped[id - 1] = false;
        nowNs[id - 1] = clockStands ? beforeNs : nowNs[id - 1];
    }

    /** The clock of this node. */
    long nowNs(int id) {
        return nowNs[id - 1];
    }

    HeldTasks offLoop(int id) {
        return offLoop.get(id - 1);
    }

    MemoryStorage storage(int id) {
        return storages.get(id - 1);
    }

    SimSnapshots snapshots(int id) {
        return storages.get(id - 1).snapshots;
    }

    /** From now on, what a node throws stops that node, as it would with a thread of its own. */
    void nodesMayStop() {
        nodesMayStop = true;
    }

    /** Closes node {@code id}, which takes no more turns until it {@linkplain #restarts restarts}. */
    void stops(int id) {
        agent(id).close();
        stopped[id - 1] = true;
    }

    /** Why node {@code id} stopped by itself, or nothing. */
    String failureOf(int id) {
        return agent(id).status().failure().orElse("");
    }

    /** Node {@code id} starts again on its log. */
    void restarts(int id, StateMachine<Long> stateMachine) {
        restarts(id, stateMachine, MemoryStorage::reopened);
    }

    /** @param next what its directory is from then on */
    void restarts(int id, StateMachine<Long> stateMachine, UnaryOperator<MemoryStorage> next) {
        agent(id).close();
        offLoop(id).forget();
        storages.get(id - 1).snapshots.endsProcess();
        storages.set(id - 1, next.apply(storages.get(id - 1)));
        logs.set(id - 1, storages.get(id - 1).log);
        agents.set(id - 1, newAgent(id, stateMachine));
        stopped[id - 1] = false;
    }

    void cycle() {
        elapsedNs += cycleNs;
        for (int id = 1; id <= agents.size(); id++) {
            nowNs[id - 1] += cycleNs;
            work(id);
        }
    }

    private void work(int id) {
        if (stopped[id - 1]) {
            return;
        }
        if (callEndNs.containsKey(id)) {
            advanceCall(id);
        }
        try {
            agent(id).doWork(nowNs[id - 1]);
            if (log(id).isQuick && duties.get(id).isForceDue()) {
                stopped[id - 1] = log(id).hangs; // no watcher takes this loop over
                if (!stopped[id - 1]) {
                    duties.get(id).forceAndApply();
                }
            }
        } catch (RaftException e) {
            if (!nodesMayStop) {
                throw e;
            }
            stopped[id - 1] = true;
            agent(id).fail(e.getMessage());
        }
    }

    void runsUntil(BooleanSupplier happened, String what) {
        for (int cycles = 0; !happened.getAsBoolean(); cycles++) {
            assertTrue(cycles < 200_000, "not within 20 s of virtual time: " + what);
            cycle();
        }
    }

    void runsFor(long millis) {
        for (long cycles = millis * 1_000_000 / cycleNs; cycles > 0; cycles--) {
            cycle();
        }
    }

    /** The virtual time that has passed, also while some clocks stood still. */
    long elapsedMs() {
        return elapsedNs / 1_000_000;
    }

    RaftAgent<Long> agent(int id) {
        return agents.get(id - 1);
    }

    MemberAccess<Long> access(int id) {
        return MemberAccess.of(agent(id));
    }

    RingLog log(int id) {
        return logs.get(id - 1);
    }

    /** Node {@code id} is elected and has committed all of its log: the others' clocks stand still until it leads. */
    RaftAgent<Long> elect(int id) {
        winsElection(id);
        runsUntil(() -> agent(id).status().commitIndex() == agent(id).status().lastIndex(), "its no-op is committed");
        return agent(id);
    }

    /** Lets members that have just started exchange their handshakes, without which no founder votes. */
    void foundersMeet() {
        for (int cycles = 0; cycles < 4; cycles++) {
            cycle();
        }
    }

    /** As {@link #elect}, up to the cycle in which it begins to lead. */
    void winsElection(int id) {
        if (storages.stream().anyMatch(storage -> storage.upgradesByItself() && storage.log.lastIndex() == 0)) {
            network.heal();
            foundersMeet(); // it needs all clocks
        }
        for (int a = 1; a <= agents.size(); a++) {
            for (int b = a + 1; b <= agents.size(); b++) {
                network.cut(a, b);
            }
        }
        runsFor(700); // whoever led has given up, nobody hears a leader
        network.heal();
        for (int cycles = 0; agent(id).status().role() != Role.LEADER; cycles++) {
            assertTrue(cycles < 200_000, "node " + id + " is not elected");
            elapsedNs += cycleNs;
            for (int other = 1; other <= agents.size(); other++) {
                nowNs[other - 1] += other == id ? cycleNs : 0;
                work(other);
            }
        }
    }

    /** Node 3 lets node 1 know of a newer term, by a vote it denies. */
    void tellsNode1OfTerm(long term) {
        final Links links = new Links(new Rows(1), bootOf(3), 1, 0);
        links.onHello(0, bootOf(1), Links.UNKNOWN, 1, Links.NO_CLAIM, Links.NO_CLAIM, "");
        new Outbox(network.port(3), log(3), links, noChecks(3, 1), MemoryStorage.CLUSTER, 3,
            bootOf(3), 1, true, "").vote(0, term, false, false);
        cycle();
    }

    /** Lets it send handshakes without content. */
    static Outbox introduced(Outbox outbox) {
        return introduced(outbox, 0);
    }

    /** As above, with a configuration that an entry of its log has named. */
    static Outbox introduced(Outbox outbox, long configurationIndex) {
        return introduced(outbox, configurationIndex, 0, "");
    }

    /** As above, and it follows this leader. */
    static Outbox introduced(Outbox outbox, long configurationIndex, int leader, String leaderAt) {
        outbox.introduceItself((hello, row, advertised) -> hello.term(0).keptTerm(0).keptIndex(0).lastLogIndex(0)
            .lastLogTerm(0).recovers(BooleanType.NO).countsWhen(CountsWhen.FORCED).speaks((short) 1)
            .configurationIndex(configurationIndex).wish(Wish.NOTHING).standingHere(StandingHere.UNKNOWN)
            .founding(0).firstState(FirstStateStage.NONE).firstIndex(0).firstHash(0).firstChecksum(0)
            .leaderId(leader).advertised(advertised).at("there").putVoters(new byte[0], 0, 0).leaderAt(leaderAt),
            () -> 0);
        return outbox;
    }

    /** Digests are not compared. */
    static StateChecks noChecks(int nodeId, int... peerIds) {
        return new StateChecks(nodeId, new Rows(peerIds), 0, () -> 0, rows -> false, new NodeEvents());
    }

    private static long bootOf(int id) {
        return new MemoryStorage(id, new RingLog(1, 1)).boot();
    }

    /** Offers commands of {@code bytes} bytes; what becomes of them is counted. */
    static Answers offer(RaftAgent<Long> agent, int commands, int bytes) {
        final Answers answers = new Answers();
        final UnsafeBuffer command = new UnsafeBuffer(new byte[bytes]);
        for (int i = 0; i < commands; i++) {
            assertEquals(RaftNode.ACCEPTED, agent.offer(command, 0, bytes, answers));
        }
        return answers;
    }

    /** Counts answers. */
    static final class Answers implements Completion<Long> {
        int committed;
        int rejected;
        int indeterminate;
        Long lastReply;
        Outcome.Reason lastReason;

        @Override
        public void onCommitted(long index, Long reply) {
            committed++;
            lastReply = reply;
        }

        @Override
        public void onRejected(Outcome.Reason reason, int leaderHint) {
            rejected++;
            lastReason = reason;
        }

        @Override
        public void onIndeterminate(Outcome.Cause cause) {
            indeterminate++;
        }
    }
}
