package io.balsa.raft.testkit.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.testkit.checks.Violation;

/**
 * Hangs the state machines of single members during the faults. In the recovered group it then hangs all followers but
 * one, silences the leader, and requires that the sound member serves in bounded time.
 */
final class Hangs<R> implements SimWorkload<R> {
    /** The election timeouts that a hung leader may need beyond the stall timeout, to notice and to hand over. */
    private static final int TRANSFER_TIMEOUTS = 5;
    private static final int LONGEST_HANG_TIMEOUTS = 20;

    private final SimCluster<R> cluster;
    private final SimWorld<R> world;
    private final RandomGenerator random;
    private final long timeoutNs;
    /** How long the next command takes at each node. */
    private final long[] nextHangNs;
    private boolean isStopped;
    private Winner winner = Winner.NO_TRIAL;

    /** Says who led first after the trial had silenced the leader. */
    enum Winner {
        NO_TRIAL, SOUND, HUNG
    }

    Hangs(SimCluster<R> cluster) {
        this.cluster = cluster;
        world = cluster.world();
        random = world.newRandom();
        timeoutNs = cluster.plan().timeoutNs();
        nextHangNs = new long[world.nodes().size()];
    }

    Winner winner() {
        return winner;
    }

    @Override
    public boolean slowsCommands() {
        return true;
    }

    @Override
    public long takeCommandNs(SimNode<R> node) {
        final long hangNs = nextHangNs[node.id()];
        nextHangNs[node.id()] = 0;
        return hangNs;
    }

    @Override
    public void start() {
        world.schedule().after(random.nextLong(10 * timeoutNs), () -> {
            if (!isStopped) {
                nextHangNs[cluster.draw(random, 0.3).id()] = random.nextLong(LONGEST_HANG_TIMEOUTS * timeoutNs);
                start();
            }
        });
    }

    @Override
    public void stop() {
        isStopped = true;
        world.nodes().forEach(this::takeCommandNs);
    }

    @Override
    public void requireService(Supplier<List<SimNode<R>>> members) {
        Calm.of(world, timeoutNs, members.get(), Levels.SESSIONS)
            .filter(calm -> calm.members().size() >= 3 && calm.members().stream().allMatch(this::votes))
            .ifPresent(this::requireSoundMemberToServe);
    }

    private boolean votes(SimNode<R> node) {
        return node.process().orElseThrow().agent().status().voter();
    }

    private void requireSoundMemberToServe(Calm<R> calm) {
        final List<SimNode<R>> hung = new ArrayList<>(calm.members());
        hung.remove(calm.leader());
        final SimNode<R> sound = hung.remove(random.nextInt(hung.size()));
        final long patienceNs = calm.patienceNs();
        hung.forEach(node -> nextHangNs[node.id()] = 3 * patienceNs);
        final CompletableFuture<SubmitOutcome<R>> first = submit(calm.leader(), patienceNs);
        calm.await("a command hangs at no follower",
            () -> first.isDone() && hung.stream().allMatch(node -> nextHangNs[node.id()] == 0));
        if (random.nextBoolean()) { // the sound member misses an entry, so only a hung one can win
            world.network().cut(calm.leader().id(), sound.id());
            final CompletableFuture<SubmitOutcome<R>> unused = submit(calm.leader(), patienceNs);
            world.runUntil(world.schedule().now() + timeoutNs / 4);
        }
        calm.leader().process().orElseThrow().pause(2 * patienceNs);
        awaitAnswer(sound, hung, patienceNs);

        world.network().heal();
        calm.leader().process().orElseThrow().resume();
        for (final SimNode<R> node : hung) {
            node.stop("restarts with a sound machine");
            node.start();
        }
        calm.pass(4);
    }

    /** Split votes make the length of an election a matter of chance, so the tight bound is on a hung leader's time. */
    private void awaitAnswer(SimNode<R> sound, List<SimNode<R>> hung, long patienceNs) {
        final long boundNs = sound.config().diskStallTimeout().toNanos() + TRANSFER_TIMEOUTS * timeoutNs;
        final long endNs = world.schedule().now() + patienceNs;
        long hungLeadNs = 0;
        CompletableFuture<SubmitOutcome<R>> outcome = submit(sound, patienceNs);
        while (!(outcome.getNow(null) instanceof SubmitOutcome.Applied)) {
            if (hungLeadNs > boundNs || world.schedule().now() > endNs) {
                throw new Violation("Progress: n" + sound.id() + " has a sound machine and serves nobody, after hung"
                    + " members have led for " + hungLeadNs / 1_000_000 + " ms " + cluster.describeNodes());
            }
            outcome = outcome.isDone() ? submit(sound, patienceNs) : outcome;
            world.runUntil(world.schedule().now() + timeoutNs / 4);
            if (hung.stream().anyMatch(SimNode::leads)) {
                winner = Winner.HUNG;
                hungLeadNs += timeoutNs / 4;
            } else {
                hungLeadNs = 0;
            }
        }
        winner = winner == Winner.NO_TRIAL ? Winner.SOUND : winner;
    }

    private CompletableFuture<SubmitOutcome<R>> submit(SimNode<R> node, long patienceNs) {
        return cluster.sessions().submit(node, cluster.sessions().nextCommand(), Duration.ofNanos(patienceNs));
    }
}
