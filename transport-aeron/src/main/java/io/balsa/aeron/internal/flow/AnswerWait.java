package io.balsa.aeron.internal.flow;

/**
 * Decides whether a {@link Report} waits for an <i>answer</i>: a datagram to the same peer, which carries it for free.
 * It waits only if the last answer was prompt, and at most {@link Report#INTERVAL_NS}, for which the sender's timeout
 * allows. A gap or an unfinished frame ends the wait, since the answer then depends on the report.
 */
final class AnswerWait {
    /** With the datagrams of a short turn and two full ones, these still fit into {@link Report#SPAN}. */
    static final int MAX_DATAGRAMS = 96;
    private static final long PROMPT_NS = Report.INTERVAL_NS * 3 / 4;

    private boolean wasPrompt;
    private boolean isUnanswered;
    private long unansweredSinceNs;

    void onDatagram(long nowNs) {
        if (!isUnanswered) {
            isUnanswered = true;
            unansweredSinceNs = nowNs;
        }
    }

    void onAnswer(long nowNs) {
        if (isUnanswered) {
            isUnanswered = false;
            wasPrompt = nowNs - unansweredSinceNs <= PROMPT_NS;
        }
    }

    /** Gives up the wait, until an answer is prompt again. */
    void cancel() {
        wasPrompt = false;
    }

    /** Returns how much longer the report waits, or a number below 1 if it does not. */
    long restNs(long nowNs) {
        return wasPrompt && isUnanswered ? unansweredSinceNs + Report.INTERVAL_NS - nowNs : 0;
    }
}
