package io.balsa.kv.server.route;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongPredicate;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Call;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.resp.NodeRequest;
import io.balsa.kv.server.Replica;
import io.balsa.kv.store.Caller;
import io.balsa.kv.store.Command;
import io.balsa.kv.store.Footprint;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.raft.Leadership;
import io.balsa.raft.Reading;
import io.balsa.raft.spi.Levels;

/** Finds who leads, and the way there. For any thread. */
public final class Router {
    /** A machine that is gone refuses no connection: somebody else may lead while it is waited for. */
    private static final long CONNECT_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Replica replica;
    private final KvStateMachine machine;
    private final Upstreams upstreams;
    private final GrowthGate gate;
    private final LevelGate levels;
    private final ScriptCalls scripts = new ScriptCalls();
    private final Trials trials;
    private final Couriers couriers;
    private final KeyWaiters waiters = new KeyWaiters();
    private volatile boolean usersAreConfirmed = true;

    /** Says how the last round of a batch ended. */
    enum LastRound {
        /** There was none, or it went well. */
        FINE,
        /** A new leader may be slow to answer. */
        REFUSED,
        /** An answer did not come, so the leader may be too slow for a receipt. */
        LOST
    }

    public Router(Replica replica, KvStateMachine machine, Upstreams upstreams) {
        this.replica = replica;
        this.machine = machine;
        this.upstreams = upstreams;
        this.gate = new GrowthGate(machine);
        this.levels = new LevelGate(replica, machine);
        this.trials = new Trials(machine, new LocalRoute(replica, machine, gate), gate, levels, scripts::execute,
            new TrialThread());
        this.couriers =
            new Couriers(deadlineNs -> remote(replica.leadership(), null, LastRound.FINE, true, deadlineNs));
        machine.listen(waiters);
    }

    public LevelGate levels() {
        return levels;
    }

    /** Sets who answers a script's INFO and PUBSUB. */
    public void answerScriptsBy(Function<NodeRequest, KvReply> answers) {
        scripts.askNodeBy(answers);
    }

    public Couriers couriers() {
        return couriers;
    }

    public KeyWaiters waiters() {
        return waiters;
    }

    /** Which writes there is memory for, on this node and those it leads. */
    public GrowthGate gate() {
        return gate;
    }

    /** Tells whether this node has learnt the users since its start, from its directory or from a leader. */
    public boolean usersAreConfirmed() {
        return usersAreConfirmed;
    }

    public void usersAreConfirmed(boolean are) {
        usersAreConfirmed = are;
    }

    /** The replica in this process, whether it leads or not. */
    Route local(ConnectionReads reads) {
        return local(reads, null);
    }

    /** Likewise, for a thread that must not wait. */
    Route local(ConnectionReads reads, SharedReads shared) {
        return new TrialRoute(new LocalRoute(replica, machine, gate, shared, reads, this::usersAreConfirmed), trials);
    }

    /** Tells whether entries bound their own memory. Until they do, a write on large values is tried before the log. */
    boolean countsWork() {
        return replica.leadership().level() >= Levels.COUNTED_WORK;
    }

    /**
     * Takes the memory for what the log of this node will answer to some slots, and tells whether it is there.
     *
     * @param mayTakeTime whether this thread may try a command out
     */
    boolean expect(List<Slot> slots, int first, ReplyRoom room, boolean mayTakeTime) {
        long bytes = 0;
        Function<LongPredicate, KvReply> trial = null;
        for (int i = first; i < slots.size(); i++) {
            final Slot slot = slots.get(i);
            if (slot.reply == null && slot.call instanceof Call.Update(Command command)) {
                bytes += slot.expectedBytes;
                if (Footprint.mayAnswerMuch(machine.view(), command)) { // it ends its batch
                    trial = memory -> Footprint.tryOut(machine.view(), command, gate.allowance(), memory);
                }
                if (!mayTakeTime && (trial != null
                    || (!countsWork() && Footprint.mayExceed(machine.view(), command, gate.allowance())))) {
                    return false;
                }
            }
        }
        return room.expect(bytes, trial);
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
     * Returns the way to the node that serves a batch: this one, or the leader if it is known.
     *
     * @param local this connection's way to the replica beside it
     */
    Optional<Route> route(Route local, ConnectionReads reads, LastRound last, long deadlineNs) {
        final Leadership known = replica.leadership();
        // A node that stopped by itself says so, rather than be passed by: its operator must notice.
        if (serves(known, reads.needed()) || replica.hasFailed()) {
            return Optional.of(local);
        }
        return remote(known, reads.room(), last, false, deadlineNs);
    }

    /** Returns the way by which a batch goes to the leader with those of others, or null. Does not wait. */
    Route shared(List<Slot> slots, Caller caller, long deadlineNs) {
        final Leadership known = replica.leadership();
        if (known.level() < Levels.SHARED_FORWARDING || !known.hasLeader()
            || !SharedRoute.takes(slots, machine.view())) {
            return null;
        }
        final Route way = new SharedRoute(couriers, upstreams.replies(), deadlineNs);
        way.actFor(caller);
        return way;
    }

    private Optional<Route> remote(Leadership known, ReplyRoom room, LastRound last, boolean isShared,
                                   long deadlineNs) {
        final Optional<HostPort> address = clientAddress(known);
        if (address.isEmpty()) {
            return Optional.empty();
        }
        final int leader = known.leaderId();
        final BooleanSupplier stillLeads = () -> replica.leadership().leaderId() == leader;
        try {
            final long answerByNs = Math.min(deadlineNs, System.nanoTime() + CONNECT_NS);
            final boolean anew = last != LastRound.FINE;
            final Upstream upstream = anew
                ? upstreams.borrowPatiently(leader, address.get(), stillLeads, last != LastRound.LOST, deadlineNs)
                : upstreams.borrow(leader, address.get(), answerByNs, deadlineNs);
            final RemoteRoute remote = new RemoteRoute(upstreams, upstream, leader, address.get(), room, stillLeads);
            if (anew) {
                remote.expectDelay();
            }
            if (isShared) {
                remote.share();
            }
            return Optional.of(remote);
        } catch (IOException e) {
            return Optional.of(new ClosedRoute("the leader " + e.getMessage()));
        }
    }

    /** Returns the refusal that tells a client where the leader is, as far as this node knows. */
    public KvReply.Failure notLeader() {
        return new KvReply.Failure(KvReply.Code.NOTLEADER,
            clientAddress(replica.leadership()).map(HostPort::toString).orElse("?"));
    }

    /** Returns where clients reach the leader, if that is another node. */
    public static Optional<HostPort> clientAddress(Leadership known) {
        return known.leads() || known.address().isEmpty() ? Optional.empty()
            : Optional.of(HostPort.parse(known.address()));
    }
}
