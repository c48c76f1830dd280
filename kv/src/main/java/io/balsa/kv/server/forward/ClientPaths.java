package io.balsa.kv.server.forward;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.balsa.admin.Hindrance;
import io.balsa.kv.resp.TlsContext;

/**
 * Reports faults that keep clients from being served: an invalid certificate of this member, or an unreachable client
 * port of its leader or of a follower.
 *
 * @param tls the TLS context of this member's client port; empty without TLS
 */
public record ClientPaths(Optional<TlsContext> tls, LeaderPath leader, FollowerHeaps followers) {
    /**
     * Returns why this member should be sent no clients, or empty if it sees no reason. The reasons, in order, are an
     * invalid certificate, a lasting fault on the path to the leader, and a leader that it has not reached yet. Anybody
     * may read the text, so it names no address and no file.
     */
    public Optional<String> unreadiness(Instant now) {
        return certificateFault(now).map(fault -> "the certificate has expired or is not valid yet")
            .or(() -> leader.fault().filter(LeaderPath.Fault::lasts)
                .map(fault -> "cannot reach the leader's port for clients"))
            .or(this::untriedPath);
    }

    /**
     * Returns all known faults in detail, for the status of this member, whose id is {@code self}. Unlike
     * {@link #unreadiness}, it includes faults that have just begun, and unreachable followers under their own ids.
     */
    public List<Hindrance> hindrances(int self, Instant now) {
        final List<Hindrance> all = new ArrayList<>();
        certificateFault(now).ifPresent(fault -> all.add(new Hindrance(self, "has no valid certificate: " + fault)));
        leader.fault().map(fault -> "cannot pass requests on: " + fault.why()).or(this::untriedPath)
            .ifPresent(why -> all.add(new Hindrance(self, why)));
        followers.outOfReach().forEach((id, why) -> all.add(new Hindrance(id, "takes no clients: " + why)));
        return all;
    }

    /** Returns a message if this member follows a leader, and has neither reached one nor led yet; or else empty. */
    private Optional<String> untriedPath() {
        return leader.isUnproven() ? Optional.of("has not reached the leader's port for clients yet")
            : Optional.empty();
    }

    /** Returns why the certificate is not valid at {@code now}; empty if it is valid, or without TLS. */
    private Optional<String> certificateFault(Instant now) {
        return tls.flatMap(TlsContext::dates).flatMap(dates -> dates.fault(now));
    }
}
