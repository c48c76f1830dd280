package io.balsa.raft.internal.apply;

import java.util.Set;

import io.balsa.raft.EntryId;

/** Tells, without allocation, whether the program has named an entry to be passed over. */
final class PassedOver {
    static final PassedOver NONE = new PassedOver(Set.of());

    private final EntryId[] named;

    PassedOver(Set<EntryId> entries) {
        named = entries.toArray(EntryId[]::new);
    }

    boolean contains(long index, long term) {
        for (final EntryId entry : named) {
            if (entry.index() == index && entry.term() == term) {
                return true;
            }
        }
        return false;
    }
}
