package io.balsa.client.internal.port;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.balsa.client.internal.message.Result;
import io.balsa.raft.SubmitOutcome;

/**
 * Describes a command that its member has rejected, since a linearizable read showed the group without its version.
 *
 * @param why the member's line, with the remedy
 */
record EarlyCommand(int version, String why) {
    private static final Duration TO_CLOSE = Duration.ofSeconds(10);

    /** Returns the final answer to a command under its caller's id. */
    Result refusal() {
        return Result.rejectedBecause(why, SubmitOutcome.Reason.NOT_UPGRADED);
    }

    /**
     * Ends the stream whose first unanswered command this is. Other members may hold copies, which a raise would let
     * pass. So the answer is a rejection only if the session was closed while the group still lacked the version.
     */
    CompletableFuture<Result> endStream(LocalMember<?> member, long session) {
        return member.closeSession(session, TO_CLOSE).thenApply(outcome -> switch (outcome) {
            case SubmitOutcome.Applied<Long> closed ->
                member.versionAt(closed.index()).orElse(version) < version ? refusal() : Result.refused(why);
            case SubmitOutcome.Rejected<Long> no when no.reason() == SubmitOutcome.Reason.NOT_UPGRADED ->
                Result.refused(why);
            default -> Result.notApplied("it closed no session", outcome);
        });
    }
}
