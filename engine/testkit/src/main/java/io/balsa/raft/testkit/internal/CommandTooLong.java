package io.balsa.raft.testkit.internal;

/** Ends a run whose plan is too tight for a command that was drawn, so that the seed is played with a wider one. */
public final class CommandTooLong extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int entryBytes;

    /** @param entryBytes the length of the command with its session's header, if it has one */
    CommandTooLong(int entryBytes, int limit) {
        super("commands: one takes " + entryBytes + " bytes in the log, and the group takes at most " + limit
            + "; draw shorter ones");
        this.entryBytes = entryBytes;
    }

    public int entryBytes() {
        return entryBytes;
    }
}
