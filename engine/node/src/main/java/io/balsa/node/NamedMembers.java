package io.balsa.node;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

import io.balsa.aeron.Endpoint;
import io.balsa.mmap.MmapStorage;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import io.balsa.raft.spi.StateMark;

/**
 * What a directory says of the group's members and of where they are.
 *
 * @param configurations the members' addresses by id, as the newest snapshot or mark and the log say them, oldest
 *                       first; in a directory that was emptied, as it said before. None where the group still goes by
 *                       the members it was founded with
 */
record NamedMembers(List<SortedMap<Integer, String>> configurations) {
    static NamedMembers in(MmapStorage storage, Optional<StateMark> mark) {
        final List<SortedMap<Integer, String>> configurations = new ArrayList<>();
        final long[] newest = {0};
        final Optional<Snapshot> snapshot = storage.snapshots().newest();
        final Optional<Membership.Entry> oldest =
            mark.filter(found -> found.index() >= snapshot.map(Snapshot::index).orElse(0L)).map(StateMark::members)
                .orElseGet(() -> snapshot.flatMap(storage.snapshots()::membersOf));
        oldest.ifPresent(entry -> {
            newest[0] = entry.index();
            configurations.add(addresses(entry.membership()));
        });
        storage.log().recoveredConfigurations((index, term, kind, buffer, offset, length) -> {
            if (index > newest[0]) {
                configurations.add(addresses(Membership.decode(buffer, offset, length)));
            }
            return true;
        });
        if (configurations.isEmpty() && !storage.formerAddresses().isEmpty()) {
            configurations.add(storage.formerAddresses());
        }
        return new NamedMembers(configurations);
    }

    private static SortedMap<Integer, String> addresses(Membership membership) {
        final SortedMap<Integer, String> addresses = new TreeMap<>();
        membership.members().forEach(member -> addresses.put(member.id(), member.address()));
        return addresses;
    }

    boolean isEmpty() {
        return configurations.isEmpty();
    }

    /**
     * Adds what is known here to the addresses that a start was given, which are looked at first.
     *
     * @param self  the member that starts; its own address may be that of a configuration before the newest, if it was
     *              removed since
     * @param given is left as it is
     * @return without {@code self} where nothing says its address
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

    /** Each member takes its port and the next one. */
    static boolean shareAPort(Endpoint one, Endpoint other) {
        return one.host().equals(other.host()) && Math.abs(one.port() - other.port()) <= 1;
    }
}
