package io.balsa.kv.command;

import io.balsa.kv.data.KvReply;

/** Ends a command with an error. The store takes back what the command has changed until then. */
public sealed class CommandException extends RuntimeException permits Work.ExceededException {
    private static final long serialVersionUID = 1L;

    private final transient KvReply.Failure failure;

    public CommandException(String message) {
        this(KvReply.Failure.error(message));
    }

    /** Takes an error that is final: ERR, WRONGTYPE or VERBATIM. The other codes tell a session to try again. */
    public CommandException(KvReply.Failure failure) {
        super(failure.message(), null, false, false);
        this.failure = failure;
    }

    public static CommandException wrongType() {
        return new CommandException(
            new KvReply.Failure(KvReply.Code.WRONGTYPE, "Operation against a key holding the wrong kind of value"));
    }

    public KvReply.Failure failure() {
        return failure;
    }
}
