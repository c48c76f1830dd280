package io.balsa.kv.server.route;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Call;
import io.balsa.kv.store.Caller;
import io.balsa.kv.store.Command;
import io.balsa.raft.Outcome;

/**
 * Takes one round of calls to the member that is believed to lead. The calls are submitted in order, then awaited in
 * the same order. Not for several threads.
 */
public interface Route extends AutoCloseable {
    /** Sets for whom the calls are executed, while none is under way. */
    void actFor(Caller caller);

    /** Hands over an operation; it will not overtake what was submitted before. */
    Attempt submit(long client, long sequence, long acknowledged, Command command);

    /** Hands over an operation again, after so many runs of a script of its batch were outdated at their entries. */
    default Attempt resubmit(long client, long sequence, long acknowledged, Command command, int outdated) {
        return submit(client, sequence, acknowledged, command);
    }

    /** Hands over a call that needs no session. */
    Attempt submit(Call call);

    /** Sends what was submitted. */
    void flush();

    /** Ends the round. */
    @Override
    void close();

    /** A call handed to one member, once. */
    interface Attempt {
        /** Tells whether it was refused at once, in which case the calls that depend on it must wait. */
        boolean isRefused();

        /**
         * Runs {@code wake}, perhaps more than once, when the result is there.
         *
         * @return false when it is there already, or only {@link #await} can tell
         */
        default boolean wakeWhenDone(Runnable wake) {
            return false;
        }

        /**
         * Waits for the result.
         *
         * @param deadlineNs by {@link System#nanoTime}; when it passes, the result is {@link Result.Lost}
         */
        Result await(long deadlineNs);
    }

    /** Stands for a call that was refused before it left. */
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

    /** What became of an attempt, as far as its member could tell. */
    sealed interface Result {
        /** It was executed, now or before, or the state machine itself says why not. */
        record Answered(KvReply reply) implements Result {
            /** Tells whether the command was not executed because its session is gone or expects another number. */
            public boolean isSessionError() {
                return reply instanceof KvReply.Failure failure
                    && (failure.code() == KvReply.Code.SEQUENCE || failure.code() == KvReply.Code.SESSIONEXPIRED);
            }
        }

        /** This attempt did nothing and never will. */
        record Refused(KvReply.Failure failure, boolean mayRetry) implements Result {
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

        /** It may have been executed, or may yet be. */
        record Lost(String why) implements Result {
        }
    }
}
