package io.balsa.raft.shared.member;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;

import io.balsa.raft.CommandStream;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.internal.DutyCycle;
import io.balsa.raft.internal.Resources;
import io.balsa.raft.internal.Wiring;
import io.balsa.raft.internal.call.Promise;
import io.balsa.raft.internal.scratch.ScratchStorage;
import io.balsa.raft.internal.scratch.ScratchTransport;
import io.balsa.raft.internal.session.Submission;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.Transport;
import org.jspecify.annotations.NullMarked;

/**
 * Runs three members on the calling thread, in virtual time and without files or sockets, for the {@link WarmUp}. The
 * members hold only memory, so the group needs no closing.
 */
@NullMarked
final class ScratchGroup {
    private static final Set<Integer> IDS = Set.of(0, 1, 2);
    private static final int MAX_COMMAND_BYTES = 4 << 10;
    /** The default would take 2 MiB of heap for each member. */
    private static final int MAX_PENDING = 256;
    /** All members of a real group freeze at one entry, so cold code there would hold up a majority at once. */
    private static final int SNAPSHOT_EVERY_BYTES = 4 << 10;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final long ELECTION_CYCLE_NS = 10_000_000;
    private static final long COMMAND_CYCLE_NS = 100_000;
    private static final int MAX_CYCLES = 1000;

    private final List<Member> members = new ArrayList<>();
    private final IntFunction<byte[]> commands;
    private long nowNs;
    private int submitted;
    private int applied;

    private record Member(Wiring<Long> parts, DutyCycle cycle, CommandStream<byte[], Long> stream) {
    }

    /** Founds a group with three of {@code machines}, and runs it until a leader has raised it to the newest level. */
    ScratchGroup(Supplier<StateMachine<Long>> machines, IntFunction<byte[]> commands) {
        this.commands = commands;
        for (final Transport transport : ScratchTransport.connect(IDS.size())) {
            final int id = members.size();
            final Storage storage = new ScratchStorage(id);
            final RaftConfig config = RaftConfig.builder(id, IDS).maxCommandBytes(MAX_COMMAND_BYTES)
                .maxPending(MAX_PENDING).snapshotEveryBytes(SNAPSHOT_EVERY_BYTES).build();
            final Wiring<Long> parts = new Wiring<>(config, storage, storage.votes(), transport, machines.get(),
                Runnable::run, new SplittableRandom(id), nowNs, () -> nowNs, Resources.ofScratch());
            members.add(new Member(parts, new DutyCycle(parts),
                parts.openStream().forCallers(Function.identity(), () -> {}, Runnable::run, () -> false)));
        }
        runUntil(() -> members.getFirst().parts.leadership.get().level() == Levels.newest(), ELECTION_CYCLE_NS);
    }

    /**
     * Submits {@code pairs} commands singly and as many by a stream, at the leader or at a follower, and
     * runs the group until all are applied.
     */
    void commit(boolean isAtLeader, int pairs) {
        int id = 0;
        while (members.get(id).parts.leadership.get().leads() != isAtLeader) {
            id++;
        }
        for (int i = 0; i < pairs; i++) {
            final Submission<Long> single = Submission.of(commands.apply(submitted++), TIMEOUT);
            members.get(id).parts.submissions().offer(single);
            countWhenApplied(Promise.of(single, Runnable::run));
            countWhenApplied(members.get(id).stream.submitAsync(commands.apply(submitted++), TIMEOUT));
        }
        runUntil(() -> applied == submitted, COMMAND_CYCLE_NS);
    }

    /** Returns how many commands were answered as applied. */
    int applied() {
        return applied;
    }

    /** Returns how many snapshots the members have written in all. */
    long snapshots() {
        long taken = 0;
        for (final Member member : members) {
            taken += member.cycle.status().snapshots().taken();
        }
        return taken;
    }

    private void countWhenApplied(CompletableFuture<SubmitOutcome<Long>> future) {
        final CompletableFuture<Void> unused =
            future.thenAccept(outcome -> applied += outcome instanceof SubmitOutcome.Applied ? 1 : 0);
    }

    private void runUntil(BooleanSupplier isDone, long cycleNs) {
        for (int cycles = 0; !isDone.getAsBoolean(); cycles++) {
            if (cycles == MAX_CYCLES) {
                throw new IllegalStateException("the scratch group made no progress in " + MAX_CYCLES + " cycles");
            }
            nowNs += cycleNs;
            for (final Member member : members) {
                member.cycle.doWork(nowNs);
                member.cycle.restNs(); // A real loop asks this between its cycles.
            }
        }
    }
}
