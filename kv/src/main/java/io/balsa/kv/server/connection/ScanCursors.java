package io.balsa.kv.server.connection;

import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Maps the numeric cursors of SCAN at this node to the last key that their step read, after which the next step begins.
 * Each step gets a new cursor. A cursor is <i>current</i> until the step from it is answered, so an iteration has one
 * current cursor however long it is. Used cursors are kept for a while under a separate limit, so that a client can
 * repeat a step. The class is thread-safe.
 */
public final class ScanCursors {
    private final SequencedMap<Long, byte[]> current = new LinkedHashMap<>();
    /** The used cursors with their keys, oldest first. */
    private final SequencedMap<Long, byte[]> used = new LinkedHashMap<>();
    private final int capacity;
    private final long maxBytes;
    /** The next cursor. It starts at random, so that a cursor from before a restart is not taken for a new one. */
    private long next = new SecureRandom().nextLong(1, 1L << 52);
    /** The total length of the keys in {@code current} and {@code used}. */
    private long bytes;

    /**
     * Creates a table for up to {@code capacity} current cursors and as many used ones, whose keys together take at
     * most {@code maxBytes}.
     */
    public ScanCursors(int capacity, long maxBytes) {
        this.capacity = capacity;
        this.maxBytes = maxBytes;
    }

    /**
     * Returns a new current cursor, never 0, that stands for {@code lastKey}. Beyond the limits it drops the oldest
     * cursors; for lack of bytes, the used ones go first.
     */
    synchronized long remember(byte[] lastKey) {
        bytes += lastKey.length;
        current.put(next, lastKey);
        trim(used);
        trim(current);
        return next++;
    }

    /** Marks {@code cursor} as used, since the step from it was answered. Does nothing unless it is current. */
    synchronized void leave(long cursor) {
        final byte[] lastKey = current.remove(cursor);
        if (lastKey != null) {
            used.put(cursor, lastKey);
            trim(used);
        }
    }

    /** Drops the oldest of {@code cursors} while they exceed {@code capacity}, or {@code bytes} exceeds its limit. */
    private void trim(SequencedMap<Long, byte[]> cursors) {
        while (!cursors.isEmpty() && (cursors.size() > capacity || bytes > maxBytes)) {
            bytes -= cursors.pollFirstEntry().getValue().length;
        }
    }

    /** Returns the key of a current or used cursor, or empty if the cursor is unknown or was dropped. */
    synchronized Optional<byte[]> lastKey(long cursor) {
        return Optional.ofNullable(current.getOrDefault(cursor, used.get(cursor)));
    }
}
