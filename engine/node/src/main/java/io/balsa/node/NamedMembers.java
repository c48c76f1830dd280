package io.balsa.node;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

import io.balsa.aeron.Endpoint;
import io.balsa.mmap.MmapStorage;
import io.balsa.raft.shared.JointMove;
import io.balsa.raft.shared.StateMark;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.SnapshotStore.Snapshot;

/**
 * Holds the members and their addresses as a directory stores them.
 *
 * @param configurations the addresses by member id for each stored membership, oldest first. An unknown address is an
 *     empty string. The list is empty if the directory stores no membership, so that the group still consists of its
 *     founders
 */
record NamedMembers(List<SortedMap<Integer, String>> configurations) {
    /**
     * Reads the membership of the newest snapshot, or of {@code mark} if that is at least as new, and then the later
     * memberships in the log. If there are none, it takes the addresses that the directory kept when a rebuild emptied
     * it.
     */
    static NamedMembers in(MmapStorage storage, Optional<StateMark> mark) {
        final List<SortedMap<Integer, String>> configurations = new ArrayList<>();
        final long[] newest = {0};
        final Optional<Snapshot> snapshot = storage.snapshots().newest();
        final Optional<Membership.Entry> oldest =
            mark.filter(found -> found.index() >= snapshot.map(Snapshot::index).orElse(0L)).map(StateMark::members)
                .orElseGet(() -> snapshot.flatMap(storage.snapshots()::membersOf));
        oldest.ifPresent(entry -> {
            newest[0] = entry.index();
            configurations.add(JointMove.addressesIn(entry.membership()));
        });
        storage.log().recoveredConfigurations((index, term, kind, buffer, offset, length) -> {
            if (index > newest[0]) {
                configurations.add(JointMove.addressesIn(Membership.decode(buffer, offset, length)));
            }
            return true;
        });
        if (configurations.isEmpty() && !storage.formerAddresses().isEmpty()) {
            configurations.add(storage.formerAddresses());
        }
        return new NamedMembers(configurations);
    }

    boolean isEmpty() {
        return configurations.isEmpty();
    }

    /** Returns the addresses of the newest membership; none if the directory stores no membership. */
    Map<Integer, String> newest() {
        return isEmpty() ? Map.of() : configurations.getLast();
    }

    /**
     * Returns a copy of {@code given}, completed with the addresses of the newest membership. A stored address is left
     * out if its member is in the result already, or it shares a port with an address that is.
     *
     * <p>If {@code given} lacks {@code self}, the last stored address of {@code self} is added first, even from an
     * older membership, since that member may have been removed. It displaces each given address with which it shares a
     * port. The result lacks {@code self} if its address is neither given nor stored.
     *
     * @param given the addresses by member id that the start was configured with
     * @param self the id of the member that starts
     */
    SortedMap<Integer, Endpoint> addTo(SortedMap<Integer, Endpoint> given, int self) {
        final SortedMap<Integer, Endpoint> places = new TreeMap<>(given);
        if (!given.containsKey(self)) {
            lastAddressOf(self).ifPresent(own -> {
                places.values().removeIf(other -> shareAPort(own, other)); // somebody was there before
                places.put(self, own);
            });
        }
        if (!isEmpty()) {
            for (final Map.Entry<Integer, String> member : configurations.getLast().entrySet()) {
                endpoint(member.getValue()).filter(place -> !places.containsKey(member.getKey())
                    && places.values().stream().noneMatch(other -> shareAPort(place, other)))
                    .ifPresent(place -> places.put(member.getKey(), place));
            }
        }
        return places;
    }

    private Optional<Endpoint> lastAddressOf(int id) {
        return configurations.reversed().stream().flatMap(one -> endpoint(one.getOrDefault(id, "")).stream())
            .findFirst();
    }

    private static Optional<Endpoint> endpoint(String address) {
        return Optional.of(address).filter(known -> !known.isEmpty()).map(Endpoint::parse);
    }

    /**
     * Returns whether two members at these addresses would bind the same port; each binds its port and the next one.
     * Hosts are compared as text, without resolving them.
     */
    static boolean shareAPort(Endpoint one, Endpoint other) {
        return one.host().equals(other.host()) && Math.abs(one.port() - other.port()) <= 1;
    }
}
