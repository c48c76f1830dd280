package io.balsa.raft.testkit.internal;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import io.balsa.client.internal.admin.AdministeredMember;
import io.balsa.client.internal.admin.WantedChange;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.Leadership;
import io.balsa.raft.LookOutcome;
import io.balsa.raft.OpenSnapshot;
import io.balsa.raft.RaftMetrics;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.ReadOutcome;
import io.balsa.raft.Reading;
import io.balsa.raft.shared.call.ChangeFence;
import io.balsa.raft.shared.member.MemberAccess;

/** Administers a simulated process. Work aside is an event of its own, which ends with the process. */
record SimAdministered(SimProcess<?> process, Schedule schedule) implements AdministeredMember {
    @Override
    public Leadership leadership() {
        return process.agent().leadership();
    }

    @Override
    public CompletableFuture<ReadOutcome> readable(Reading reading) {
        process.wake(); // as a node does; a survey asks from work aside, after its request has woken the process
        return process.agent().look(() -> true, reading).thenApply(outcome -> switch (outcome) {
            case LookOutcome.Seen<Boolean> seen -> new ReadOutcome.Readable(seen.index());
            case LookOutcome.NotReadable<Boolean> no -> new ReadOutcome.NotReadable(no.reason(), no.leaderHint());
            case LookOutcome.TimedOut<Boolean> late -> new ReadOutcome.TimedOut();
        });
    }

    @Override
    public CompletableFuture<ChangeOutcome> change(WantedChange change, ChangeFence fence) {
        return switch (change) {
            case WantedChange.OfMembers members -> access().change(members.change(), fence);
            case WantedChange.OfLease lease -> access().setLease(lease.length(), fence);
            case WantedChange.OfPriorities ranks -> access().setPriorities(ranks.priorities(), fence);
            case WantedChange.OfVersion raise -> throw new AssertionError("no script of these ports raises a version");
        };
    }

    @Override
    public CompletableFuture<Optional<String>> handOver(int to, long term) {
        return process.agent().handOver(to);
    }

    @Override
    public CompletableFuture<Long> takeSnapshot() {
        return process.agent().takeSnapshot();
    }

    @Override
    public RaftStatus status() {
        return process.agent().status();
    }

    @Override
    public RaftMetrics.Versions versions() {
        return RaftMetrics.Versions.NONE; // an agent offers no metrics
    }

    @Override
    public Optional<ChangeFence> changeFence() {
        return access().changeFence();
    }

    @Override
    public Optional<OpenSnapshot> openSnapshot() {
        return access().openSnapshot();
    }

    @Override
    public <T> CompletableFuture<T> aside(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, task -> after(Duration.ofNanos(100_000), task));
    }

    @Override
    public void after(Duration delay, Runnable task) {
        schedule.after(delay.toNanos(), () -> {
            if (process.isAwake()) {
                task.run();
            }
        });
    }

    private MemberAccess<?> access() {
        return MemberAccess.of(process.agent());
    }
}
