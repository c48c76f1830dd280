package io.balsa.client.internal.caller;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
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
    /** Each port with the cluster id of the member that named it. The port that was named last comes last. */
    private final SequencedMap<Endpoint, Long> learned = new LinkedHashMap<>();
    /** The candidates that have answered for the group since its leader last listed the ports. */
    private final SequencedSet<Endpoint> found = new LinkedHashSet<>();
    private final Map<Endpoint, List<Endpoint>> askedAs = new HashMap<>();
    private PortList lastList = PortList.UNKNOWN;
    private boolean wasSearchedFor;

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
    void learn(PortList list, long clusterId, boolean isOfLeader) {
        if (isOfLeader && !list.ports().isEmpty()) {
            learned.clear();
            found.clear();
        }
        list.ports().forEach(port -> add(port, clusterId));
        lastList = new PortList(list.digest(), List.of());
    }

    /** Takes the port of a leader, and returns whether it is new. */
    boolean learn(Endpoint leader, long clusterId) {
        if (given.contains(leader) || learned.containsKey(leader)) {
            return false;
        }
        add(leader, clusterId);
        lastList = PortList.UNKNOWN;
        return true;
    }

    /** Takes a candidate that has answered for the group. */
    void onFound(Endpoint port) {
        wasSearchedFor = true;
        lastList = PortList.UNKNOWN;
        found.addLast(port);
        if (found.size() > MAX_LEARNED) {
            found.removeFirst();
        }
    }

    /**
     * Returns whether this port ought to have the group, so that its refusal suggests that the group is gone. Once the
     * group was found beyond the given ports, that holds only for those that its members have named.
     */
    boolean shouldServe(Endpoint port) {
        return !wasSearchedFor || isAdvertised(port);
    }

    /** Returns whether a member of the group has named this port. */
    boolean isAdvertised(Endpoint port) {
        return learned.keySet().stream().anyMatch(named -> askedAs(named).contains(port));
    }

    /** Returns the cluster id of the member that has named this port. It is empty for a given port. */
    OptionalLong clusterOf(Endpoint port) {
        return given.stream().anyMatch(own -> askedAs(own).contains(port)) ? OptionalLong.empty()
            : learned.entrySet().stream().filter(named -> askedAs(named.getKey()).contains(port))
                .mapToLong(Map.Entry::getValue).findFirst();
    }

    /** Returns a port for each address of {@code others} that is no address of the group's own ports. */
    List<Endpoint> unknownAmong(List<Endpoint> others) {
        final Set<Endpoint> seen = new HashSet<>();
        own().forEach(port -> seen.addAll(names.apply(port)));
        final List<Endpoint> unknown = new ArrayList<>();
        for (final Endpoint port : others) {
            final List<Endpoint> all = names.apply(port);
            for (final Endpoint address : all) {
                if (seen.add(address)) {
                    unknown.add(all.size() == 1 ? port : address);
                }
            }
        }
        return unknown;
    }

    private List<Endpoint> own() {
        return Stream.of(given, learned.keySet(), found).flatMap(Collection::stream).distinct().toList();
    }

    private void add(Endpoint port, long clusterId) {
        learned.putLast(port, clusterId);
        if (learned.size() > MAX_LEARNED) {
            learned.pollFirstEntry();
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
        for (final Endpoint port : own()) {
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
