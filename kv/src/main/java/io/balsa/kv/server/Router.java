package io.balsa.kv.server;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import io.balsa.kv.resp.HostPort;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.Reading;

/** Finds who leads, and the way there. For any thread. */
final class Router {
    /** Asking for the status costs a turn of the loop; in between, a leader that is none any more says so. */
    private static final long STATUS_AGE_NS = TimeUnit.MILLISECONDS.toNanos(20);
    /** Connections that try again share a status: the loop has an election to hold. Shorter than their pause. */
    private static final long RETRY_AGE_NS = TimeUnit.MICROSECONDS.toNanos(900);
    /** A machine that is gone refuses no connection: somebody else may lead while it is waited for. */
    private static final long CONNECT_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private record Seen(RaftStatus status, long atNs) {
    }

    private final Replica replica;
    private final KvStateMachine machine;
    private final Upstreams upstreams;
    private final GrowthGate gate;
    private final LevelGate levels;
    private final Trials trials;
    private final KeyWaiters waiters = new KeyWaiters();
    private volatile Seen seen;
    private volatile boolean usersAreConfirmed = true;

    Router(Replica replica, KvStateMachine machine, Upstreams upstreams) {
        this.replica = replica;
        this.machine = machine;
        this.upstreams = upstreams;
        this.gate = new GrowthGate(machine);
        this.levels = new LevelGate(machine, this::recentStatus);
        this.trials = new Trials(machine, gate);
        machine.listen(waiters);
    }

    LevelGate levels() {
        return levels;
    }

    KeyWaiters waiters() {
        return waiters;
    }

    /** Which writes there is memory for, on this node and those it leads. */
    GrowthGate gate() {
        return gate;
    }

    /** Tells whether this node has learnt the users since its start, from its directory or from a leader. */
    boolean usersAreConfirmed() {
        return usersAreConfirmed;
    }

    void usersAreConfirmed(boolean are) {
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

    /** Whether the replica in this process serves such a batch, as far as this is known without asking it. */
    boolean servesHere(Reading reading) {
        final Seen last = seen;
        return last != null && serves(last.status, reading);
    }

    /** At level 1 the leader may be an older program, which tells its followers no read index. */
    private static boolean serves(RaftStatus status, Reading reading) {
        return status.leaderId() == status.nodeId() || reading.equals(Reading.STALE)
            || (!reading.equals(Reading.LEADER) && status.members().membership().level() > 1);
    }

    /** Returns a status of the replica that is a few milliseconds old at most. May wait. */
    RaftStatus recentStatus() {
        return status(STATUS_AGE_NS);
    }

    /**
     * Returns the way to the node that serves a batch: this one, or the leader if it is known.
     *
     * @param local this connection's way to the replica beside it
     * @param anew  the last way led nowhere: look again
     */
    Optional<Route> route(Route local, Reading reading, boolean anew, long deadlineNs) {
        final RaftStatus status = anew ? status(RETRY_AGE_NS) : believed();
        // A node that stopped by itself says so, rather than be passed by: its operator must notice.
        if (serves(status, reading) || status.failure().isPresent()) {
            return Optional.of(local);
        }
        final Optional<HostPort> address = clientAddress(status);
        if (address.isEmpty()) {
            return Optional.empty();
        }
        final int leader = status.leaderId();
        try {
            final RemoteRoute remote = new RemoteRoute(upstreams, leader, address.get(), machine,
                () -> status(STATUS_AGE_NS).leaderId() == leader,
                Math.min(deadlineNs, System.nanoTime() + CONNECT_NS), deadlineNs);
            if (anew) {
                remote.expectDelay();
            }
            return Optional.of(remote);
        } catch (IOException e) {
            return Optional.of(new ClosedRoute("the leader " + e.getMessage()));
        }
    }

    /** Where clients reach the leader, as far as this node knows. */
    Optional<HostPort> leaderAddress() {
        return clientAddress(status(0));
    }

    /** While this node is believed to lead, without a look at it: it refuses at once, where others may be silent. */
    private RaftStatus believed() {
        final Seen last = seen;
        return last != null && last.status.leaderId() == last.status.nodeId() ? last.status : status(STATUS_AGE_NS);
    }

    private RaftStatus status(long maxAgeNs) {
        final long nowNs = System.nanoTime();
        final Seen last = seen;
        if (last != null && nowNs - last.atNs < maxAgeNs) {
            return last.status;
        }
        final RaftStatus status = replica.status();
        seen = new Seen(status, nowNs);
        return status;
    }

    /** Returns where clients reach the leader, if that is another node. */
    static Optional<HostPort> clientAddress(RaftStatus status) {
        if (status.leaderId() == Outcome.Rejected.NO_LEADER) {
            return Optional.empty();
        }
        return status.peers().stream()
            .filter(peer -> peer.nodeId() == status.leaderId() && !peer.advertised().isEmpty())
            .findFirst()
            .map(peer -> HostPort.parse(peer.advertised()));
    }
}
