package io.balsa.client.internal.caller;

import io.balsa.client.internal.message.StreamMessages.Reply;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.spi.Codec;
import org.jspecify.annotations.Nullable;

/** Turns the replies of applied commands into outcomes, and logs the first that it cannot read. */
final class ReplyReader {
    /** Applications may have configured their logging with this name. */
    private static final String LOGGER_NAME = "io.balsa.client.internal.ReplyReader";

    private final String group;
    private boolean hasWarned;

    ReplyReader(String group) {
        this.group = group;
    }

    @SuppressWarnings("NullAway") // a machine that returns null has a nullable R
    <R extends @Nullable Object> SubmitOutcome<R> outcome(Reply reply, Codec<R> replies) {
        try {
            return switch (reply.kind()) {
                case VALUE -> new SubmitOutcome.Applied<>(reply.index(), replies.decodeStrictly(reply.value()));
                case NULL -> new SubmitOutcome.Applied<>(reply.index(), null);
                case LOST -> new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.REPLY_GONE);
            };
        } catch (RuntimeException | StackOverflowError unreadable) { // as of a newer member; the command is applied
            if (!hasWarned) {
                hasWarned = true;
                GuardedLogger.of(LOGGER_NAME).log(System.Logger.Level.WARNING, "the reply to entry "
                    + reply.index() + " of group " + group + " cannot be read (" + unreadable
                    + "): such commands are applied, and end as"
                    + " REPLY_GONE; give the client the port's codec of replies, in the members' version");
            }
            return new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.REPLY_GONE);
        }
    }
}
