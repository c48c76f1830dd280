package io.balsa.client.internal.caller;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.Function;
import java.util.stream.Stream;

import io.balsa.aeron.Endpoint;
import io.balsa.client.internal.message.PortList;
import io.balsa.raft.spi.Membership;

/** Turns the ports that a client was given or has learned into those that it asks: one for each address. */
final class PortAddresses {
    /** So many ports are learned from answers, beside those that the client was given. */
    static final int MAX_LEARNED = Membership.MOST_MEMBERS;

    private final List<Endpoint> given;
    private final Function<Endpoint, List<Endpoint>> names;
    /** The port that was named last comes last. */
    private final SequencedSet<Endpoint> learned = new LinkedHashSet<>();
    private final Map<Endpoint, List<Endpoint>> askedAs = new HashMap<>();
    private PortList lastList = PortList.UNKNOWN;

    /** Takes {@link Wire#addressesOf}. */
    PortAddresses(List<Endpoint> given, Function<Endpoint, List<Endpoint>> names) {
        this.given = List.copyOf(given);
        this.names = names;
    }

    /** Returns the digest of the last list, for a request. */
    PortList lastList() {
        return lastList;
    }

    /** Takes a member's list. Any member but the leader may be far behind, so its list only adds. */
    void learn(PortList list, boolean isOfLeader) {
        if (isOfLeader && !list.ports().isEmpty()) {
            learned.clear();
        }
        list.ports().forEach(this::add);
        lastList = new PortList(list.digest(), List.of());
    }

    /** Takes the port of a leader, and returns whether it is new. */
    boolean learn(Endpoint leader) {
        if (given.contains(leader) || learned.contains(leader)) {
            return false;
        }
        add(leader);
        lastList = PortList.UNKNOWN;
        return true;
    }

    private void add(Endpoint port) {
        learned.addLast(port);
        if (learned.size() > MAX_LEARNED) {
            learned.removeFirst();
        }
    }

    /**
     * Returns the ports to ask, the given ones first.
     *
     * @param proven a port that answers. Of a name with IPv4 and IPv6 addresses, only those of its family count: the
     *               others lead to the same members or to none, and would slow each failover down
     */
    List<Endpoint> resolve(Optional<Endpoint> proven) {
        final Optional<Endpoint> model = proven.map(port -> names.apply(port).getFirst());
        final Map<Endpoint, Endpoint> byAddress = new LinkedHashMap<>();
        askedAs.clear();
        for (final Endpoint port : Stream.concat(given.stream(), learned.stream()).distinct().toList()) {
            final List<Endpoint> all = names.apply(port);
            // The link finds the first address by the name, so the port keeps its connection and its name in messages.
            final boolean keepsName = ofFamily(all, all.getFirst()).size() == 1;
            final List<Endpoint> usable =
                model.map(address -> ofFamily(all, address)).filter(some -> !some.isEmpty()).orElse(all);
            usable.forEach(each -> byAddress.putIfAbsent(each, keepsName && each.equals(all.getFirst()) ? port : each));
            askedAs.put(port, usable.stream().map(byAddress::get).toList());
        }
        return List.copyOf(byAddress.values());
    }

    /** Returns what stands for a port in the last result of {@link #resolve}, or else the port itself. */
    List<Endpoint> askedAs(Endpoint port) {
        final List<Endpoint> ports = askedAs.get(port);
        return ports == null ? List.of(port) : ports;
    }

    private static List<Endpoint> ofFamily(List<Endpoint> addresses, Endpoint model) {
        return addresses.stream().filter(each -> each.host().contains(":") == model.host().contains(":")).toList();
    }
}
