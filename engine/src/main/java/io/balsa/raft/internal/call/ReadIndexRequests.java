package io.balsa.raft.internal.call;

import io.balsa.raft.Outcome;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.peer.Outbox;

/**
 * Serves linearizable reads at any member. It asks the leader for its commit index, and waits until that is applied
 * here (ReadIndex, thesis §6.4). One question stands for all reads that came before it was sent, and one is under way
 * at a time. It may be answered by any leader that a majority has confirmed since: that one knows what was committed
 * when the question was sent.
 *
 * <pre>
 *   head ... answered ... tail      reads in the order in which they were asked
 *    wait for  |  wait for
 *    the state |  an answer
 * </pre>
 */
public final class ReadIndexRequests {
    private static final int NOBODY = Outcome.Rejected.NO_LEADER;

    private final RaftCore core;
    private final Links links;
    private final Outbox outbox;
    private final Callers callers;
    private final Freshness freshness;
    private final long repeatNs;
    private final long timeoutNs;

    private int[] slot = new int[1];
    private long[] questionOf = new long[1];
    private long[] askedNs = new long[1];
    private long[] readIndex = new long[1];
    private int mask;
    private long head;
    private long answered;
    private long tail;

    /** The number of the newest question, which is in flight while {@link #isOpen}. */
    private long number;
    private boolean isOpen;
    private boolean isWanted;
    private long openedNs;
    private long overdueNs;
    private int asked = NOBODY;
    /**
     * At a leader, the {@linkplain RaftCore#requestRead ticket} of its own question or 0; {@code ownIndex} is that
     * question's read index.
     */
    private long ownTicket;
    private long ownIndex;
    private long confirmedRound;

    /**
     * Creates the queue. A question is repeated when its answer is {@code repeatNs} late, and a read is refused after
     * {@code timeoutNs} without an answer.
     */
    ReadIndexRequests(RaftCore core, Links links, Outbox outbox, Callers callers, Freshness freshness,
                      long repeatNs, long timeoutNs) {
        this.core = core;
        this.links = links;
        this.outbox = outbox;
        this.callers = callers;
        this.freshness = freshness;
        this.repeatNs = repeatNs;
        this.timeoutNs = timeoutNs;
    }

    /** Grows the ring buffer to hold {@code capacity} reads, which must be a power of two. */
    void widen(int capacity) {
        final int[] widerSlot = RingBuffers.widen(slot, capacity);
        final long[] widerQuestionOf = RingBuffers.widen(questionOf, capacity);
        final long[] widerAskedNs = RingBuffers.widen(askedNs, capacity);
        readIndex = RingBuffers.widen(readIndex, capacity);
        slot = widerSlot;
        questionOf = widerQuestionOf;
        askedNs = widerAskedNs;
        mask = slot.length - 1;
    }

    void ask(int aSlot, long nowNs) {
        final int at = (int) tail++ & mask;
        slot[at] = aSlot;
        questionOf[at] = number + 1; // the present one was sent before this read was asked
        askedNs[at] = nowNs;
    }

    /**
     * Makes {@code poll} open a further question even if no read waits, so that {@code freshness} learns the state's
     * age.
     */
    void refresh() {
        isWanted = true;
    }

    void poll(long nowNs) {
        refuseOverdue(nowNs);
        if (!isOpen && (answered != tail || isWanted)) {
            number++;
            isOpen = true;
            isWanted = false;
            openedNs = nowNs;
            asked = NOBODY;
        }
        if (isOpen && (asked != core.leaderId() || nowNs >= overdueNs)) {
            asked = core.leaderId();
            overdueNs = nowNs + repeatNs;
            send();
        }
    }

    private void send() {
        if (asked == NOBODY) {
            return;
        }
        final int row = links.rowOf(asked);
        if (row >= 0) {
            outbox.readQuestion(row, number);
            overdueNs += 2 * links.roundTripNs(row); // to the leader, and from there to a majority
        } else if (ownTicket == 0 && core.role() == Role.LEADER) {
            ownTicket = core.requestRead();
            ownIndex = core.readIndex();
        }
    }

    /** Records that a majority has answered this leader's heartbeat {@code round}. */
    void confirm(long round) {
        confirmedRound = round;
    }

    /**
     * Answers this leader's own question once it is confirmed. It is called after {@link RaftCore#onTime}.
     * {@link Reads#raiseIndexesTo} explains {@code leastIndex}.
     */
    void tell(long leastIndex) {
        if (leastIndex > core.commitIndex()) {
            return;
        }
        if (ownTicket != 0 && ownTicket <= confirmedRound && core.commitIndex() >= ownIndex) {
            answer(Math.max(ownIndex, leastIndex));
        }
    }

    /**
     * Takes the read {@code index} for question {@code aNumber} from the peer in {@code row}. It ignores an outdated
     * answer, one whose sender does not lead, and the refusal of a former leader.
     */
    public void onAnswer(int row, long aNumber, long index) {
        if (!isOpen || aNumber != number) {
            return;
        }
        if (index >= 0) {
            answer(index);
        } else if (index == ReadAnswers.DISK_FULL && links.id(row) == core.leaderId()) {
            refuseForFullDisk();
        }
    }

    private void answer(long index) {
        isOpen = false;
        ownTicket = 0;
        freshness.learn(index, openedNs);
        while (answered != tail && questionOf[(int) answered & mask] <= number) {
            readIndex[(int) answered++ & mask] = index;
        }
    }

    /** Completes the reads whose read index is at most {@code appliedIndex}, and returns their number. */
    int serve(long appliedIndex) {
        int served = 0;
        while (head != answered && readIndex[(int) head & mask] <= appliedIndex) {
            final int at = (int) head++ & mask;
            served++;
            callers.readable(slot[at], readIndex[at]);
        }
        return served;
    }

    /**
     * A read that already has its read index is refused only while this member lacks a leader. Otherwise it stays, and
     * so do the reads behind it.
     */
    private void refuseOverdue(long nowNs) {
        while (head != tail && nowNs - askedNs[(int) head & mask] >= timeoutNs
            && (head == answered || core.belonging().lacksLeader())) {
            answered = Math.max(answered, head + 1);
            callers.notReadable(slot[(int) head++ & mask], Outcome.Reason.NOT_LEADER, core.leaderId());
        }
    }

    /** Forgets this node's own round of confirmation. The reads wait for the next leader. */
    void leadershipLost() {
        ownTicket = 0;
    }

    /** Refuses the reads that lack a read index, and closes the open question. */
    void refuseForFullDisk() {
        isOpen = false;
        ownTicket = 0;
        while (tail != answered) {
            callers.notReadable(slot[(int) --tail & mask], Outcome.Reason.DISK_FULL, core.leaderId());
        }
    }

    void stop() {
        while (head != tail) {
            callers.notReadable(slot[(int) head++ & mask], Outcome.Reason.STOPPED, NOBODY);
        }
        answered = tail;
    }

    /** Returns the time at which the open question is repeated, or {@code Long.MAX_VALUE} if none is open. */
    long dueNs() {
        return isOpen ? overdueNs : Long.MAX_VALUE;
    }
}
