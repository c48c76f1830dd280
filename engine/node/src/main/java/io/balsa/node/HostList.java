package io.balsa.node;

import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

import io.balsa.aeron.Endpoint;
import io.balsa.raft.shared.member.RaftHost;

/**
 * Adds this host to the lists of a {@link RaftHost}, which hold only the other hosts, and validates a program's changes
 * to those lists. Any thread may call it.
 */
final class HostList {
    private final int selfId;
    private final Endpoint self;
    private final RaftHost engine;

    HostList(int selfId, Endpoint self, RaftHost engine) {
        this.selfId = selfId;
        this.self = self;
        this.engine = engine;
    }

    /** Returns the addresses of this host and of the hosts that the program has registered, by id, in a new map. */
    SortedMap<Integer, String> named() {
        return withSelf(engine.namedHosts());
    }

    /**
     * Returns the addresses of {@link #named} and of the hosts that groups have introduced, in a new map. Retired hosts
     * are left out.
     */
    SortedMap<Integer, String> known() {
        return withSelf(engine.knownHosts());
    }

    private SortedMap<Integer, String> withSelf(SortedMap<Integer, String> others) {
        others.put(selfId, self.toString());
        return others;
    }

    /** Returns the ids of this host and of the registered hosts from which messages currently arrive. */
    SortedSet<Integer> heard() {
        final SortedSet<Integer> heard = new TreeSet<>(engine.heardHosts());
        heard.add(selfId);
        return heard;
    }

    synchronized void add(int host, String address) {
        checkIdAndAddress("addHost", host, address);
        if (host != selfId) {
            engine.addHost(host, address);
        }
    }

    synchronized void move(int host, String address) {
        checkIdAndAddress("moveHost", host, address);
        if (host != selfId) {
            engine.moveHost(host, address);
        }
    }

    void retire(int host) {
        if (host == selfId) {
            throw new IllegalArgumentException("retireHost: host " + host + " is this one; remove its members from"
                + " their groups, close it, and retire it on the others");
        }
        engine.retireHost(host);
    }

    /**
     * Accepts this host too, though only with its present address, so that a program can make the same call on all
     * hosts.
     *
     * @param call the name of the public method, which begins the message
     */
    private void checkIdAndAddress(String call, int host, String address) {
        final String subject = call + ": host " + host;
        if (host < 0 || host > Character.MAX_VALUE) {
            throw new IllegalArgumentException(subject + " is out of range; give an id from 0 to 65535");
        }
        final Endpoint place;
        try {
            place = Endpoint.parse(Objects.requireNonNull(address, "address"));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(subject + ": " + e.getMessage(), e);
        }
        if (host == selfId && !place.equals(self)) {
            throw new IllegalArgumentException(subject + " is this one, at " + self + "; to move it, close it and open"
                + " it at " + place);
        }
        named().forEach((other, taken) -> {
            if (other != host && NamedMembers.shareAPort(place, Endpoint.parse(taken))) {
                throw new IllegalArgumentException(subject + " at " + place + " would share a port with host " + other
                    + " at " + taken + ", since each takes two; give another address, or retire that host first");
            }
        });
    }

    /** Returns a check of {@code members} that throws later. The sets are compared now, not when the check runs. */
    Runnable checkOf(String group, Set<Integer> members, Set<Integer> known) {
        if (members.contains(selfId) && known.containsAll(members)) {
            return () -> {};
        }
        final String refusal = "group " + group + ": the members are " + new TreeSet<>(members) + "; name this host, "
            + selfId + ", and otherwise only hosts among " + known + ", or call addHost first";
        return () -> {
            throw new IllegalArgumentException(refusal);
        };
    }
}
