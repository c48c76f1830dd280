package io.balsa.kv.server.forward;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.balsa.kv.resp.CallClock;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.resp.ReadBudget;
import io.balsa.kv.server.Replica;
import io.balsa.kv.server.route.ReplyRoom;
import io.balsa.kv.server.route.Route;
import io.balsa.kv.server.route.Slot;
import io.balsa.kv.store.Caller;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.raft.Leadership;

/** Opens routes to a leader in another process, for one connection or shared by many. For any thread. */
public final class Forwarder {
    /** The connect timeout is short, since a dead host never answers, and another member may lead by then. */
    private static final long CONNECT_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /**
     * Says how the last {@linkplain io.balsa.kv.server.route round} of a batch ended. {@code RemoteRoute} explains
     * receipts.
     */
    public enum LastRound {
        /** This is the first round, or the last one succeeded. */
        FINE,
        /** The last round was refused, so there may be a new leader that is slow to answer. */
        REFUSED,
        /** An answer was lost, so the leader may be too slow even for the receipt that {@link Upstream} asks for. */
        LOST
    }

    private final Replica replica;
    private final KvStateMachine machine;
    private final Upstreams upstreams;
    private final Successors successors;
    private final ReadBudget replies;
    private final ForwardBatcher batcher;

    /** Creates a forwarder with a budget of {@code replyBytes} for unexpectedly long replies on shared routes. */
    public Forwarder(Replica replica, KvStateMachine machine, Upstreams upstreams, long replyBytes) {
        this.replica = replica;
        this.machine = machine;
        this.upstreams = upstreams;
        this.successors =
            new Successors(replica, upstreams, task -> Thread.ofVirtual().name("resp-successor").start(task));
        this.replies = new ReadBudget(replyBytes);
        this.batcher =
            new ForwardBatcher(deadlineNs -> remote(replica.leadership(), null, LastRound.FINE, true, deadlineNs));
    }

    /**
     * Returns where clients reach the leader, if that is another member. It is also empty while the address is unknown.
     */
    public static Optional<HostPort> leaderAddress(Leadership known) {
        return known.leads() || known.address().isEmpty() ? Optional.empty()
            : Optional.of(HostPort.parse(known.address()));
    }

    /**
     * Returns a route to the leader over a connection that it uses alone, or empty if no other member is known to lead.
     * It is also empty while the leader's address is unknown. It may block to connect. {@code room} reserves memory for
     * the replies, and may be null. If connecting fails, the route refuses every call.
     */
    public Optional<Route> route(Leadership known, ReplyRoom room, LastRound last, long deadlineNs) {
        return remote(known, room, last, false, deadlineNs);
    }

    /**
     * Returns a route that forwards {@code slots} together with other clients' calls. Returns null if no leader is
     * known, or unless {@link SharedRoute#takes} holds. Does not block. The caller still has to submit the calls and
     * flush: {@code slots} are only inspected here.
     */
    public Route shared(List<Slot> slots, Caller caller, long deadlineNs) {
        if (!replica.leadership().hasLeader() || !SharedRoute.takes(slots, machine.view())) {
            return null;
        }
        final Route route = new SharedRoute(batcher, replies, deadlineNs);
        route.actFor(caller);
        return route;
    }

    /** Returns the term of the leader, or 0 unless that is another member whose address is known. */
    public long leaderTerm() {
        final Leadership known = replica.leadership();
        return known.leads() || known.address().isEmpty() ? 0 : known.term();
    }

    /** Sends what waits on shared routes. Socket loops and retrying pipelines call this. Does not wait. */
    public void dispatch() {
        batcher.dispatch();
    }

    /** Ends the threads of the shared routes once they are idle. Does not wait. */
    public void close() {
        batcher.close();
    }

    /**
     * Returns a route over a connection borrowed from {@code upstreams}. If connecting fails, the route refuses every
     * call. It returns empty if this node leads or the leader's address is unknown. After a FINE round the leader has
     * {@code CONNECT_NS} to answer a new connection; after any other it has until the deadline, while it leads, and the
     * round needs a receipt. After a LOST round the connection is always new. {@code isShared} tells the leader that it
     * carries several clients' calls.
     */
    private Optional<Route> remote(Leadership known, ReplyRoom room, LastRound last, boolean isShared,
                                   long deadlineNs) {
        final Optional<HostPort> address = leaderAddress(known);
        if (address.isEmpty()) {
            return Optional.empty();
        }
        final int leader = known.leaderId();
        final BooleanSupplier stillLeads = () -> replica.leadership().leaderId() == leader;
        try {
            final CallClock clock = upstreams.clock;
            final long answerByNs = Math.min(deadlineNs, clock.toSystemNs(clock.nowNs() + CONNECT_NS));
            final boolean anew = last != LastRound.FINE;
            final Upstream upstream = anew
                ? upstreams.borrowWhileLeading(leader, address.get(), stillLeads, last != LastRound.LOST, deadlineNs)
                : upstreams.borrow(leader, address.get(), stillLeads, answerByNs, deadlineNs);
            final RemoteRoute remote = new RemoteRoute(upstreams, upstream, leader, address.get(), room, stillLeads);
            if (anew) {
                remote.expectDelay();
            }
            if (isShared) {
                remote.share();
            }
            return Optional.of(remote);
        } catch (IOException e) {
            if (upstreams.seemsCrashed(address.get())) {
                successors.connect(known);
            }
            return Optional.of(new ClosedRoute("the leader " + e.getMessage()));
        }
    }
}
