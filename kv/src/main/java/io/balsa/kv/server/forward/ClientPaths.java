package io.balsa.kv.server.forward;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.balsa.admin.Hindrance;
import io.balsa.kv.resp.TlsContext;

/** Reports what keeps clients from this member, from its leader, or from its followers. */
public record ClientPaths(Optional<TlsContext> tls, LeaderPath leader, FollowerHeaps followers) {
    /** Says why this member should be sent no clients. Anybody may read it, so it names no address and no file. */
    public Optional<String> unreadiness(Instant now) {
        return certificateFault(now).map(fault -> "the certificate has expired or is not valid yet")
            .or(() -> leader.fault().filter(LeaderPath.Fault::lasts)
                .map(fault -> "cannot reach the leader's port for clients"))
            .or(this::untriedPath);
    }

    /** Returns all that is known, for the status of member {@code self}. */
    public List<Hindrance> hindrances(int self, Instant now) {
        final List<Hindrance> all = new ArrayList<>();
        certificateFault(now).ifPresent(fault -> all.add(new Hindrance(self, "has no valid certificate: " + fault)));
        leader.fault().map(fault -> "cannot pass requests on: " + fault.why()).or(this::untriedPath)
            .ifPresent(why -> all.add(new Hindrance(self, why)));
        followers.outOfReach().forEach((id, why) -> all.add(new Hindrance(id, "takes no clients: " + why)));
        return all;
    }

    private Optional<String> untriedPath() {
        return leader.isUnproven() ? Optional.of("has not reached the leader's port for clients yet")
            : Optional.empty();
    }

    private Optional<String> certificateFault(Instant now) {
        return tls.flatMap(TlsContext::dates).flatMap(dates -> dates.fault(now));
    }
}
