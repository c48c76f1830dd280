package io.balsa.raft.testkit.internal;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.checks.Violation;
import org.agrona.DirectBuffer;

/**
 * Loads a simulated group whose nodes send over a {@link SimLink}. Beside the simulator's checks of safety, each load
 * throws a {@link Violation} unless the term stays, the payload moves at 0.9 of the link's rate once it is under way,
 * and the nodes send at most 1.05 times the payload and their heartbeats.
 *
 * <pre>{@code new LinkTrial(42, 3, SimLink.of(10, 64, 80), 0, config -> config).writeAtLeader(20, 200_000, 4);}</pre>
 */
public final class LinkTrial {
    private static final double MIN_RATE = 0.9;
    private static final double MAX_BYTES = 1.05;
    /** The allowance for heartbeats, empty messages and their answers, for each follower. */
    private static final long CHATTER_BYTES_PER_SECOND = 16_000;
    private static final long SECOND_NS = 1_000_000_000;
    private static final long TICK_NS = 1_000_000;
    private static final int FRAME = 60 << 10;
    private static final int LOG_MEMORY = 2 << 20;

    private final String name;
    private final SimLink link;
    private final int stateBytes;
    private final SimWorld<Long> world;
    private final SimNode<Long> leader;
    private final SimNode<Long> follower;
    private final long term;
    private int submitted;
    private int applied;
    /** The extra time that the next load is allowed for injected stalls. */
    private long stalledNs;

    /** A stateless machine whose snapshots have a given length. */
    private record Ballast(int bytes) implements StateMachine<Long> {
        @Override
        public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
            return index;
        }

        @Override
        public Optional<View> freeze() {
            return Optional.of(out -> out.write(new byte[bytes]));
        }

        @Override
        public void restore(InputStream state) throws IOException {
            state.skipNBytes(bytes);
        }
    }

    private static final class WithSessions implements SimWorld.Story<Long> {
        @Override
        public StateMachine<Long> wrap(StateMachine<Long> machine) {
            return ExactlyOnce.of(machine, Codec.LONG);
        }

        @Override
        public boolean hasSessions() {
            return true;
        }
    }

    /**
     * Starts a group of two or more nodes and waits until it serves.
     *
     * @param stateBytes the length of its snapshots
     * @param settings   changes the default configuration
     */
    public LinkTrial(long seed, int nodes, SimLink link, int stateBytes, UnaryOperator<RaftConfig> settings) {
        if (nodes < 2) {
            throw new IllegalArgumentException("nodes: 2 or more, not " + nodes);
        }
        this.link = link;
        this.stateBytes = stateBytes;
        name = "seed " + seed + ", " + nodes + " nodes, " + link;
        final List<Integer> members = IntStream.range(0, nodes).boxed().toList();
        world = new SimWorld<>(new SimWorld.Setup(nodes, nodes, node -> settings.apply(RaftConfig.of(node, members)),
            RaftLog.MAX_COMMAND_BYTES, FRAME, FRAME, 0, 0, TICK_NS, LOG_MEMORY, Durability.FORCED),
            () -> new Ballast(stateBytes), new SplittableRandom(seed), Faults.none(), new Transcript(false),
            new WithSessions());
        world.network().setLink(link);
        world.nodes().forEach(SimNode::start);
        world.nodes().forEach(node -> submit(node, 1));
        await(this::isSettled, 20 * SECOND_NS, "the first commands");
        leader = world.nodes().stream().filter(SimNode::leads).findFirst().orElseThrow();
        follower = world.nodes().get((leader.id() + 1) % nodes);
        term = status(leader).term();
    }

    /** Writes {@code commands} commands at the leader, {@code atOnce} of them at a time. */
    public void writeAtLeader(int commands, int commandBytes, int atOnce) {
        write(leader, commands, commandBytes, atOnce);
    }

    /** As {@link #writeAtLeader}, at a follower that forwards them. */
    public void writeAtFollower(int commands, int commandBytes, int atOnce) {
        write(follower, commands, commandBytes, atOnce);
    }

    /** Blocks one follower's outgoing frames for {@code ns}, without breaking its connections. */
    public void stallFollowersLink(long ns) {
        stalledNs += ns;
        world.network().stall(follower.id(), ns);
    }

    /**
     * Slows one follower's disk for a span of {@code ns} that begins after {@code afterNs}. A force that starts in that
     * span takes {@code ns}, and a background task up to four times as long.
     */
    public void stallFollowersDisk(long afterNs, long ns) {
        stalledNs += 5 * ns;
        world.schedule().after(afterNs,
            () -> follower.disk().setFaults(new Faults.Disk(ns - 1, ns, 0, 1, 0, 0, 0, 0, 0)));
        world.schedule().after(afterNs + ns, () -> follower.disk().setFaults(Faults.none().disk()));
    }

    private void write(SimNode<Long> node, int commands, int commandBytes, int atOnce) {
        final int hops = node == leader ? 1 : 2;
        final long payload = (long) commands * commandBytes * (followers() + hops - 1);
        final long waitsNs = (Math.ceilDiv(commands, atOnce) + 1L) * hops * answerNs();
        final int last = submitted + commands;
        final Meter meter = new Meter();
        await(() -> {
            while (submitted < last && submitted - applied < atOnce) {
                submit(node, commandBytes);
            }
            return isSettled();
        }, carryNs(payload) + waitsNs + heartbeatNs() + stalledNs, commands + " commands of " + commandBytes);
        meter.check(payload);
    }

    /**
     * Keeps a follower down until it needs a snapshot, and starts it under load. It must catch up by one snapshot.
     * Needs three nodes or more, and a configuration that keeps little of the log.
     *
     * @param missedCommands how many commands follow the snapshot when the follower starts
     * @param share          how much of the link the replication of new commands takes meanwhile, below 1
     */
    public void bringBack(int missedCommands, int commandBytes, double share) {
        leaveBehind(missedCommands, commandBytes);
        final long backlog = stateBytes + (long) missedCommands * commandBytes;
        final int before = submitted;
        final Meter meter = new Meter();
        follower.start();
        final long stepsNs = 7 * answerNs() + 3 * heartbeatNs() + link.nanosFor(2L * followers() * commandBytes);
        await(() -> {
            if ((submitted - before + 1L) * commandBytes * followers() <= share * link.bytesIn(meter.elapsedNs())) {
                submit(leader, commandBytes);
            }
            return status(follower).lastIndex() >= status(leader).commitIndex();
        }, (long) ((carryNs(backlog) + stepsNs + stalledNs) / (1 - share)), "catching up");
        await(this::isSettled, carryNs(backlog) + stepsNs, "the last commands");
        require(status(follower).snapshots().installed() == 1,
            "the follower has installed " + status(follower).snapshots().installed() + " snapshots");
        meter.check(backlog + (long) (submitted - before) * commandBytes * followers());
    }

    private void leaveBehind(int missedCommands, int commandBytes) {
        follower.crash("is switched off");
        commit(2 + leader.config().keepLogBytes() / commandBytes, commandBytes);
        final CompletableFuture<Long> snapshot = leader.process().orElseThrow().agent().takeSnapshot();
        leader.process().orElseThrow().wake();
        await(snapshot::isDone, SECOND_NS, "a snapshot");
        commit(missedCommands, commandBytes);
    }

    private void commit(long commands, int commandBytes) {
        for (int i = 0; i < commands; i++) {
            submit(leader, commandBytes);
            await(() -> applied == submitted, carryNs((long) followers() * commandBytes) + SECOND_NS, "a command");
        }
    }

    private void submit(SimNode<Long> node, int commandBytes) {
        final SimProcess<Long> process = node.process().orElseThrow();
        submitted++;
        final CompletableFuture<?> unused = process.agent().submit(new byte[commandBytes], Duration.ofHours(1))
            .thenAccept(outcome -> world.guarded(() -> {
                require(outcome instanceof SubmitOutcome.Applied, "a command ends as " + outcome);
                applied++;
            }));
        process.wake();
    }

    private boolean isSettled() {
        return applied == submitted
            && world.nodes().stream().mapToLong(node -> status(node).lastIndex()).distinct().count() == 1;
    }

    private void await(BooleanSupplier isDone, long limitNs, String what) {
        final long deadlineNs = world.schedule().now() + limitNs;
        while (!isDone.getAsBoolean()) {
            if (world.schedule().now() > deadlineNs) {
                throw violation("Progress: " + what + " took more than " + limitNs * 1_000 / SECOND_NS + " ms");
            }
            world.runUntil(world.schedule().now() + TICK_NS / 4);
        }
    }

    /** Measures the time and the bytes sent since its creation. */
    private final class Meter {
        private final long startNs = world.schedule().now();
        private final long startBytes = world.network().bytesOverLinks();

        long elapsedNs() {
            return world.schedule().now() - startNs;
        }

        void check(long payload) {
            require(leader.leads() && world.nodes().stream().allMatch(node -> status(node).term() == term),
                "the load has ended term " + term);
            final long sent = world.network().bytesOverLinks() - startBytes;
            final long chatter = CHATTER_BYTES_PER_SECOND * followers() * elapsedNs() / SECOND_NS;
            require(sent <= MAX_BYTES * payload + chatter,
                "Bytes: " + sent + " were sent for a payload of " + payload);
            stalledNs = 0;
        }
    }

    private long carryNs(long payload) {
        return (long) (link.nanosFor(payload) / MIN_RATE);
    }

    /** Returns the time of a round trip through a full queue, with an allowance for disks and duty cycles. */
    private long answerNs() {
        return link.roundTripNs() + link.nanosFor(link.queueBytes()) + 5 * TICK_NS;
    }

    private long heartbeatNs() {
        return leader.config().heartbeatInterval().toNanos();
    }

    private int followers() {
        return world.nodes().size() - 1;
    }

    private static RaftStatus status(SimNode<Long> node) {
        return node.process().orElseThrow().status();
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            throw violation(otherwise);
        }
    }

    private Violation violation(String what) {
        return new Violation(what + " [" + name + "]");
    }
}
