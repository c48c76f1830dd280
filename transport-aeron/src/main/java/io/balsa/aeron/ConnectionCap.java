package io.balsa.aeron;

/** Decides which senders of a client port get an image, and so memory. Driver's thread only. */
final class ConnectionCap {
    /** The sender chooses the length, and its image maps three terms. */
    static final int LONGEST_TERM = 1 << 20;

    private final Flows flows;
    private final int most;
    private boolean hasWarned;

    ConnectionCap(Flows flows, int most) {
        this.flows = flows;
        this.most = most;
    }

    /** Returns the longest term that a sender is granted now. */
    int longestTerm() {
        return Math.min(LONGEST_TERM, flows.longestTerm());
    }

    /** Returns whether Aeron may see a sender's request to connect, which a refused sender repeats. */
    boolean admits(int sessionId, int streamId, int termLength) {
        if (flows.receiving(sessionId, streamId) != null) {
            return true;
        }
        if (flows.images() < most) {
            hasWarned &= flows.images() > most / 2;
            return termLength <= longestTerm();
        }
        if (!hasWarned) {
            hasWarned = true;
            flows.threads.warn("a client port has " + most + " clients, and further ones get no answer until some "
                + "leave; share one client among the threads of a process");
        }
        return false;
    }
}
