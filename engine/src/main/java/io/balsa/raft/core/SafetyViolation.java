package io.balsa.raft.core;

/**
 * Something happened that Raft's proof excludes: this server's memory, its disk or its code is wrong, or a second group
 * runs on copies of the directories. The server must stop before it harms the others.
 */
public final class SafetyViolation extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    SafetyViolation(String message) {
        this(message, "keep its directory and report the fault");
    }

    private SafetyViolation(String message, String advice) {
        super(message + "; this server must not go on: " + advice);
    }

    /** Returns the violation for a peer that contradicts this server's history, as a member of a copied group does. */
    static SafetyViolation ofPeer(String message) {
        return new SafetyViolation(message, "if a staging group or another node runs on copies of this group's "
            + "directories, stop the copies (docs/recovery.md, \"If copies were started\"); otherwise keep this "
            + "server's directory and report the fault");
    }
}
