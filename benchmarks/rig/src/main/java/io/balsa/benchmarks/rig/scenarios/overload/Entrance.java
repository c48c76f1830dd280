package io.balsa.benchmarks.rig.scenarios.overload;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

import io.balsa.client.ClientException;
import io.balsa.raft.SubmitOutcome;

/** Makes calls to a {@link SlowGroup} in one {@link Way}. Any thread may use it. */
interface Entrance {
    /** Says what a caller was told. */
    enum Ending {
        ANSWERED, REFUSED, UNKNOWN;

        static Ending of(SubmitOutcome<Long> outcome) {
            return switch (outcome) {
                case SubmitOutcome.Applied<Long> applied -> ANSWERED;
                case SubmitOutcome.Rejected<Long> rejected -> REFUSED;
                case SubmitOutcome.Unknown<Long> unknown -> UNKNOWN;
            };
        }

        /** Counts a failed query as refused if the client reports overload. */
        static Ending of(Throwable thrown) {
            final Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
            return cause instanceof ClientException failure && failure.kind() == ClientException.Kind.OVERLOADED
                ? REFUSED : UNKNOWN;
        }
    }

    /**
     * Begins a call that keeps the machine for {@code callNs}. It may wait for room, as a stream does.
     *
     * @param number picks the member, client or stream
     */
    CompletableFuture<Ending> call(long number, long callNs, Duration timeout);
}
