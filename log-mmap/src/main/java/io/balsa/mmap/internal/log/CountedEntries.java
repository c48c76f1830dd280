package io.balsa.mmap.internal.log;

import java.util.ArrayDeque;
import java.util.Deque;

import io.balsa.mmap.internal.segment.TermRuns;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.RaftLog.PersistedConsumer;

/**
 * Reports entries as persisted before their force, for {@link Durability#MEMORY_QUORUM}. A configuration entry and
 * those after it count only once it is forced, since a power cut could otherwise bring back former members. Only the
 * loop thread uses this class.
 */
final class CountedEntries {
    private final EntryPlaces places;
    private final TermRuns terms;
    /** The indexes of configuration entries that await their force. All are at most the log's last index. */
    private final Deque<Long> unforcedConfigurations = new ArrayDeque<>();
    /** The last index that was reported as persisted. */
    private long countedIndex;

    CountedEntries(EntryPlaces places, TermRuns terms, long recoveredIndex) {
        this.places = places;
        this.terms = terms;
        this.countedIndex = recoveredIndex;
    }

    void onConfiguration(long index) {
        unforcedConfigurations.add(index);
    }

    /** Notes a truncation after {@code lastIndex}. */
    void onTruncation(long lastIndex) {
        countedIndex = Math.min(countedIndex, lastIndex);
        unforcedConfigurations.removeIf(configuration -> configuration > lastIndex);
    }

    void onReset(long index) {
        countedIndex = index;
        unforcedConfigurations.clear();
    }

    /** Returns 1 if it reported an entry to {@code consumer}, otherwise 0. */
    int poll(long durable, long lastIndex, PersistedConsumer consumer) {
        while (!unforcedConfigurations.isEmpty() && places.isDurable(unforcedConfigurations.getFirst(), durable)) {
            unforcedConfigurations.removeFirst();
        }
        final long counts = unforcedConfigurations.isEmpty() ? lastIndex : unforcedConfigurations.getFirst() - 1;
        if (counts <= countedIndex) {
            return 0;
        }
        countedIndex = counts;
        consumer.onPersisted(counts, terms.termOf(counts));
        return 1;
    }
}
