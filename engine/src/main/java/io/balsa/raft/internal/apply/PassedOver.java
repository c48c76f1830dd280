package io.balsa.raft.internal.apply;

import java.util.Set;

import io.balsa.raft.EntryId;

/**
 * Tells, without allocation, whether the program has named an entry to be passed over.
 *
 * <p>Such an entry stays in the log, but its command is not applied.
 */
final class PassedOver {
    static final PassedOver NONE = new PassedOver(Set.of());

    private final EntryId[] named;
    /** The highest index in {@code named}. It spares later entries the search, which may cover a thousand ids. */
    private final long lastIndex;

    PassedOver(Set<EntryId> entries) {
        named = entries.toArray(EntryId[]::new);
        lastIndex = entries.stream().mapToLong(EntryId::index).max().orElse(0);
    }

    boolean contains(long index, long term) {
        if (index > lastIndex) {
            return false;
        }
        for (final EntryId entry : named) {
            if (entry.index() == index && entry.term() == term) {
                return true;
            }
        }
        return false;
    }
}
