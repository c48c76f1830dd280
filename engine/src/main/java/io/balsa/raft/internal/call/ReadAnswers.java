package io.balsa.raft.internal.call;

import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.peer.Outbox;

/**
 * Answers the followers' questions for a read index, as their leader (ReadIndex, thesis §6.4). A question is answered
 * once a majority has confirmed a round (see {@code Rounds}) that began after it arrived, and the read index is
 * committed. Before that, another leader might put other entries there, or none, and the follower would wait for ever.
 */
public final class ReadAnswers implements Rows.Table {
    /** Stands for the read index of a leader that must first write an entry, and has no room for it. */
    static final long DISK_FULL = -2;
    private static final long DOES_NOT_LEAD = -1;

    private final RaftCore core;
    private final Links links;
    private final Outbox outbox;
    /** The incarnation of each peer when its question arrived. */
    private final long[] incarnation = new long[Rows.MAX];
    private final long[] number = new long[Rows.MAX];
    private final long[] ticket = new long[Rows.MAX];
    private final long[] readIndex = new long[Rows.MAX];
    /** Bit {@code i} is set while the peer in {@linkplain Rows row} {@code i} waits for an answer. */
    private long waiting;
    private long confirmedRound;

    ReadAnswers(RaftCore core, Links links, Outbox outbox) {
        this.core = core;
        this.links = links;
        this.outbox = outbox;
        links.rows().register(this);
    }

    @Override
    public void clear(int row) {
        waiting &= ~(1L << row);
        incarnation[row] = 0;
        number[row] = 0;
        ticket[row] = 0;
        readIndex[row] = 0;
    }

    /**
     * Records a peer's question, or refuses it at once if this node does not lead or the states differ. {@code aNumber}
     * is the peer's number for the question, which the answer echoes. A new question replaces the peer's earlier one. A
     * repeated question keeps its {@linkplain RaftCore#requestRead ticket}, since its round may be under way.
     */
    public void onQuestion(int row, long aNumber) {
        if ((waiting >>> row & 1) != 0 && number[row] == aNumber && incarnation[row] == links.boot(row)) {
            return;
        }
        final long aTicket = core.statesDiffer() ? RaftCore.NOT_LEADER : core.requestRead();
        if (aTicket == RaftCore.NOT_LEADER) {
            outbox.readAnswer(row, aNumber, DOES_NOT_LEAD);
            return;
        }
        incarnation[row] = links.boot(row);
        number[row] = aNumber;
        ticket[row] = aTicket;
        readIndex[row] = core.readIndex();
        waiting |= 1L << row;
    }

    /** Records that a majority has answered heartbeat {@code round}. */
    void confirm(long round) {
        confirmedRound = round;
    }

    /**
     * Sends the answers that are confirmed and committed, and forgets the question of a peer that has restarted since.
     * It is called after {@link RaftCore#onTime}. {@link Reads#raiseIndexesTo} explains {@code leastIndex}.
     */
    void tell(long leastIndex) {
        if (leastIndex > core.commitIndex()) {
            return;
        }
        for (long rest = waiting; rest != 0; rest &= rest - 1) {
            final int row = Long.numberOfTrailingZeros(rest);
            if (incarnation[row] != links.boot(row)) { // the present incarnation gives its questions the same numbers
                waiting &= ~(1L << row);
            } else if (ticket[row] <= confirmedRound && readIndex[row] <= core.commitIndex()) {
                waiting &= ~(1L << row);
                outbox.readAnswer(row, number[row], Math.max(readIndex[row], leastIndex));
            }
        }
    }

    /** Answers all questions with {@link #DISK_FULL}. */
    void refuseForFullDisk() {
        for (; waiting != 0; waiting &= waiting - 1) {
            final int row = Long.numberOfTrailingZeros(waiting);
            outbox.readAnswer(row, number[row], DISK_FULL);
        }
    }

    /** Forgets the questions; their senders ask the next leader. */
    void leadershipLost() {
        waiting = 0;
    }
}
