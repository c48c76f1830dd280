package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.Future;

import io.balsa.raft.core.Role;
import io.balsa.raft.internal.Resources;
import io.balsa.raft.internal.Wiring;
import io.balsa.raft.internal.identity.Credentials;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.wire.BooleanType;
import io.balsa.raft.wire.Wish;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Runs node 1 of three on frames that a test gives it, each in a buffer that ends where the frame does. */
final class FedNode implements Transport {
    static final int MAX_COMMAND = 1024;

    private static final RaftConfig CONFIG = RaftConfig.builder(1, List.of(1, 2, 3)).maxCommandBytes(MAX_COMMAND)
        .windowBytes(64 << 10).proposalBytes(16 << 10).maxPending(8).stateHashEvery(2).keepLogBytes(0).build();
    private static final List<byte[]> HELLO_2 = new ScriptedPeer(2).hello(Wish.NOTHING, BooleanType.NO, "b");
    private static final List<byte[]> HELLO_3 = new ScriptedPeer(3).hello(Wish.NOTHING, BooleanType.NO, "c");
    private static final List<byte[]> COMPARING_HELLO_2 =
        new ScriptedPeer(2).with(Credentials.COMPARES_STATES).hello(Wish.NOTHING, BooleanType.NO, "b");
    private static final List<byte[]> VOTES = new ScriptedPeer(2).says(out -> {
        out.vote(0, 1, true, true);
        out.vote(0, 1, true, false);
    });

    private final Queue<byte[]> inbound = new ArrayDeque<>();
    private final Map<Integer, String> addresses = new HashMap<>(Map.of(1, "a"));
    private final MemoryStorage storage =
        new MemoryStorage(1, new RingLog(64, MAX_COMMAND)).reopenedAtLevel(2).withoutFirstState();
    private final Wiring<Long> parts;
    private final RaftAgent<Long> agent;
    private long nowNs;

    /** Starts a follower with an empty log that knows both peers. */
    FedNode() {
        this(CONFIG, new Ledger(0), HELLO_2);
    }

    private FedNode(RaftConfig config, StateMachine<Long> machine, List<byte[]> hello2) {
        parts = new Wiring<>(config, storage, storage.votes(), this, machine, Runnable::run, new SplittableRandom(1), 0,
            null, Resources.ofOwn(Long.MAX_VALUE));
        agent = new RaftAgent<>(parts);
        feed(hello2);
        feed(HELLO_3);
    }

    /** Returns such a follower without a state hash, which compares its state with that of node 2. */
    static FedNode comparing(Fees machine) {
        final FedNode node = new FedNode(CONFIG.toBuilder().checkQuorum(false).build(), machine, COMPARING_HELLO_2);
        machine.walked = 0; // The start has walked the state before any command.
        return node;
    }

    /** Returns the leader of term 1. Node 2 lacks its last two entries, node 3 needs its snapshot. */
    static FedNode leader() {
        return elected(new FedNode());
    }

    /** Returns such a leader in a round, which waits for the digest of node 2. */
    static FedNode leaderInARound() {
        final Fees machine = new Fees();
        final FedNode node = elected(comparing(machine));
        final ScriptedPeer follower = new ScriptedPeer(2);
        for (int heartbeat = 0; heartbeat < 200 && machine.walked == 0; heartbeat++) {
            final long last = node.status().lastIndex();
            node.takes(follower.says(out -> out.appendSuccess(0, 1, 0, last, last)));
        }
        assertEquals(1, machine.walked, () -> node.status().toString());
        return node;
    }

    private static FedNode elected(FedNode node) {
        while (node.status().role() == Role.FOLLOWER) {
            node.cycle(CONFIG.heartbeatInterval().toNanos());
        }
        node.feed(VOTES);
        node.feed(HELLO_3);
        final ScriptedPeer follower = new ScriptedPeer(2);
        for (int i = 0; i < 2; i++) {
            AgentGroup.offer(node.agent, 1, 8);
            node.settle();
            final long last = node.status().lastIndex();
            node.feed(follower.says(out -> out.appendSuccess(0, 1, 0, last, last)));
        }
        final Future<Long> snapshot = node.agent.takeSnapshot();
        AgentGroup.offer(node.agent, 2, 8);
        node.settle();
        assertEquals(Role.LEADER, node.status().role());
        assertEquals(Future.State.SUCCESS, snapshot.state());
        assertEquals(2, node.storage.snapshots.membersOf(node.snapshot()).orElseThrow().membership().level());
        return node;
    }

    /** Delivers the frames, lets time pass, and returns whether the node took them all. */
    boolean takes(List<byte[]> frames) {
        final long dropped = status().framesDropped();
        feed(frames);
        settle();
        return status().framesDropped() == dropped;
    }

    void waits(int heartbeats) {
        for (int i = 0; i < heartbeats; i++) {
            settle();
        }
    }

    RaftStatus status() {
        return agent.status();
    }

    boolean findsADifference() {
        return parts.comparisons.describeDifference().isPresent();
    }

    Snapshot snapshot() {
        return storage.snapshots.newest().orElseThrow();
    }

    private void feed(List<byte[]> frames) {
        for (final byte[] frame : frames) {
            inbound.add(frame);
            cycle(100_000);
            cycle(100_000);
        }
    }

    private void settle() {
        for (int i = 0; i < 4; i++) {
            cycle(CONFIG.heartbeatInterval().toNanos() / 4);
        }
    }

    private void cycle(long ns) {
        nowNs += ns;
        agent.doWork(nowNs);
    }

    @Override
    public boolean locate(int peer, String address) {
        addresses.put(peer, address);
        return true;
    }

    @Override
    public void forget(int peer) {
        addresses.remove(peer);
    }

    @Override
    public String addressOf(int peer) {
        return addresses.getOrDefault(peer, "");
    }

    @Override
    public int maxFrameLength(int stream) {
        return 4096;
    }

    @Override
    public int offer(int to, int stream, DirectBuffer buffer, int offset, int length) {
        return ACCEPTED;
    }

    @Override
    public int poll(FrameHandler handler, int limit) {
        if (inbound.isEmpty()) {
            return 0;
        }
        final byte[] frame = inbound.remove();
        handler.onFrame(new UnsafeBuffer(frame), 0, frame.length);
        return 1;
    }

    @Override
    public int doWork() {
        return 0;
    }

    @Override
    public void close() {
        inbound.clear();
    }
}
