package io.balsa.raft.testkit.internal;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

import io.balsa.raft.Change;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.RaftAgent;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.Releases.Count;

/**
 * Takes a group from each release to the next, as an operator would: it rolls all servers forward, back and forward
 * again, and then raises the version. Before a release that drops versions, it waits until the members have stored a
 * newer one. The steps that the faults leave undone must succeed after them.
 *
 * <p>One run of three is <i>hasty</i>: it waits for nothing, asks for the raise at any time, and rolls servers back
 * while the raise is under way. Every eighth seed is founded by a later release, and those halfway between by two.
 */
final class Rollout<R> {
    /** Covers the engine's fixed pauses: before a checkpoint, and before it retries a failed snapshot. */
    private static final long STORING_NS = 15_000_000_000L;

    /** {@code attempt} returns true once the step is done. {@code goal} completes "the rollout cannot". */
    private record Step(String goal, BooleanSupplier attempt) {
    }

    private final SimCluster<R> cluster;
    private final SimWorld<R> world;
    private final Releases<R> releases;
    private final RandomGenerator random;
    private final long timeoutNs;
    private final boolean isHasty;
    private final Deque<Step> steps = new ArrayDeque<>();
    private final long meanGapNs;
    /** The entries that raise the version, whether they were committed or not, by their chains. */
    private final Map<Long, LogEntry> raises = new HashMap<>();
    private boolean isCalm;

    Rollout(SimCluster<R> cluster, Releases<R> releases) {
        this.cluster = cluster;
        this.releases = releases;
        world = cluster.world();
        random = new SplittableRandom(Mix.in(cluster.plan().seed(), 11));
        timeoutNs = cluster.plan().timeoutNs();
        isHasty = random.nextInt(3) == 0;
        final int first = installFirstReleases();
        steps.add(new Step("see a command succeed", () -> isHasty || cluster.clients().acknowledged() > 0));
        if (first == releases.last() || dropsVersions(first + 1)) {
            planRaise(first); // a silent founder keeps a new group at version 0
        }
        for (int release = first + 1; release <= releases.last(); release++) {
            planUpgradeTo(release);
        }
        meanGapNs = cluster.plan().chaosNs() * 3 / 5 / steps.size();
    }

    /** Returns the release from which the first upgrade begins. */
    private int installFirstReleases() {
        final int kind = Math.floorMod(cluster.plan().seed(), 8);
        if (kind == 4 && !dropsVersions(1)) {
            releases.count(Count.FOUNDED_MIXED);
            world.nodes().forEach(node -> releases.install(node, random.nextInt(2)));
        } else if (kind == 0) {
            final int release = 1 + random.nextInt(releases.last());
            world.nodes().forEach(node -> releases.install(node, release));
            return dropsVersions(release) ? release : release - 1;
        }
        return 0;
    }

    private boolean dropsVersions(int release) {
        return releases.versionsOf(release).oldest() > releases.versionsOf(release - 1).oldest();
    }

    private void planUpgradeTo(int release) {
        if (dropsVersions(release)) {
            steps.add(new Step("see version " + releases.versionsOf(release).oldest() + " stored by all members",
                () -> (isHasty && !isCalm) || isStoredFor(release)));
        }
        for (final int next : List.of(release, release - 1, release)) {
            final List<SimNode<R>> order = new ArrayList<>(world.nodes());
            Collections.shuffle(order, random);
            for (final SimNode<R> node : order) {
                steps.add(new Step("restart n" + node.id(), () -> {
                    if (isHasty && !isCalm && random.nextInt(3) == 0) {
                        askForRaise(releases.versionsOf(release).newest());
                    }
                    deploy(node, next);
                    return true;
                }));
            }
        }
        planRaise(release);
    }

    private boolean isStoredFor(int release) {
        final List<SimNode<R>> members = cluster.members();
        return !members.isEmpty() && members.stream().allMatch(node -> releases.fits(node, release));
    }

    private void planRaise(int release) {
        final int version = releases.versionsOf(release).newest();
        steps.add(new Step("raise the group to version " + version, () -> {
            final Optional<SimNode<R>> behind = world.nodes().stream()
                .filter(node -> releases.installedAt(node) < release && releases.fits(node, release)).findFirst();
            if (behind.isPresent()) {
                deploy(behind.get(), release);
            } else if (releases.committed() < version) {
                askForRaise(version);
            }
            return behind.isEmpty() && releases.committed() >= version;
        }));
    }

    private void deploy(SimNode<R> node, int release) {
        if (releases.installedAt(node) != release) {
            node.stop("is stopped for release " + (release + 1));
            releases.install(node, release);
            world.schedule().after(1 + random.nextLong(timeoutNs / 4), node::start);
        }
    }

    private void askForRaise(int version) {
        final SimNode<R> node = cluster.draw(random, 0.7);
        if (version <= releases.committed() || node.process().filter(SimProcess::isAwake).isEmpty()) {
            return;
        }
        if (node.process().orElseThrow().status().members().membership().level() < Levels.VERSIONS) {
            ask(node, "an upgrade", agent -> agent.change(Change.upgrade()), outcome -> {});
        }
        releases.onRequest(version);
        ask(node, "version " + version, agent -> agent.raiseVersion(version), outcome -> {
            if (outcome instanceof ChangeOutcome.Refused) {
                releases.onRequestRefused(version);
            } else if (outcome instanceof ChangeOutcome.Done done && done.members().version() < version) {
                throw new Violation("Versions: n" + node.id() + " answers a raise to " + version + " with " + done);
            }
        });
    }

    private void ask(SimNode<R> node, String what, Function<RaftAgent<R>, CompletableFuture<ChangeOutcome>> request,
                     Consumer<ChangeOutcome> then) {
        final SimProcess<R> process = node.process().orElseThrow();
        world.note(node.id(), "is asked for ", what);
        process.rouse();
        process.onAccepted();
        final CompletableFuture<Void> unused = request.apply(process.agent()).thenAccept(outcome -> {
            process.onAnswered();
            world.note(node.id(), "says of " + what + ": ", outcome);
            world.guarded(() -> then.accept(outcome));
        });
    }

    /** Takes steps at random intervals until {@link #stop}. */
    void start() {
        world.schedule().after(1 + random.nextLong(2 * meanGapNs), () -> {
            if (!isCalm && !steps.isEmpty()) {
                if (steps.getFirst().attempt.getAsBoolean()) {
                    steps.removeFirst();
                }
                start();
            }
        });
    }

    /** Checks a membership that this server appends, and may disturb a raise. */
    void onConfiguration(SimNode<R> node, LogEntry entry) {
        world.guarded(() -> {
            if (releases.onConfiguration(node, entry) && raises.put(entry.chain(), entry) == null && isHasty) {
                world.schedule().after(1, () -> rollBackDuringRaise(node, entry.version()));
            }
        });
        if (isCalm) {
            world.schedule().after(1, this::rollForwardTheFenced);
        }
    }

    /** May cut the leader off first, so that a majority lacks the raise. */
    private void rollBackDuringRaise(SimNode<R> leader, int version) {
        if (!isCalm && random.nextBoolean()) {
            cluster.cutOff(Set.of(leader.id()));
        }
        for (final SimNode<R> node : world.nodes()) {
            world.schedule().after(random.nextLong(1 + (timeoutNs >> random.nextInt(10))), () -> {
                final int release = releases.installedAt(node);
                if (!isCalm && release > 0 && random.nextBoolean()) {
                    if (releases.committed() < version) {
                        releases.count(Count.ROLLBACK_DURING_RAISE);
                    }
                    deploy(node, release - 1);
                }
            });
        }
    }

    /** Pauses the rollout, so that the group recovers with the releases that it has. */
    void stop() {
        isCalm = true;
        rollForwardTheFenced();
        if (raises.values().stream().anyMatch(this::isCommitted)) {
            releases.count(Count.RAISED_UNDER_FAULTS);
        }
    }

    /** A group with a raise in some log may wait for the servers that do not know that version. */
    private void rollForwardTheFenced() {
        for (final SimNode<R> node : world.nodes()) {
            if (releases.versionsOf(releases.installedAt(node)).newest() < releases.highest()) {
                releases.fitting(node, releases.highest()).ifPresent(release -> deploy(node, release));
            }
        }
    }

    /** Takes the remaining steps in the recovered group, with a command after each. */
    void finish() {
        for (final Step step : steps) {
            final long lateNs = world.schedule().now() + Calm.PATIENCE / 2 * timeoutNs;
            while (!step.attempt.getAsBoolean()) {
                if (world.schedule().now() > lateNs + Calm.PATIENCE / 2 * timeoutNs + STORING_NS) {
                    throw new Violation("Liveness: the rollout cannot " + step.goal + " in a healthy group "
                        + cluster.describeNodes());
                }
                if (world.schedule().now() > lateNs) {
                    cluster.tidyUp();
                    storeVersionByHand();
                }
                world.runUntil(world.schedule().now() + timeoutNs);
            }
            world.nodes().stream().filter(SimNode::leads).forEach(cluster.clients()::propose);
            world.runUntil(world.schedule().now() + timeoutNs);
        }
        if (!raises.values().stream().allMatch(this::isCommitted)) {
            releases.count(Count.RAISE_DISCARDED);
        }
        if (releases.committed() > 0 && raises.isEmpty()) {
            releases.count(Count.FOUNDED_ABOVE_ZERO);
        }
    }

    /**
     * Takes a snapshot on each member whose directory the last release cannot read. In a hasty rollout the others'
     * hashes may be of another version by now, and then the member would wait an hour before it stores the group's.
     */
    private void storeVersionByHand() {
        if (isHasty) {
            cluster.members().stream().filter(node -> !releases.fits(node, releases.last()))
                .flatMap(node -> node.process().stream()).forEach(process -> {
                    process.wake();
                    final CompletableFuture<Long> unused = process.agent().takeSnapshot();
                });
        }
    }

    private boolean isCommitted(LogEntry entry) {
        return entry.index() <= world.committed().lastIndex()
            && world.committed().get(entry.index()).chain() == entry.chain();
    }
}
