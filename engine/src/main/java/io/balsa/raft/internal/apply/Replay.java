package io.balsa.raft.internal.apply;

/**
 * Counts the commands that this process has applied from the log that it found at its start. The bound is that log's
 * end, since a crash loses the commit index. So a command that takes the place of a truncated entry counts too.
 */
public final class Replay {
    private long lastIndex;
    private long commands;

    /** Sets the log's last index. Called before the first cycle. */
    public void endAt(long index) {
        lastIndex = index;
    }

    public long lastIndex() {
        return lastIndex;
    }

    void onCommand() {
        commands++;
    }

    public long commands() {
        return commands;
    }
}
