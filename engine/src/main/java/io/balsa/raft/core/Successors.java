package io.balsa.raft.core;

/**
 * Ranks the voters that a leader may hand over to. One that stops or {@linkplain Stalls#declinesOffers has stalled}
 * comes last, and a quick disk comes before a much slower one. Then the priority decides.
 */
final class Successors {
    private final Rows rows;
    private final Peers peers;
    private final Group group;
    private final Stalls stalls;

    Successors(Rows rows, Peers peers, Group group, Stalls stalls) {
        this.rows = rows;
        this.peers = peers;
        this.group = group;
        this.stalls = stalls;
    }

    /** Returns a positive number if the voter in {@code row} ranks above the one in {@code other}, and 0 for a tie. */
    int compare(int row, int other) {
        if (peers.declinesOffers[row] != peers.declinesOffers[other]) {
            return peers.declinesOffers[row] ? -1 : 1;
        }
        if (stalls.isMuchSlower(row, peers.diskLagNs[other])) {
            return -1;
        }
        if (stalls.isMuchSlower(other, peers.diskLagNs[row])) {
            return 1;
        }
        return Integer.compare(priorityOf(row), priorityOf(other));
    }

    int priorityOf(int row) {
        return group.newest().priorityOf(rows.id(row));
    }

    /** Returns whether a sound leader should keep its office rather than offer it to the voter in {@code row}. */
    boolean isPassedOver(int row) {
        return peers.declinesOffers[row] || stalls.isMuchSlower(row, stalls.diskLagNs());
    }
}
