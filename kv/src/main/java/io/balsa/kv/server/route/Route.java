package io.balsa.kv.server.route;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Call;
import io.balsa.kv.store.Caller;
import io.balsa.kv.store.Command;
import io.balsa.raft.Outcome;

/**
 * Takes one round of calls to the member that is believed to lead. The calls are submitted in order, then awaited in
 * the same order. Not for several threads. A round lasts until {@code close}. Reads that need no leader may go to the
 * local replica.
 */
public interface Route extends AutoCloseable {
    /** Sets the caller of later calls. No call may be in flight. */
    void actFor(Caller caller);

    /**
     * Submits {@code command} as number {@code sequence} of session {@code client}, which has all replies up to
     * {@code acknowledged}. The command does not overtake earlier calls.
     */
    Attempt submit(long client, long sequence, long acknowledged, Command command);

    /**
     * Submits a command that may be a retry. {@code outdated} counts the script runs whose effects were rejected
     * because they no longer held when their entry was applied; it is 0 if there were none. By default the count is
     * ignored.
     */
    default Attempt resubmit(long client, long sequence, long acknowledged, Command command, int outdated) {
        return submit(client, sequence, acknowledged, command);
    }

    /** Submits a call that needs no session. */
    Attempt submit(Call call);

    /** Sends what was submitted. */
    void flush();

    /** Ends the round. */
    @Override
    void close();

    /** Represents one submission of a call to one member. */
    interface Attempt {
        /** Tells whether the call is already known to be refused, in which case later calls must not follow it. */
        boolean isRefused();

        /**
         * Registers {@code wake} to run, perhaps more than once, when the result arrives. The default registers nothing
         * and returns false.
         *
         * @return false if the caller must not count on {@code wake}: the result is there, or only {@link #await} can
         *         get it
         */
        default boolean wakeWhenDone(Runnable wake) {
            return false;
        }

        /**
         * Waits for the result.
         *
         * @param deadlineNs by {@link System#nanoTime}; when it passes, the result is {@link Result.Lost}, or a refusal
         *     if the call could still be withdrawn
         */
        Result await(long deadlineNs);
    }

    /** Represents a call that was refused before it was sent. */
    record Unsent(Result why) implements Attempt {
        public static final Attempt OVERLOADED = new Unsent(Result.Refused.because(Outcome.Reason.OVERLOADED));

        @Override
        public boolean isRefused() {
            return true;
        }

        @Override
        public Result await(long deadlineNs) {
            return why;
        }
    }

    /** Describes the outcome of an attempt, as far as this member knows it. */
    sealed interface Result {
        /** Holds the state machine's reply: the result of this or an earlier execution, or its own error. */
        record Answered(KvReply reply) implements Result {
            /** Tells whether the command was not executed because its session is gone or expects another number. */
            public boolean isSessionError() {
                return reply instanceof KvReply.Failure failure
                    && (failure.code() == KvReply.Code.SEQUENCE || failure.code() == KvReply.Code.SESSIONEXPIRED);
            }
        }

        /**
         * Says that this attempt did nothing and never will. An earlier attempt of the call may still have been
         * executed.
         *
         * @param mayRetry whether the cause may be temporary, so that this member may submit the call again
         */
        record Refused(KvReply.Failure failure, boolean mayRetry) implements Result {
            /** Returns the refusal for the engine's reason. Only NOT_LEADER and OVERLOADED may be retried. */
            public static Refused because(Outcome.Reason reason) {
                return switch (reason) {
                    case NOT_LEADER -> of(KvReply.Code.NOTLEADER, "this node does not lead; not executed", true);
                    case OVERLOADED -> of(KvReply.Code.OVERLOADED, "too much is under way; not executed", true);
                    case TOO_LARGE -> of(KvReply.Code.TOOLARGE, "longer than this group takes; not executed", false);
                    case DISK_FULL -> of(KvReply.Code.DISKFULL, "the leader's disk is full; not executed", false);
                    case STOPPED -> of(KvReply.Code.UNAVAILABLE,
                        "this node has stopped, ask another one; not executed", false);
                };
            }

            public static Refused of(KvReply.Code code, String message, boolean mayRetry) {
                return new Refused(new KvReply.Failure(code, message), mayRetry);
            }
        }

        /** Says that the outcome is unknown: the call may have been executed, or may yet be. */
        record Lost(String why) implements Result {
        }
    }
}
