package io.balsa.raft;

import org.jspecify.annotations.NullMarked;

/** Names one entry of a group's log. Entries of equal index and term are equal on all members. */
@NullMarked
public record EntryId(long index, long term) {
    /** Checks that index and term are at least 1. */
    public EntryId {
        if (index < 1 || term < 1) {
            throw new IllegalArgumentException("entry " + index + " of term " + term + ": both count from 1; take them"
                + " from the message of the member that stopped");
        }
    }
}
