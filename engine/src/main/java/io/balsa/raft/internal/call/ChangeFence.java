package io.balsa.raft.internal.call;

import io.balsa.raft.ChangeOutcome;

/**
 * Names what the sender of a change saw at the leader. The change writes an entry only while all of it still holds,
 * since a late {@code add} would undo a later {@code remove}. The index alone would miss a {@code remove} that found
 * nothing to write; the turn rises with that one too.
 *
 * @param membersIndex the committed entry that set the members
 * @param term         the leader's term
 * @param turn         its {@link Changes#turn}
 */
public record ChangeFence(long membersIndex, long term, long turn) {
    /** The outcome of a change whose fence no longer holds. */
    public static final ChangeOutcome.Refused PASSED = new ChangeOutcome.Refused(
        "another change or an election came between; look at the members, and ask again if it is still wanted");
}
