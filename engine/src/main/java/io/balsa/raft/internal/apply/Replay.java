package io.balsa.raft.internal.apply;

import java.util.HashSet;
import java.util.Set;

import io.balsa.raft.EntryId;

/**
 * Counts the commands that this process has applied from the log that it found at its start. The bound is that log's
 * end, since a crash loses the commit index. So a command that takes the place of a truncated entry counts too.
 */
public final class Replay {
    private final Set<EntryId> notPassedOver = new HashSet<>();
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

    void expectToPassOver(Set<EntryId> named) {
        notPassedOver.addAll(named);
    }

    void onPassedOver(long index, long term) {
        notPassedOver.remove(new EntryId(index, term));
    }

    /** Returns the entries that the program has named to be passed over, and that have so far withheld no command. */
    public Set<EntryId> namedInVain() {
        return Set.copyOf(notPassedOver);
    }
}
