package io.balsa.raft;

import org.jspecify.annotations.NullMarked;

/** Says whether the caller may read the state now; see {@link RaftNode#awaitReadable(Reading, java.time.Duration)}. */
@NullMarked
public sealed interface ReadOutcome {
    /**
     * The state machine here is now as fresh as the {@link Reading} requires. Later commands go on being applied on
     * another thread: read only what is safe to share, such as one volatile field with an immutable value, or let
     * {@link RaftNode#read} read it between two commands.
     *
     * @param readIndex a log index that the state has reached
     */
    @SuppressWarnings("AvoidCommonTypeNames") // callers see it as ReadOutcome.Readable
    record Readable(long readIndex) implements ReadOutcome {
    }

    /** This member refuses the read; the caller can always ask again, here or elsewhere. */
    record NotReadable(Outcome.Reason reason, int leaderHint) implements ReadOutcome {
    }

    /** The caller's time ran out, or its thread was interrupted, before the answer. */
    record TimedOut() implements ReadOutcome {
    }
}
