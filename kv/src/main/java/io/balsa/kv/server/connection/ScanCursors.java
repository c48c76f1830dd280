package io.balsa.kv.server.connection;

import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Keeps where the SCANs through this node stand: each cursor names the last key it gave, since a RESP cursor is a
 * number. A walk takes one place however long it is. The cursors it has left stay for a while in places of their
 * own, so that a step can be repeated. For any thread.
 */
public final class ScanCursors {
    private final SequencedMap<Long, byte[]> current = new LinkedHashMap<>();
    private final SequencedMap<Long, byte[]> left = new LinkedHashMap<>();
    private final int capacity;
    private final long maxBytes;
    /** Starts anywhere, so that a cursor of an earlier run of this node is not taken for one of this run. */
    private long next = new SecureRandom().nextLong(1, 1L << 52);
    private long bytes;

    /** Keeps {@code capacity} walks, and as many cursors that were left. */
    public ScanCursors(int capacity, long maxBytes) {
        this.capacity = capacity;
        this.maxBytes = maxBytes;
    }

    synchronized long remember(byte[] lastKey) {
        bytes += lastKey.length;
        current.put(next, lastKey);
        trim(left);
        trim(current);
        return next++;
    }

    /** Notes that the step from this cursor was answered. */
    synchronized void leave(long cursor) {
        final byte[] lastKey = current.remove(cursor);
        if (lastKey != null) {
            left.put(cursor, lastKey);
            trim(left);
        }
    }

    private void trim(SequencedMap<Long, byte[]> cursors) {
        while (!cursors.isEmpty() && (cursors.size() > capacity || bytes > maxBytes)) {
            bytes -= cursors.pollFirstEntry().getValue().length;
        }
    }

    synchronized Optional<byte[]> lastKey(long cursor) {
        return Optional.ofNullable(current.getOrDefault(cursor, left.get(cursor)));
    }
}
