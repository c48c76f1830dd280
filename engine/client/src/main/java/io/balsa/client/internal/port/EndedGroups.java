package io.balsa.client.internal.port;

import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

import io.balsa.raft.shared.GroupFate;

/** Remembers the members that a port has served before, so that their clients learn of a deletion. Any thread. */
final class EndedGroups {
    private static final int MAX_ENDED = 4096;

    private final SequencedMap<String, GroupFate> byName = new LinkedHashMap<>();
    private final SequencedMap<Generation, GroupFate> byGeneration = new LinkedHashMap<>();
    /** The fate of any hosted member leads to the tombstones from before the port's start. */
    private GroupFate ofHost = GroupFate.UNKNOWN;

    private record Generation(String name, long clusterId) {
    }

    synchronized void learnHostOf(ServedGroup group) {
        if (!group.fate().equals(GroupFate.UNKNOWN)) {
            ofHost = group.fate();
        }
    }

    synchronized void add(ServedGroup group) {
        put(byName, group.name(), group.fate());
        put(byGeneration, new Generation(group.name(), group.clusterId()), group.fate());
    }

    /** Returns the fate of the last member with this name. */
    synchronized Optional<GroupFate> fateOf(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    synchronized boolean isDeleted(String name, long clusterId) {
        final GroupFate served = byGeneration.get(new Generation(name, clusterId));
        return served == null ? ofHost.hasTombstone(name, clusterId) : served.isDeleted();
    }

    private static <K> void put(SequencedMap<K, GroupFate> fates, K key, GroupFate fate) {
        fates.putLast(key, fate);
        if (fates.size() > MAX_ENDED) {
            fates.pollFirstEntry();
        }
    }
}
