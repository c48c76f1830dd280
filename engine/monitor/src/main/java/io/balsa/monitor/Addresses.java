package io.balsa.monitor;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.balsa.raft.spi.Membership;

/**
 * Knows where the members serve HTTP, and by that which {@code Host} and {@code Origin} a request may name.
 *
 * @param port       the one that is bound
 * @param onLoopback whether only this host reaches it
 */
record Addresses(HttpSettings settings, String scheme, int port, boolean onLoopback) {
    /** Returns the URL of a member's page, if that is known. */
    Optional<String> pageOf(Membership.Member member) {
        return httpOf(member).map(address -> scheme + "://" + address + "/");
    }

    /** As above, before a configuration names the member. */
    Optional<String> pageOf(int nodeId, String raftAddress) {
        return pageOf(new Membership.Member(nodeId, true, false, false, Membership.ANY_STORE, raftAddress, 0));
    }

    private Optional<Authority> httpOf(Membership.Member member) {
        final String told = settings.peers().get(member.id());
        if (told != null) {
            return Authority.parse(told, port);
        }
        return onLoopback ? Optional.empty() : raftOf(member).map(raft -> new Authority(raft.host(), port));
    }

    private static Optional<Authority> raftOf(Membership.Member member) {
        return Authority.parse(member.address(), 0);
    }

    /** Refuses unknown names: a web site can point its own name at this port (DNS rebinding), but not an address. */
    boolean acceptsHost(String header, List<Membership.Member> members) {
        return Authority.parse(header, port).filter(asked -> asked.isNumeric() || asked.isLocalhost()
            || asked.host().equalsIgnoreCase(settings.bind()) || settings.hosts().contains(asked.host())
            || members.stream().flatMap(member -> Stream.concat(raftOf(member).stream(), httpOf(member).stream()))
                .anyMatch(known -> known.host().equals(asked.host())))
            .isPresent();
    }

    /** Tells whether a script of this origin may read answers: only the members' own pages may. */
    boolean acceptsOrigin(String header, List<Membership.Member> members) {
        final String prefix = scheme + "://";
        return header.startsWith(prefix)
            && Authority.parse(header.substring(prefix.length()), scheme.equals("https") ? 443 : 80)
                .filter(origin -> members.stream().flatMap(member -> httpOf(member).stream())
                    .anyMatch(page -> isSame(origin, page)))
                .isPresent();
    }

    private boolean isSame(Authority origin, Authority page) {
        return origin.port() == page.port() && (origin.host().equals(page.host())
            || (origin.isLocalhost() && page.isLocalhost()) || settings.hosts().contains(origin.host()));
    }
}
