package io.balsa.kv.server.pipeline;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongPredicate;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Call;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.resp.NodeRequest;
import io.balsa.kv.server.Replica;
import io.balsa.kv.server.forward.Forwarder;
import io.balsa.kv.server.forward.Forwarder.LastRound;
import io.balsa.kv.server.route.ConnectionReads;
import io.balsa.kv.server.route.GrowthGate;
import io.balsa.kv.server.route.LevelGate;
import io.balsa.kv.server.route.LocalRoute;
import io.balsa.kv.server.route.ReplyRoom;
import io.balsa.kv.server.route.Route;
import io.balsa.kv.server.route.SharedReads;
import io.balsa.kv.server.route.Slot;
import io.balsa.kv.server.script.ScriptCalls;
import io.balsa.kv.server.script.ScriptRoute;
import io.balsa.kv.server.script.ScriptRunner;
import io.balsa.kv.server.script.ScriptThread;
import io.balsa.kv.store.Command;
import io.balsa.kv.store.Footprint;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.raft.Leadership;
import io.balsa.raft.Reading;
import io.balsa.raft.spi.Levels;

/** Chooses the route to the member that serves a batch. For any thread. */
public final class Router {
    private final Replica replica;
    private final KvStateMachine machine;
    private final GrowthGate gate;
    private final LevelGate levels;
    private final ScriptCalls scripts = new ScriptCalls();
    private final ScriptRunner runner;
    private final Forwarder forwarder;
    private final KeyWaiters waiters = new KeyWaiters();
    private volatile boolean usersAreConfirmed = true;

    public Router(Replica replica, KvStateMachine machine, Forwarder forwarder) {
        this.replica = replica;
        this.machine = machine;
        this.gate = new GrowthGate(machine);
        this.levels = new LevelGate(replica, machine);
        runner = new ScriptRunner(machine, new LocalRoute(replica, machine, gate), gate, levels, scripts::execute,
            new ScriptThread());
        this.forwarder = forwarder;
        machine.listen(waiters);
    }

    public LevelGate levels() {
        return levels;
    }

    /** Sets who answers a script's INFO and PUBSUB. */
    public void answerScriptsBy(Function<NodeRequest, KvReply> answers) {
        scripts.askNodeBy(answers);
    }

    public Forwarder forwarder() {
        return forwarder;
    }

    public KeyWaiters waiters() {
        return waiters;
    }

    /** Returns the gate that refuses writes for which a member lacks the heap. */
    public GrowthGate gate() {
        return gate;
    }

    /** Tells whether this member has learnt the users since its start, from its directory or from a leader. */
    public boolean usersAreConfirmed() {
        return usersAreConfirmed;
    }

    public void setUsersConfirmed(boolean are) {
        usersAreConfirmed = are;
    }

    /** Returns a route to the replica in this process, whether it leads or not. */
    Route local(ConnectionReads reads) {
        return local(reads, null);
    }

    /** Returns a local route for a thread that must not wait. */
    Route local(ConnectionReads reads, SharedReads shared) {
        return new ScriptRoute(new LocalRoute(replica, machine, gate, shared, reads, this::usersAreConfirmed), runner);
    }

    /** Tells whether entries bound their own memory. Until they do, a write on large values is tried before the log. */
    boolean countsWork() {
        return replica.leadership().level() >= Levels.COUNTED_WORK;
    }

    /**
     * Takes the memory for what the log of this member will answer to some slots, and tells whether it is there.
     *
     * @param mayTakeTime whether this thread may try a command out
     */
    boolean expect(List<Slot> slots, int first, ReplyRoom room, boolean mayTakeTime) {
        long bytes = 0;
        Function<LongPredicate, KvReply> dryRun = null;
        for (int i = first; i < slots.size(); i++) {
            final Slot slot = slots.get(i);
            if (slot.reply == null && slot.call instanceof Call.Update(Command command)) {
                bytes += slot.expectedBytes;
                if (Footprint.mayAnswerMuch(machine.view(), command)) { // it ends its batch
                    dryRun = memory -> Footprint.tryOut(machine.view(), command, gate.allowance(), memory);
                }
                if (!mayTakeTime && (dryRun != null
                    || (!countsWork() && Footprint.mayExceed(machine.view(), command, gate.allowance())))) {
                    return false;
                }
            }
        }
        return room.expect(bytes, dryRun);
    }

    /** Tells whether the replica in this process serves such a batch. Does not wait. */
    boolean servesHere(Reading reading) {
        return serves(replica.leadership(), reading);
    }

    /** At level 1 the leader may be an older program, which tells its followers no read index. */
    private static boolean serves(Leadership known, Reading reading) {
        return known.leads() || reading.equals(Reading.STALE)
            || (!reading.equals(Reading.LEADER) && known.level() >= Levels.MEMBERS);
    }

    /**
     * Returns the route to the member that serves a batch: this one, or the leader if it is known.
     *
     * @param local this connection's route to the replica beside it
     */
    Optional<Route> route(Route local, ConnectionReads reads, LastRound last, long deadlineNs) {
        final Leadership known = replica.leadership();
        // A member that stopped by itself says so, rather than be passed by: its operator must notice.
        if (serves(known, reads.needed()) || replica.hasFailed()) {
            return Optional.of(local);
        }
        return forwarder.route(known, reads.room(), last, deadlineNs);
    }

    /** Returns the refusal that tells a client where the leader is, as far as this member knows. */
    public KvReply.Failure notLeader() {
        return new KvReply.Failure(KvReply.Code.NOTLEADER,
            Forwarder.leaderAddress(replica.leadership()).map(HostPort::toString).orElse("?"));
    }
}
