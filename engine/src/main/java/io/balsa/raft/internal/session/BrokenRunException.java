package io.balsa.raft.internal.session;

/** Reports a breach of the invariant of {@link LastHeader}. A member that guessed the header could diverge. */
public final class BrokenRunException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    BrokenRunException(long index) {
        super("entry " + index + " continues a run of commands that this member's state lacks");
    }
}
