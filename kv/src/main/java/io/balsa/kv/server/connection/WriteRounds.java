package io.balsa.kv.server.connection;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * Holds single writes back while many clients are about to send their next one, so that all share one commit. Such
 * clients otherwise drift into several groups, and each group costs every member a message and a force.
 *
 * <p>A client is awaited from one write until its next request, if that write followed the reply to an earlier write
 * at once. Clients that pause or read between their writes make nobody wait. For the thread of one socket loop.
 */
public final class WriteRounds {
    /** Fewer awaited clients save too little to be worth a wait. */
    static final int FEWEST_AWAITED = 8;
    /** Bounds the wait of a write, and the pause after a reply within which a client counts as prompt. */
    static final long LONGEST_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(3);

    private static final long NOT_AWAITED = -1;

    /** Stands for one connection. */
    final class Writer {
        private final Runnable submit;
        /** The value of {@link #generation} under which it was counted. */
        private long awaitedIn = NOT_AWAITED;
        private boolean isWriting;
        private boolean isPrompt;
        private long sentNs;
        private long answeredNs;

        private Writer(Runnable submit) {
            this.submit = submit;
        }

        /** Takes a batch of one write. Returns false if the caller is to submit it now. */
        boolean holds(long nowNs) {
            isPrompt = isWriting && nowNs - answeredNs < LONGEST_WAIT_NS;
            stopAwaiting();
            isWriting = true;
            if (held.isEmpty()) {
                if (nowNs - progressNs >= LONGEST_WAIT_NS) {
                    forgetAwaited();
                }
                if (awaited < FEWEST_AWAITED) {
                    send(nowNs);
                    return false;
                }
                heldSinceNs = nowNs;
            }
            held.add(this);
            return true;
        }

        /** Notes that its batch is answered. */
        void answered(long nowNs) {
            answeredNs = nowNs;
            progressNs = nowNs;
            if (sentNs != timedSentNs) { // the later replies of a round have waited for the earlier ones
                timedSentNs = sentNs;
                commitNs = nowNs - sentNs;
            }
        }

        /** Tells whether its latest batch came through {@link #holds}. */
        boolean isWriting() {
            return isWriting;
        }

        /** Notes that the client has sent something else, or has left. */
        void stopsWriting() {
            isWriting = false;
            stopAwaiting();
        }

        private void stopAwaiting() {
            awaited -= awaitedIn == generation ? 1 : 0;
            awaitedIn = NOT_AWAITED;
        }

        private void send(long nowNs) {
            sentNs = nowNs;
            progressNs = nowNs;
            if (isPrompt && isWriting) {
                awaitedIn = generation;
                awaited++;
            }
        }
    }

    private final ArrayDeque<Writer> held = new ArrayDeque<>();
    private int awaited;
    private long generation;
    private long heldSinceNs;
    /** When a write was last sent or answered. */
    private long progressNs;
    /** How long the first reply of a round took, and when that round was sent. */
    private long commitNs;
    private long timedSentNs;

    /** Adds a connection; {@code submit} runs when its held write is to go. */
    Writer writer(Runnable submit) {
        return new Writer(submit);
    }

    /** Tells whether writes wait for {@link #release}. */
    public boolean isHolding() {
        return !held.isEmpty();
    }

    /** Submits the held writes if the awaited clients have come, or if two commits would have been faster. */
    public void release(long nowNs) {
        if (awaited >= FEWEST_AWAITED) {
            if (nowNs - heldSinceNs < Math.min(2 * commitNs, LONGEST_WAIT_NS)) {
                return;
            }
            forgetAwaited();
        }
        for (Writer writer = held.poll(); writer != null; writer = held.poll()) {
            writer.send(nowNs);
            writer.submit.run();
        }
    }

    private void forgetAwaited() {
        generation++;
        awaited = 0;
    }
}
