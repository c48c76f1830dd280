package io.balsa.raft.internal.host;

import io.balsa.raft.shared.GroupId;
import io.balsa.raft.wire.NoticeKind;

/**
 * Says why another host drops a member's frames. {@code kind} says whether {@code host} has deleted the group, or runs
 * it with or without a leader.
 *
 * @param own   the member's group
 * @param other what {@code host} runs under that name, or has deleted
 */
public record Mismatch(GroupId own, int host, NoticeKind kind, GroupId other) {
    /** Returns whether the other host has deleted the member's {@linkplain GroupId generation}. */
    public boolean isDeleted() {
        return kind == NoticeKind.DELETED;
    }

    /** Returns whether the other host's member knows a leader. */
    boolean isLed() {
        return kind == NoticeKind.LED;
    }

    /** Returns a higher number for a mismatch that tells an operator more. */
    int weight() {
        return isDeleted() ? 2 : isLed() ? 1 : 0;
    }

    /** Returns a warning for an operator, which states the mismatch and how to resolve it. */
    public String describe() {
        if (isDeleted()) {
            return "host " + host + " has deleted generation " + own.generation() + " of group " + own.name()
                + ", which still runs here; call " + own.deleteCall() + " on this host too, and then start the next"
                + " generation if there is one";
        }
        return "group " + own.name() + " has " + describeIds(own) + " here, but " + describeIds(other)
            + " on host " + host + ", where it has " + (isLed() ? "a" : "no")
            + " leader: the two exchange no messages. On the host that is"
            + " wrong, delete a generation that is over; otherwise close the member, move its directory away, and"
            + " rebuild it with the generation and the clusterId of the others";
    }

    private static String describeIds(GroupId id) {
        return "cluster id " + Long.toHexString(id.clusterId()) + " (generation " + id.generation() + ")";
    }
}
