package io.balsa.client.internal.caller;

import io.balsa.client.internal.message.PollRounds;
import io.balsa.client.internal.message.PortOperation;

/** Holds all that a {@link Call} does differently for each kind of operation. */
enum CallPolicy {
    /** A query, the opening of a session, or administration: the first result ends it, within its caller's time. */
    PLAIN,

    /** A read of the feed, which a port keeps for half an election timeout while there are no entries. */
    FEED {
        @Override
        long quietNs(long electionTimeoutNs) {
            return electionTimeoutNs / 8 * 5;
        }
    },

    /** One of the {@link PollRounds} of a waiting query. It has no window, since its wait says nothing of the load. */
    POLL {
        @Override
        long trustLimitNs(long timeoutNs, long queuedNs, long electionTimeoutNs) {
            // A port's round begins on arrival, which a failover or a queue delays.
            final long twoRoundsNs = 2 * PollRounds.lengthNs(timeoutNs, electionTimeoutNs);
            return Math.min(twoRoundsNs, timeoutNs - PollRounds.GRACE_NS) + PollRounds.GRACE_NS / 2;
        }

        @Override
        boolean waitsForBacklog() {
            return true;
        }
    },

    /** One command under its caller's id. */
    COMMAND {
        @Override
        boolean hasReplies() {
            return true;
        }
    },

    /** Commands of a stream, without a timeout. The stream bounds its own batches, and a refusal would end it. */
    BATCH {
        @Override
        boolean hasReplies() {
            return true;
        }

        @Override
        boolean isOfStream() {
            return true;
        }

        @Override
        int countedBytes(byte[] body) {
            return 0;
        }

        @Override
        boolean waitsForAnyTransfer(byte[] body) {
            return body.length > SHORT_BYTES;
        }

        @Override
        long trustLimitNs(long timeoutNs, long queuedNs, long electionTimeoutNs) {
            return TIMEOUTS_OF_A_BATCH * electionTimeoutNs;
        }
    },

    /** The close of a session or a stream, which is often the last request of its client. */
    CLOSE {
        @Override
        int countedBytes(byte[] body) {
            return 0;
        }

        @Override
        boolean outlivesClient() {
            return true;
        }
    };

    /**
     * A batch goes to one more member after this many election timeouts, even if its port is working on it. Other
     * requests have a timeout, and go after three quarters of what their wait for the window has left of it.
     */
    static final int TIMEOUTS_OF_A_BATCH = 20;
    /** A longer batch may be late because the path is narrow. */
    private static final int SHORT_BYTES = 256 << 10;

    static CallPolicy of(PortOperation operation) {
        if (operation.carriesCommands()) {
            return operation.equals(PortOperation.SUBMIT) ? BATCH : COMMAND;
        }
        if (operation.closesSession()) {
            return CLOSE;
        }
        if (operation.equals(PortOperation.POLL)) {
            return POLL;
        }
        return operation.equals(PortOperation.FEED) ? FEED : PLAIN;
    }

    /** Returns whether the answer holds replies to commands, which one member may have kept and another dropped. */
    boolean hasReplies() {
        return false;
    }

    /**
     * Returns whether the request is one of a stream's ordered batches. It then passes the bound on the number of
     * calls, waits for keep-alives that a transfer holds up, and can make its stream cancel earlier batches.
     */
    boolean isOfStream() {
        return false;
    }

    /** Returns the bytes that count against the client's bound. */
    int countedBytes(byte[] body) {
        return body.length;
    }

    /** Returns whether any long message to or from a port excuses its silence. */
    boolean waitsForAnyTransfer(byte[] body) {
        return true;
    }

    /** Returns whether many requests on their way to a port excuse its silence, as a full window does for queries. */
    boolean waitsForBacklog() {
        return false;
    }

    /** Returns how long an answer may take before it is worth a keep-alive. */
    long quietNs(long electionTimeoutNs) {
        return electionTimeoutNs / 8;
    }

    /**
     * Returns the age of a call at which one more member is asked, whatever the ports say. A leader's port vouches
     * for a request even while its state machine hangs.
     *
     * @param queuedNs how much of {@code timeoutNs} the call has spent waiting for its window
     */
    long trustLimitNs(long timeoutNs, long queuedNs, long electionTimeoutNs) {
        return timeoutNs - (timeoutNs - queuedNs) / 4;
    }

    /** Returns whether the request stays in the link's queue when the client closes. */
    boolean outlivesClient() {
        return false;
    }
}
