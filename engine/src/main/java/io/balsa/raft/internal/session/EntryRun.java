package io.balsa.raft.internal.session;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Queues session entries in one array, as a ForwardRun message carries them: each has a 4-byte little-endian length
 * prefix.
 */
final class EntryRun {
    private static final int LENGTH_BYTES = Integer.BYTES;

    private final UnsafeBuffer buffer;
    private int first;
    private int end;

    /** Takes over an array whose entries reach up to {@code end}. */
    EntryRun(byte[] bytes, int end) {
        buffer = new UnsafeBuffer(bytes);
        this.end = end;
    }

    static EntryRun of(DirectBuffer source, int offset, int length) {
        final EntryRun run = new EntryRun(new byte[LENGTH_BYTES + length], LENGTH_BYTES + length);
        run.buffer.putInt(0, length, LITTLE_ENDIAN);
        run.buffer.putBytes(LENGTH_BYTES, source, offset, length);
        return run;
    }

    /** Returns the number of entries, or 0 if one is cut off, malformed or too long. It overwrites {@code reader}. */
    static int count(DirectBuffer source, int offset, int end, int longest, SessionEntry reader) {
        int count = 0;
        for (int at = offset; at < end; count++) {
            final int length = end - at >= LENGTH_BYTES ? source.getInt(at, LITTLE_ENDIAN) : -1;
            at += LENGTH_BYTES;
            if (length < 0 || length > Math.min(longest, end - at) || !reader.wrap(source, at, length).standsAlone()) {
                return 0;
            }
            at += length;
        }
        return count;
    }

    boolean isEmpty() {
        return first == end;
    }

    /**
     * Returns whether an entry and its prefix fit after {@code end}. Only {@code clear} regains the room of removed
     * entries.
     */
    boolean hasRoomFor(int length) {
        return LENGTH_BYTES + length <= buffer.capacity() - end;
    }

    /** Appends a copy of an entry. The array never grows, so the caller checks {@code hasRoomFor} first. */
    void add(byte[] source, int offset, int length) {
        buffer.putInt(end, length, LITTLE_ENDIAN);
        buffer.putBytes(end + LENGTH_BYTES, source, offset, length);
        end += LENGTH_BYTES + length;
    }

    /** Returns the whole array without copying it, including prefixes and removed entries. */
    DirectBuffer bytes() {
        return buffer;
    }

    /** Returns the offset after the last entry. Removing entries from the front does not change it. */
    int end() {
        return end;
    }

    /** Returns the offset of the first entry, after its length prefix. */
    int firstOffset() {
        return first + LENGTH_BYTES;
    }

    int firstLength() {
        return buffer.getInt(first, LITTLE_ENDIAN);
    }

    void removeFirst() {
        first = firstOffset() + firstLength();
    }

    void clear() {
        first = 0;
        end = 0;
    }
}
