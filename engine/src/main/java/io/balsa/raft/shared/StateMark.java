package io.balsa.raft.shared;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.OnDisk;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.SnapshotStore;
import io.balsa.raft.spi.StorageException;
import io.balsa.raft.spi.Timed;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * Identifies a checkpoint of an {@link OnDisk} state machine: whose state it holds, and up to which log entry. The
 * state machine stores this mark as opaque bytes:
 *
 * <pre>
 * | version 4 | cluster 8 | node 4 | store 8 | index 8 | term 8 | state hash 8 | time 8 | date 8 |
 * | index of the members 8 | their length 4 | members | sessions | CRC32C of all before 4 |      big-endian
 * </pre>
 *
 * @param storeId   the id of the storage directory whose log continues this state
 * @param index     the last entry whose effect the state holds
 * @param term      that entry's term
 * @param stateHash as in a {@linkplain SnapshotStore.Snapshot snapshot}
 * @param time      {@link Timed#now} of the state; 0 for a state machine that is told no time
 * @param date      {@link Timed#date}, likewise
 * @param members   the membership as of that entry; empty while the group has its initial configuration
 * @param sessions  the table of sessions, in a form of the engine's own; no bytes if there is none
 */
@NullMarked
public record StateMark(long clusterId, int nodeId, long storeId, long index, long term, long stateHash, long time,
                        long date, Optional<Membership.Entry> members, DirectBuffer sessions) {
    private static final int VERSION = 1;
    /** The encoded length of a mark without members and sessions, including its checksum. */
    private static final int FIXED_BYTES = 8 * Long.BYTES + 4 * Integer.BYTES;

    /**
     * Opens {@code state} and returns the mark of its last checkpoint, or empty if it has none. Opening drops the
     * uncommitted changes of {@code state}.
     *
     * @throws StorageException when the state cannot be opened
     * @throws RaftException as {@link #decode} does
     */
    public static Optional<StateMark> of(OnDisk state) {
        try {
            return state.open().map(StateMark::decode);
        } catch (IOException e) {
            throw new StorageException("the state on disk cannot be opened: " + Causes.of(e)
                + "; check its path, its rights and"
                + " the disk's health", e);
        }
    }

    /**
     * Reads a mark, which keeps a reference to the array.
     *
     * @throws LogCorruptException when the bytes are damaged
     * @throws RaftException       when a newer version wrote them
     */
    public static StateMark decode(byte[] bytes) {
        final ByteBuffer in = ByteBuffer.wrap(bytes);
        final int end = bytes.length - Integer.BYTES;
        if (bytes.length < FIXED_BYTES || in.getInt(end) != checksum(bytes, end)) {
            throw damaged(bytes.length);
        }
        final int version = in.getInt();
        if (version != VERSION) {
            throw new RaftException("the mark of the state on disk has version " + version + ", and this program reads"
                + " version " + VERSION + "; run the program that wrote it");
        }
        return new StateMark(in.getLong(), in.getInt(), in.getLong(), in.getLong(), in.getLong(), in.getLong(),
            in.getLong(), in.getLong(), readMembers(in), new UnsafeBuffer(bytes, in.position(), end - in.position()));
    }

    private static Optional<Membership.Entry> readMembers(ByteBuffer in) {
        final long index = in.getLong();
        final int length = in.getInt();
        if (length < 0 || length > in.remaining() - Integer.BYTES) {
            throw damaged(in.capacity());
        }
        final byte[] members = new byte[length];
        in.get(members);
        return members.length == 0 ? Optional.empty()
            : Optional.of(new Membership.Entry(index, Membership.decode(new UnsafeBuffer(members), 0, members.length)));
    }

    private static LogCorruptException damaged(int length) {
        return new LogCorruptException("the mark of the state on disk is damaged (" + length + " bytes): let open"
            + " return exactly what checkpoint was given; if it does and a majority serves without this node, delete"
            + " the state, and start this node with BalsaNode.rebuild(true)");
    }

    /** Returns the bytes that the state machine stores. */
    public byte[] encode() {
        final byte[] membership = members.map(entry -> entry.membership().encode()).orElse(new byte[0]);
        final byte[] bytes = new byte[FIXED_BYTES + membership.length + sessions.capacity()];
        final ByteBuffer out = ByteBuffer.wrap(bytes).putInt(VERSION).putLong(clusterId).putInt(nodeId)
            .putLong(storeId).putLong(index).putLong(term).putLong(stateHash).putLong(time).putLong(date)
            .putLong(members.map(Membership.Entry::index).orElse(0L)).putInt(membership.length).put(membership);
        sessions.getBytes(0, bytes, out.position(), sessions.capacity());
        final int end = bytes.length - Integer.BYTES;
        out.putInt(end, checksum(bytes, end));
        return bytes;
    }

    /**
     * Refuses the state of another member. It does not compare {@code storeId}.
     *
     * @throws RaftException when the cluster or the node differs
     */
    public void requireOwner(long cluster, int node) {
        if (cluster != clusterId || node != nodeId) {
            throw new RaftException("the state on disk belongs to cluster " + Long.toHexString(clusterId) + " node "
                + nodeId + ", not to cluster " + Long.toHexString(cluster) + " node " + node + "; give each node its"
                + " own state, or an empty one");
        }
    }

    private static int checksum(byte[] bytes, int length) {
        final CRC32C checksum = new CRC32C();
        checksum.update(bytes, 0, length);
        return (int) checksum.getValue();
    }
}
