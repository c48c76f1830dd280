package io.balsa.raft.testkit.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.balsa.raft.Feed;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.spi.Timed;

/** Checks that no part of a member starves while slow calls of the state machine run back to back. */
final class TurnTrials<R> {
    /** Enough concurrent callers to keep a member's state machine busy all the time. */
    private static final int CALLERS = 3;
    private static final int BURST = 32;

    private final SimWorld<R> world;
    private final Crowd<R> crowd;
    private final SimClients<R> clients;
    private final RandomGenerator random;

    TurnTrials(SimWorld<R> world, Crowd<R> crowd, SimClients<R> clients, RandomGenerator random) {
        this.world = world;
        this.crowd = crowd;
        this.clients = clients;
        this.random = random;
    }

    List<Consumer<Calm<R>>> all() {
        return List.of(this::aNewLeaderTakesCommands, this::timersFire, this::theFeedDelivers,
            this::commandsOutnumberLooks, this::looksRunBetweenSlowCommands);
    }

    private void aNewLeaderTakesCommands(Calm<R> calm) {
        calm.members().forEach(node -> keepLooking(calm, node, () -> {}));
        calm.leader().stop("stops while slow looks follow each other");
        if (awaitCommand(calm, "slow looks follow each other, and a new leader takes no command")) {
            world.count(Milestone.TURN_OF_NEW_LEADER, 1);
        }
    }

    private void timersFire(Calm<R> calm) {
        final Timed machine = calm.leader().process().flatMap(SimProcess::timed).orElse(null);
        if (machine == null || !machine.countsLifetimes()) {
            return;
        }
        calm.members().forEach(node -> keepLooking(calm, node, () -> {}));
        if (!awaitCommand(calm, "slow looks follow each other, and no command is applied")) {
            return;
        }
        final long dueMs = machine.wakeAt();
        if (dueMs - machine.now() < Duration.ofNanos(calm.patienceNs() / 3).toMillis()
            && calm.await("slow looks follow each other, and a timer does not fire",
                () -> machine.now() >= dueMs || machine.wakeAt() > dueMs)) {
            world.count(Milestone.TURN_OF_TIMER, 1);
        }
    }

    private void theFeedDelivers(Calm<R> calm) {
        final SimNode<R> node = calm.anyMember(random);
        if (random.nextBoolean()) {
            keepLooking(calm, node, () -> {});
        } else {
            keepSubmitting(calm, node);
        }
        if (!awaitCommand(calm, "slow calls follow each other, and no command is applied")) {
            return;
        }
        final SimProcess<R> process = node.process().orElseThrow();
        process.wake();
        final CompletableFuture<Feed<byte[]>> feed = process.agent()
            .feed(Feed.Position.after(calm.firstIndex()), 1 << 20, Duration.ofNanos(2 * calm.patienceNs()));
        if (calm.await("slow calls follow each other, and the feed of n" + node.id() + " delivers nothing",
            feed::isDone) && !feed.isCompletedExceptionally() && feed.resultNow() instanceof Feed.Batch<byte[]> batch) {
            calm.require(batch.next().index() > calm.firstIndex(),
                "Progress: slow calls follow each other, and the feed of n" + node.id() + " answers without moving");
            world.count(Milestone.TURN_OF_FEED, 1);
        }
    }

    private void commandsOutnumberLooks(Calm<R> calm) {
        final SimProcess<R> process = calm.leader().process().orElseThrow();
        final int[] overtaking = {0};
        keepLooking(calm, calm.leader(), () -> {
            final RaftStatus status = process.agent().status();
            overtaking[0] += status.commitIndex() - status.appliedIndex() >= BURST / 8 ? 1 : 0;
        });
        for (int left = BURST; left > 0; left--) {
            clients.propose(calm.leader());
        }
        final Crowd.Command<R> last = crowd.submit(calm.leader(), 2 * calm.patienceNs());
        if (calm.await("slow looks follow each other, and a burst is not applied", last.outcome()::isDone)) {
            calm.require(overtaking[0] <= BURST / 2, "Progress: " + overtaking[0] + " slow looks began before a burst"
                + " of " + BURST + " quick commands, which were committed, was applied");
            world.count(Milestone.TURN_OF_COMMANDS, last.isApplied() ? 1 : 0);
        }
    }

    private void looksRunBetweenSlowCommands(Calm<R> calm) {
        final SimNode<R> node = calm.anyMember(random);
        keepSubmitting(calm, node);
        calm.pass(2);
        final Crowd.Query look = crowd.look(node.process().orElseThrow(), drawCallNs(calm), () -> {});
        if (calm.await("slow commands follow each other, and a look does not run", look.outcome()::isDone)) {
            calm.require(look.runs() == 1, "Progress: slow commands follow each other, and a look is refused");
            world.count(Milestone.TURN_OF_LOOK, look.runs());
        }
    }

    /** Submits one command after the other, at any member, until one is applied. */
    private boolean awaitCommand(Calm<R> calm, String otherwise) {
        final List<Crowd.Command<R>> tried = new ArrayList<>();
        return calm.await(otherwise, () -> {
            if (!tried.isEmpty() && (tried.getLast().isApplied() || !tried.getLast().outcome().isDone())) {
                return tried.getLast().isApplied();
            }
            final SimNode<R> node = calm.anyMember(random);
            if (node.isUp()) {
                tried.add(crowd.submit(node, calm.patienceNs() / 2));
            }
            return false;
        });
    }

    private void keepLooking(Calm<R> calm, SimNode<R> node, Runnable onBegun) {
        keepUnderWay(calm, node, () -> crowd.look(node.process().orElseThrow(), drawCallNs(calm), onBegun).outcome());
    }

    private void keepSubmitting(Calm<R> calm, SimNode<R> node) {
        crowd.slowCommandsTo(drawCallNs(calm));
        keepUnderWay(calm, node, () -> crowd.submit(node, calm.patienceNs()).outcome());
    }

    private void keepUnderWay(Calm<R> calm, SimNode<R> node, Supplier<CompletableFuture<?>> call) {
        final List<CompletableFuture<?>> underWay = new ArrayList<>();
        calm.repeat(() -> {
            underWay.removeIf(CompletableFuture::isDone);
            while (node.isUp() && underWay.size() < CALLERS) {
                underWay.add(call.get());
            }
        });
    }

    private long drawCallNs(Calm<R> calm) {
        return random.nextLong(calm.timeoutNs() / 4, calm.timeoutNs() / 2);
    }
}
