package io.balsa.raft.testkit.internal;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.random.RandomGenerator;

import io.balsa.raft.CommandId;
import io.balsa.raft.CommandStream;
import io.balsa.raft.RaftAgent;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.shared.member.MemberAccess;
import io.balsa.raft.shared.member.StreamAgent;

/**
 * Runs a stream outside the group. During the faults its requests are reordered, duplicated or dropped, and its answers
 * may be lost. After a failed request it switches to a random server.
 */
final class RoamingStream<R> implements StreamAgent.Route<R> {
    private static final int ONE_IN = 30;

    private final SimWorld<R> world;
    private final RandomGenerator random;
    private final long timeoutNs;
    private final long calmNs;
    private final StreamAgent<R> agent;
    private int server;
    private long wakeNs = Long.MAX_VALUE;

    RoamingStream(SimWorld<R> world, Plan plan, RandomGenerator random) {
        this.world = world;
        this.random = random;
        timeoutNs = plan.timeoutNs();
        calmNs = plan.chaosNs();
        agent = new StreamAgent<>(this, 1 << random.nextInt(7), plan.maxCommandBytes());
        server = random.nextInt(world.nodes().size());
    }

    CommandStream<byte[], R> forCallers() {
        return agent.forCallers(Function.identity(), () -> wakeAt(0), Runnable::run, () -> false);
    }

    private void wakeAt(long dueNs) {
        final long atNs = Math.max(dueNs, world.schedule().now());
        if (atNs < wakeNs) {
            wakeNs = atNs;
            world.schedule().at(atNs, () -> {
                if (wakeNs == atNs) {
                    wakeNs = Long.MAX_VALUE;
                    wakeAt(agent.doWork(atNs) > 0 ? atNs : agent.dueNs());
                }
            });
        }
    }

    @Override
    public CompletableFuture<SubmitOutcome<Long>> openSession() {
        return ask(member -> member.openSession(Duration.ofNanos(2 * timeoutNs)));
    }

    @Override
    public CompletableFuture<SubmitOutcome<R>> submit(CommandId id, byte[] command) {
        return ask(member -> MemberAccess.of(member).submitInOrder(id, command, Duration.ofNanos(2 * timeoutNs)));
    }

    private interface Call<R, T> {
        CompletableFuture<SubmitOutcome<T>> at(RaftAgent<R> member);
    }

    private <T> CompletableFuture<SubmitOutcome<T>> ask(Call<R, T> call) {
        final CompletableFuture<SubmitOutcome<T>> answer = new CompletableFuture<>();
        final int asked = server;
        for (int copies = isUnlucky() ? 2 * random.nextInt(2) : 1; copies > 0; copies--) {
            world.schedule().after(delayNs(), () -> world.nodes().get(asked).process().filter(SimProcess::isAwake)
                .ifPresent(process -> {
                    process.wake();
                    final CompletableFuture<Void> unused = call.at(process.agent()).thenAccept(outcome -> {
                        if (!isUnlucky()) {
                            world.schedule().after(delayNs(), () -> tell(answer, outcome));
                        }
                    });
                }));
        }
        // Models a retry that another server has refused, while the original request may still be in flight.
        world.schedule().after(3 * timeoutNs,
            () -> tell(answer, new SubmitOutcome.Rejected<>(SubmitOutcome.Reason.NO_LEADER)));
        return answer;
    }

    private <T> void tell(CompletableFuture<SubmitOutcome<T>> answer, SubmitOutcome<T> outcome) {
        if (answer.complete(outcome)) {
            if (!(outcome instanceof SubmitOutcome.Applied)) {
                server = random.nextInt(world.nodes().size());
            }
            wakeAt(0);
        }
    }

    private boolean isUnlucky() {
        return world.schedule().now() < calmNs && random.nextInt(ONE_IN) == 0;
    }

    private long delayNs() {
        return isUnlucky() ? random.nextLong(2 * timeoutNs) : timeoutNs / 1_000;
    }
}
