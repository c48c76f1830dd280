package io.balsa.kv.server.forward;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

import io.balsa.kv.data.ErrorWords;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.server.Replica;
import io.balsa.raft.Leadership;

/** Probes the leader's client port from a follower, so that a fault shows before a client meets it. */
public final class LeaderPath {
    private static final long PROBE_INTERVAL_NS = Duration.ofSeconds(5).toNanos();
    private static final long TIMEOUT_NS = Duration.ofSeconds(2).toNanos();
    private static final Duration MIN_GRACE = Duration.ofSeconds(5);

    /**
     * Says why the leader is out of reach.
     *
     * @param lasts whether the fault has lasted longer than an election takes to replace a stopped leader. It is true
     *              at once if the two nodes do not accept each other
     */
    public record Fault(String why, boolean lasts) {
    }

    private record Probe(HostPort address, long atNs, Optional<Fault> fault) {
    }

    private final Replica replica;
    private final PeerPorts ports;
    private volatile UnreachablePeers unreachable = outagesAfter(MIN_GRACE);
    /** Whether this member has neither reached a leader nor led since {@link #begin}. */
    private volatile boolean isUnproven;
    private volatile Optional<Probe> last = Optional.empty();

    public LeaderPath(Replica replica, PeerPorts ports) {
        this.replica = replica;
        this.ports = ports;
    }

    /**
     * Counts the leader as unreached until a probe succeeds or this member leads. From now on a fault counts as lasting
     * after two election timeouts, or {@code MIN_GRACE} if that is longer.
     */
    public void begin(Duration electionTimeout) {
        // Duration.multipliedBy initialises BigDecimal, for which JDK 25 squares large numbers: a member starts later.
        unreachable = outagesAfter(Collections.max(List.of(MIN_GRACE, electionTimeout.plus(electionTimeout))));
        isUnproven = true;
    }

    /** Returns a new record of outages, in which a fault counts as lasting after {@code grace}. */
    private static UnreachablePeers outagesAfter(Duration grace) {
        return new UnreachablePeers("this node is not ready, since that is its leader", grace);
    }

    /**
     * Tells whether this member follows a leader, and has neither reached one nor led since {@code begin}. It is false
     * before {@code begin}. For any thread.
     */
    public boolean isUnproven() {
        final Leadership known = replica.leadership();
        return isUnproven && known.hasLeader() && !known.leads();
    }

    /**
     * Tells whether the first probe is still to come, which readiness waits for. It is false before {@code begin},
     * after a failed probe too, and once {@code poll} has seen this member lead.
     */
    public boolean awaitsFirstProbe() {
        return isUnproven && last.isEmpty();
    }

    /**
     * Probes the leader, unless a recent probe has succeeded. It blocks, and only one thread may call it. A new leader
     * is probed at once. There is no probe while the leader's address is unknown or this member leads; leading clears
     * {@code isUnproven}.
     */
    public void poll(long nowNs) {
        final Leadership known = replica.leadership();
        if (known.leads()) {
            isUnproven = false;
        }
        final Optional<HostPort> address = Forwarder.leaderAddress(known);
        if (address.isPresent() && last.filter(probe -> probe.address.equals(address.get()) && probe.fault.isEmpty()
            && nowNs - probe.atNs < PROBE_INTERVAL_NS).isEmpty()) {
            last = Optional.of(new Probe(address.get(), nowNs, runProbe(known.leaderId(), address.get(), nowNs)));
        }
    }

    /** Returns the fault that the last probe of the present leader found. For any thread; does not wait. */
    public Optional<Fault> fault() {
        final Optional<HostPort> address = Forwarder.leaderAddress(replica.leadership());
        return last.filter(probe -> address.equals(Optional.of(probe.address))).flatMap(Probe::fault);
    }

    /**
     * Connects to the leader and asks for its status. Returns the fault, or empty if the leader is reachable. A leader
     * that refuses for too many clients counts as reachable. The result is recorded in {@code unreachable}, and success
     * clears {@code isUnproven}.
     */
    private Optional<Fault> runProbe(int leader, HostPort address, long nowNs) {
        final long answerByNs = System.nanoTime() + TIMEOUT_NS;
        try {
            ports.statusOf(leader, address, answerByNs, answerByNs + 2 * TIMEOUT_NS);
        } catch (IOException e) {
            // Kept connections to a full leader still serve, and unready followers would send it yet more clients.
            if (!String.valueOf(e.getMessage()).contains(ErrorWords.MAX_CLIENTS)) {
                final String why = unreachable.failed(leader, address, e, false, nowNs);
                return Optional.of(new Fault(why, unreachable.lasts(address)));
            }
        }
        unreachable.reached(leader, address);
        isUnproven = false;
        return Optional.empty();
    }
}
