package io.balsa.raft.shared.call;

import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.shared.ChangeRefusals;
import org.jspecify.annotations.NullMarked;

/**
 * Holds a fencing token: the leader's state as the sender of a change saw it. It protects changes that travel over a
 * network and may come late or twice. A fenced change writes an entry only while all three components still match,
 * since a late {@code add} would undo a later {@code remove}.
 *
 * @param membersIndex the committed entry that set the members
 * @param term the leader's term
 * @param turn rises whenever the leader begins or answers a change, also one that finds nothing to write
 */
@NullMarked
public record ChangeFence(long membersIndex, long term, long turn) {
    /** The outcome of a change whose fence no longer holds. */
    public static final ChangeOutcome.Refused PASSED = new ChangeOutcome.Refused(
        ChangeRefusals.OVERTAKEN + "; look at the members, and ask again if it is still wanted");
}
