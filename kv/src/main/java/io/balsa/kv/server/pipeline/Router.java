package io.balsa.kv.server.pipeline;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongPredicate;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Call;
import io.balsa.kv.resp.HostPort;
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
import io.balsa.kv.server.script.ScriptUses;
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
    private final SessionCloser closer = new SessionCloser();
    private volatile boolean usersAreConfirmed = true;

    /** Creates the member's gates and script runner, and adds {@code waiters} as a listener of {@code machine}. */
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

    /** Sets the function that answers a script's INFO and PUBSUB calls. */
    public void answerScriptsBy(ScriptCalls.Node answers) {
        scripts.askNodeBy(answers);
    }

    /** Tells whether {@code command} names the SHA-1 of a script that this member lacks. */
    public boolean lacksScriptOf(Command command) {
        return new ScriptUses(command, scripts.cache()).namesMissing();
    }

    /** Tells whether this member's cache has the script with this text. */
    public boolean hasScript(byte[] source) {
        return scripts.cache().has(source);
    }

    /** Returns a new supply of this member's scripts, for one pipeline. */
    ScriptSupply newScriptSupply() {
        return new ScriptSupply(scripts.cache());
    }

    public Forwarder forwarder() {
        return forwarder;
    }

    /** Returns the registry of clients that are blocked on keys. */
    public KeyWaiters waiters() {
        return waiters;
    }

    public SessionCloser closer() {
        return closer;
    }

    /** Returns the gate that refuses writes for which a member lacks the heap. */
    public GrowthGate gate() {
        return gate;
    }

    /**
     * Tells whether this member has learnt the users since its start, from its directory or from a leader. It is true
     * until {@code setUsersConfirmed} says otherwise.
     */
    public boolean usersAreConfirmed() {
        return usersAreConfirmed;
    }

    public void setUsersConfirmed(boolean are) {
        usersAreConfirmed = are;
    }

    /** Returns a new blocking route to the replica in this process, whether it leads or not. */
    Route local(ConnectionReads reads) {
        return local(reads, null);
    }

    /**
     * Returns a new {@code ScriptRoute} over a {@code LocalRoute} to the replica in this process. The route is
     * non-blocking and gets its read indexes from {@code shared}, or is blocking if {@code shared} is null.
     */
    Route local(ConnectionReads reads, SharedReads shared) {
        return new ScriptRoute(new LocalRoute(replica, machine, gate, shared, reads, this::usersAreConfirmed), runner);
    }

    /**
     * Reserves memory in {@code room} for the replies to the logged commands from slot {@code first} on, and tells
     * whether it succeeded. It skips answered slots, and waits for memory if {@code room} lets this thread block. The
     * amount is the sum of their {@code expectedBytes}, plus the reply of a dry run if {@code Footprint.mayAnswerMuch}
     * holds for a command. Only the last such command gets a dry run. It ends its batch, unless another client has
     * enlarged its values since the batch was collected; {@code ReplyRoom.watch} bounds the replies in that case.
     *
     * @param mayTakeTime whether this thread may do a dry run; if not, a command that needs one yields false
     */
    boolean tryReserveReplies(List<Slot> slots, int first, ReplyRoom room, boolean mayTakeTime) {
        long bytes = 0;
        Function<LongPredicate, KvReply> dryRun = null;
        for (int i = first; i < slots.size(); i++) {
            final Slot slot = slots.get(i);
            if (slot.reply == null && slot.call instanceof Call.Update(Command command)) {
                bytes += slot.expectedBytes;
                if (Footprint.mayAnswerMuch(machine.view(), command)) {
                    dryRun = memory -> Footprint.tryOut(machine.view(), command, gate.allowance(), memory);
                }
                if (!mayTakeTime && dryRun != null) {
                    return false;
                }
            }
        }
        return room.tryReserveReplies(bytes, dryRun);
    }

    /** Tells whether the local replica serves a batch of this consistency without forwarding. Does not block. */
    boolean servesHere(Reading reading) {
        return serves(replica.leadership(), reading);
    }

    /**
     * Tells whether this member leads, or may serve {@code reading} as a follower. At level 1 a follower serves only
     * stale reads, since it gets no read index.
     */
    private static boolean serves(Leadership known, Reading reading) {
        return known.leads() || reading.equals(Reading.STALE)
            || (!reading.equals(Reading.LEADER) && known.level() >= Levels.MEMBERS);
    }

    /**
     * Returns {@code local} if this member serves the batch, or else a route to the leader; empty if none is known. A
     * member that has failed also returns the local route, which reports the failure. The call may block to connect to
     * the leader. If connecting fails, the route refuses every call.
     *
     * @param local the connection's route to the replica in this process
     * @param last how the connection's previous round of calls ended
     */
    Optional<Route> route(Route local, ConnectionReads reads, LastRound last, long deadlineNs) {
        final Leadership known = replica.leadership();
        // A failed member reports its failure instead of forwarding, so that its operator notices.
        if (serves(known, reads.needed()) || replica.hasFailed()) {
            return Optional.of(local);
        }
        return forwarder.route(known, reads.room(), last, deadlineNs);
    }

    /** Returns a NOTLEADER error with the leader's address, or "?" if that is unknown or this member leads. */
    public KvReply.Failure notLeader() {
        return new KvReply.Failure(KvReply.Code.NOTLEADER,
            Forwarder.leaderAddress(replica.leadership()).map(HostPort::toString).orElse("?"));
    }
}
