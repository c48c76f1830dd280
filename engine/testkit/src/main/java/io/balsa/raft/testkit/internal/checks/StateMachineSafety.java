package io.balsa.raft.testkit.internal.checks;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.LogEntry;
import io.balsa.raft.testkit.internal.LogImage;

/**
 * Checks that no two servers apply different commands at one index (Figure 3, §5.4.3). Each incarnation must also apply
 * commands in order, once and without gaps, and equal commands must give equal states and replies.
 */
public final class StateMachineSafety {
    private record Applied(long content, long term, long stateHash, Object reply) {
    }

    private final NavigableMap<Long, Applied> applied = new TreeMap<>();

    /**
     * Checks a command that a state machine is about to apply.
     *
     * @param lastApplied the index that this incarnation applied last, 0 if none
     * @param content     the digest of the bytes that the machine is given
     */
    public void beforeApply(int node, LogImage log, long lastApplied, long index, long term, long content) {
        if (index <= lastApplied) {
            throw new Violation("n" + node + " applies index " + index + " after " + lastApplied);
        }
        for (long i = lastApplied + 1; i < index; i++) {
            if (log.get(i) != null && log.get(i).isCommand()) {
                throw new Violation("n" + node + " skips " + log.get(i) + ", it applies " + index + " after "
                    + lastApplied);
            }
        }
        final LogEntry entry = log.get(index);
        if (entry != null && entry.kind() == RaftLog.SESSION && entry.term() == term) {
            return; // the machine sees it without the session header; ClientOutcomes checks those bytes
        }
        if (entry == null || !entry.isCommand() || entry.content() != content || entry.term() != term) {
            throw new Violation("n" + node + " applies " + index + "/" + term + ":" + Long.toHexString(content)
                + ", its log has " + entry);
        }
    }

    /**
     * Compares an applied command, its state and its reply with those of the first node that applied the index.
     *
     * @param stateHash digest of the whole state, 0 if the machine has none
     * @return true when this index was applied for the first time in the group
     */
    public boolean afterApply(int node, long index, long term, long content, long stateHash, Object reply) {
        final Applied now = new Applied(content, term, stateHash, reply);
        final Applied first = applied.putIfAbsent(index, now);
        if (first == null) {
            return true;
        }
        if (first.content != content || first.term != term) {
            throw new Violation("State Machine Safety: n" + node + " applies " + now + " at index " + index
                + ", elsewhere it was " + first);
        }
        if (first.stateHash != stateHash || !Objects.equals(first.reply, reply)) {
            throw new Violation("the state machine is not deterministic: at index " + index + " n" + node + " has "
                + now + ", elsewhere it was " + first);
        }
        return false;
    }

    /** Checks that a saved or restored snapshot has the hash of the state after {@code index}. */
    public void holdsState(int node, long index, long stateHash) {
        final Map.Entry<Long, Applied> last = applied.floorEntry(index);
        if (last != null && last.getValue().stateHash != stateHash) {
            throw new Violation("State Machine Safety: n" + node + " has a snapshot with hash " + stateHash
                + " of the state after index " + index + ", where those who applied all of it have "
                + last.getValue());
        }
    }

    /** Whether a state machine was given a command or a time at {@code index}. */
    public boolean hasCallAt(long index) {
        return applied.containsKey(index);
    }

    /** Whether the command with this digest was applied at {@code index}. */
    public boolean wasAppliedAt(long index, long content) {
        return applied.containsKey(index) && applied.get(index).content == content;
    }

    /** Returns the machine's reply at {@code index}, or null if nothing was applied there. */
    public Object replyAt(long index) {
        return applied.containsKey(index) ? applied.get(index).reply : null;
    }
}
