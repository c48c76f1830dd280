package io.balsa.raft;

import java.io.IOException;
import java.io.InputStream;

import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import org.jspecify.annotations.NullMarked;

/**
 * Holds a member's snapshot open. It stays readable to its end, however many newer ones are taken.
 *
 * @param members the membership as of the snapshot's last entry
 * @param state   the bytes that the state machine wrote, with the sessions; the stream is not thread-safe
 */
@NullMarked
public record OpenSnapshot(long clusterId, Snapshot snapshot, Membership.Entry members, InputStream state)
    implements AutoCloseable {
    /** Closes {@code state}, so that the member may delete the snapshot. An {@code IOException} is ignored. */
    @Override
    public void close() {
        try {
            state.close();
        } catch (IOException e) {
            // The stream was only read, so a failed close loses nothing.
        }
    }
}
