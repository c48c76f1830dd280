package io.balsa.raft.internal.host;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.stream.LongStream;

import io.balsa.raft.shared.GroupFate;
import io.balsa.raft.shared.GroupId;
import org.jspecify.annotations.Nullable;

/**
 * Knows which {@linkplain GroupId generation} of each name runs on this host, and which were deleted here. Any thread
 * may call it.
 */
public final class GroupIds {
    /** The host tells others of so many deleted names, the latest ones. Its tombstones on disk have no such bound. */
    static final int MAX_DELETED = 16_384;
    /** A cluster id is a hash that hides its generation, so this many are tried from a tombstone downwards. */
    private static final int RECOGNIZED_GENERATIONS = 16;

    private final Map<Long, Running> byNameId = new HashMap<>();
    private final Map<Long, Running> byClusterId = new HashMap<>();
    /** Has the highest deleted generation for each name's id. */
    private final SequencedMap<Long, Long> deleted = new LinkedHashMap<>();

    record Running(GroupId id, long nameId, HostedMember member) {
    }

    GroupIds() {
    }

    /** Returns the id of a name, which is the cluster id of its generation 0. */
    private static long idOf(String name) {
        return GroupId.of(name, 0).clusterId();
    }

    /** Registers a member that starts, by name and by cluster id. It replaces an earlier member under either key. */
    public synchronized void add(GroupId id, HostedMember member) {
        final Running running = new Running(id, idOf(id.name()), member);
        byNameId.put(running.nameId, running);
        byClusterId.put(id.clusterId(), running);
    }

    /** Forgets {@code member}, unless another member has taken its name since. It records no deletion. */
    synchronized void remove(HostedMember member) {
        final Running running = byNameId.get(idOf(member.transport().group));
        if (running != null && running.member.equals(member)) {
            byNameId.remove(running.nameId);
            byClusterId.remove(running.id.clusterId());
        }
    }

    /** Notes that this generation and all earlier ones are deleted. */
    public synchronized void addDeleted(GroupId id) {
        final long nameId = idOf(id.name());
        deleted.putLast(nameId, Math.max(id.generation(), deletedUpTo(nameId)));
        if (deleted.size() > MAX_DELETED) {
            deleted.pollFirstEntry();
        }
    }

    /**
     * Returns a live view of whether this group is deleted, or has a leader under another cluster id elsewhere. A
     * deletion counts if it was made here, or if another host has lately reported it.
     */
    public GroupFate fateOf(GroupId id) {
        final long nameId = idOf(id.name());
        return new GroupFate() {
            @Override
            public boolean isDeleted() {
                return deletedUpTo(nameId) >= id.generation() || mismatchOf(id).filter(Mismatch::isDeleted).isPresent();
            }

            @Override
            public boolean hasTombstone(String name, long clusterId) {
                final long highest = deletedUpTo(idOf(name));
                return LongStream.rangeClosed(Math.max(0, highest - RECOGNIZED_GENERATIONS + 1), highest)
                    .anyMatch(generation -> GroupId.of(name, generation).clusterId() == clusterId);
            }

            @Override
            public Optional<String> rival() {
                return mismatchOf(id).filter(Mismatch::isLed).map(Mismatch::describe);
            }
        };
    }

    private Optional<Mismatch> mismatchOf(GroupId id) {
        final Running running = withClusterId(id.clusterId());
        return running == null ? Optional.empty() : running.member.transport().mismatch();
    }

    synchronized boolean isEmpty() {
        return byNameId.isEmpty() && deleted.isEmpty();
    }

    /** Returns the highest deleted generation of a name, or -1. */
    synchronized long deletedUpTo(long nameId) {
        return deleted.getOrDefault(nameId, -1L);
    }

    synchronized @Nullable Running withNameId(long nameId) {
        return byNameId.get(nameId);
    }

    synchronized @Nullable Running withClusterId(long clusterId) {
        return byClusterId.get(clusterId);
    }
}
