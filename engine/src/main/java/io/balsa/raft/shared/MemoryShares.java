package io.balsa.raft.shared;

import java.util.List;

import io.balsa.raft.shared.MemoryBudget.Share;
import org.jspecify.annotations.NullMarked;

/**
 * Names one member's shares of the budgets of its host, which has a {@link MemoryBudget} for each kind of memory.
 *
 * @param replies   for the replies of sessions
 * @param tail      for the log's tail
 * @param proposals for the ring of proposals
 * @param copies    for the buffers through which long entries are copied
 * @param received  for frames that the member has yet to read
 * @param unsent    for frames that the host has yet to send
 * @param deferred  for a leader's frames that wait for room in the log
 * @param forwarded for the followers' commands that wait for room in the log
 */
@NullMarked
public record MemoryShares(Share replies, Share tail, Share proposals, Share copies, Share received, Share unsent,
                           Share deferred, Share forwarded) {
    /**
     * Is implemented by a transport that belongs to a host. The methods of {@link Shrinkable} apply to its queues of
     * unsent frames.
     */
    public interface Source extends Shrinkable {
        /** Returns the shares of the member that uses this transport. */
        MemoryShares shares();

        /** Lets the queue of received frames accept {@code bytes} of entries even when the budget is spent. */
        void reserveForEntry(int bytes);

        /** Returns the queue of received frames to its first size, if it is empty. */
        void shrinkReceived();
    }

    /** Closes all shares, which returns their bytes to the host's budgets. */
    public void close() {
        List.of(replies, tail, proposals, copies, received, unsent, deferred, forwarded).forEach(Share::close);
    }
}
