package io.balsa.kv.server.route;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Call;
import io.balsa.kv.resp.Request;
import io.balsa.kv.server.Replica;
import io.balsa.kv.server.pipeline.Pipeline;
import io.balsa.kv.server.route.Route.Attempt;
import io.balsa.kv.server.script.ScriptCalls;
import io.balsa.kv.server.script.ScriptRoute;
import io.balsa.kv.server.script.ScriptRunner;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.raft.Completion;
import io.balsa.raft.Leadership;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.ReadCompletion;
import io.balsa.raft.spi.SnapshotStore;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.testkit.SimLab;
import org.agrona.DirectBuffer;

/** Gives one simulated process its routes and its {@link ScriptRunner}, whose steps are events in virtual time. */
final class SimServer implements Replica, ScriptRunner.Driver {
    private static final long MAX_STEP_NS = 300_000;

    private final SimLab<KvReply> lab;
    private final int server;
    private final KvStateMachine machine;
    private final BooleanSupplier lives;
    private final ScriptRunner runner;
    /** By session: the number that it sent last, and how often. It stands for the count of a {@link Pipeline}. */
    private final Map<Long, Repeats> repeats = new HashMap<>();
    private Route round;
    private LongSupplier step;
    private long lastScheduled;

    private record Repeats(long sequence, int count) {
    }

    SimServer(SimLab<KvReply> lab, int server, KvStateMachine machine, BooleanSupplier lives) {
        this.lab = lab;
        this.server = server;
        this.machine = machine;
        this.lives = lives;
        runner = new ScriptRunner(machine, local(), new GrowthGate(machine), new LevelGate(this, machine),
            new ScriptCalls()::execute, this);
    }

    private LocalRoute local() {
        return new LocalRoute(this, machine, new GrowthGate(machine));
    }

    /** Takes a write, which begins a round unless it follows the one that was taken last. */
    Attempt submit(Request.InSession write, boolean follows) {
        round = follows ? round : new ScriptRoute(local(), runner);
        final Repeats seen = repeats.merge(write.client(), new Repeats(write.sequence(), 0),
            (old, first) -> old.sequence == first.sequence ? new Repeats(old.sequence, old.count + 1) : first);
        return round.resubmit(write.client(), write.sequence(), write.acknowledged(), write.command(), seen.count);
    }

    Attempt submit(Call call) {
        return local().submit(call);
    }

    @Override
    public void start(LongSupplier steps) {
        step = steps;
        wake();
    }

    @Override
    public void wake() {
        schedule(0);
    }

    private void schedule(long pauseNs) {
        final long scheduled = ++lastScheduled;
        lab.after(pauseNs + lab.random().nextLong(MAX_STEP_NS), () -> {
            if (scheduled == lastScheduled && step != null && lives.getAsBoolean()) {
                final long nextNs = step.getAsLong();
                if (nextNs == ScriptRunner.ENDED) {
                    step = null;
                } else if (scheduled == lastScheduled) {
                    schedule(nextNs);
                }
            }
        });
    }

    @Override
    public long nowNs() {
        return lab.nowNs();
    }

    @Override
    public long seed() {
        return lab.random().nextLong();
    }

    @Override
    public int offer(DirectBuffer buffer, int offset, int length, Completion<KvReply> completion) {
        final byte[] command = new byte[length];
        buffer.getBytes(offset, command);
        return lab.offer(server, command, completion);
    }

    @Override
    public int offerRead(ReadCompletion completion) {
        return lab.offerRead(server, completion);
    }

    @Override
    public Leadership leadership() {
        final RaftStatus status = status();
        return new Leadership(server, status.term(), status.leaderId(), "", status.members().membership().level());
    }

    @Override
    public RaftStatus status() {
        return lab.status(server).orElseThrow();
    }

    @Override
    public CompletableFuture<Long> takeSnapshot() {
        throw new UnsupportedOperationException("no client of the simulation asks for one");
    }

    @Override
    public SnapshotStore snapshots() {
        throw new UnsupportedOperationException("likewise");
    }

    @Override
    public Storage.Standing standing() {
        return Storage.Standing.VOTER;
    }
}
