package io.balsa.mmap.internal.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.raft.spi.RaftLog;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads one segment through a window that moves along the file. A damaged file must be judged, not repaired or renamed,
 * so Chronicle Queue never opens a segment to read: its framing is simple enough to walk.
 *
 * <pre>
 *  0        4                4 + length, up to the next multiple of 4
 *  +--------+----------------+--------+------ ...
 *  | word   | payload        | word   |
 *  +--------+----------------+--------+------ ...
 *
 *  word: bit 31 = not complete, bit 30 = Chronicle's own data (headers, index), bits 0-29 = length; 0 = nothing here
 * </pre>
 *
 * <p>The file is read by calls and is never mapped: a sector that the disk does not give ends a call with an error, and
 * would end the process if a checksum met it in a mapping. Every method that looks at the file may throw
 * {@link UnreadableException}.
 */
public final class SegmentView implements AutoCloseable {
    /** No further payload of ours. */
    public static final int NONE = -1;

    /** The length of the word before a payload. */
    public static final int WORD = Integer.BYTES;

    /** Bits of the word before a payload. */
    public static final int META_DATA = 0x4000_0000;
    public static final int LENGTH = 0x3FFF_FFFF;

    private static final int NOT_COMPLETE = 0x8000_0000;
    private static final int WINDOW = 64 << 10;
    private static final int MAX_RECORD_BYTES = Records.ENTRY_OVERHEAD + RaftLog.MAX_COMMAND_BYTES;
    /** Far beyond the end of the largest segment; what lies behind is none of the log's. */
    private static final int MAX_FILE_BYTES = 3 << 29;

    private final Path file;
    private final int segment;
    private final Disk disk;
    private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
    private final CRC32C crc = new CRC32C();
    private FileChannel channel;
    private int length;
    private ByteBuffer window;
    private ByteBuffer summed;
    // The part of the file that the window holds.
    private int from;
    private int to;

    private SegmentView(Path file, int segment, Disk disk, FileChannel channel, int length) {
        this.file = file;
        this.segment = segment;
        this.disk = disk;
        this.channel = channel;
        this.length = length;
        makeWindow(WINDOW);
    }

    public static SegmentView open(Path file, int segment) throws IOException {
        return open(file, segment, RealDisk.REAL);
    }

    public static SegmentView open(Path file, int segment, Disk disk) throws IOException {
        final FileChannel channel = disk.open(file, StandardOpenOption.READ);
        try {
            return new SegmentView(file, segment, disk, channel, (int) Math.min(Files.size(file), MAX_FILE_BYTES));
        } catch (IOException | RuntimeException | Error e) {
            channel.close();
            throw e;
        }
    }

    private void makeWindow(int bytes) {
        window = ByteBuffer.allocateDirect(bytes).order(ByteOrder.LITTLE_ENDIAN);
        summed = window.duplicate();
    }

    /** Returns by how much a long record has enlarged the window. */
    public int grownBytes() {
        return window.capacity() - WINDOW;
    }

    public Path file() {
        return file;
    }

    public int segment() {
        return segment;
    }

    public int length() {
        return length;
    }

    /** The window. What lies in it changes with every look at another place in the file. */
    public UnsafeBuffer buffer() {
        return buffer;
    }

    /**
     * Returns where in {@link #buffer()} the record begins that lies at {@code payload} in the file: all of it after a
     * call of {@link #isRecord} or {@link #computedCrc}, else its header.
     */
    public int at(int payload) {
        if (!holds(payload, Records.HEADER)) {
            throw new IndexOutOfBoundsException(payload + " of " + length + " bytes in " + file);
        }
        return payload - from;
    }

    /** Whether these bytes of the file are known already. */
    public boolean isInWindow(int position) {
        return position >= from && position < to;
    }

    /** Forgets what was read: a log that is being written has moved on since. */
    public void lookAgain() {
        to = from;
    }

    /** Brings these bytes into the window; false if the file ends before. */
    private boolean holds(int position, int bytes) {
        return position >= from && position + bytes <= to
            || position >= 0 && bytes <= length - position && load(position, bytes);
    }

    private boolean load(int position, int bytes) {
        // with the word before a payload, which is asked for next to it
        from = Math.max(0, position - WORD);
        to = from;
        final int needed = position - from + bytes;
        if (needed > window.capacity()) {
            final ByteBuffer tooSmall = window;
            makeWindow(needed);
            BufferUtil.free(tooSmall);
        }
        window.clear().limit(Math.min(window.capacity(), length - from));
        while (window.position() < needed) {
            if (read(from + window.position()) < 0) {
                length = from + window.position(); // the unused end was cut off since
                break;
            }
        }
        to = from + window.position();
        buffer.wrap(window, 0, to - from);
        return position + bytes <= to;
    }

    /** Reads on as if the thread had not been interrupted, which closes a channel: the mark stays. */
    private int read(int position) {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return disk.read(channel, window, position);
                } catch (ClosedByInterruptException e) {
                    interrupted |= Thread.interrupted();
                    channel = disk.open(file, StandardOpenOption.READ);
                }
            }
        } catch (IOException e) {
            throw new UnreadableException(file, position, e);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private int word(int position) {
        return buffer.getInt(position - from, ByteOrder.LITTLE_ENDIAN);
    }

    /**
     * Finds the first payload whose word lies at or after {@code position}.
     *
     * @param position of a word
     * @return where the payload begins, or {@link #NONE}
     */
    public int payloadFrom(int position) {
        int at = position;
        while (holds(at, WORD)) {
            final int word = word(at);
            final int payloadLength = word & LENGTH;
            if ((word & NOT_COMPLETE) != 0 || payloadLength == 0 || payloadLength > length - at - WORD) {
                return NONE;
            }
            if ((word & META_DATA) == 0) {
                return at == 0 ? NONE : at + WORD;
            }
            at = after(at + WORD, payloadLength);
        }
        return NONE;
    }

    /** The first payload of the segment, or {@link #NONE}. */
    public int firstPayload() {
        return payloadFrom(0);
    }

    /** The payload after the one at {@code payload}, or {@link #NONE}. */
    public int nextPayload(int payload) {
        return payloadFrom(wordAfter(payload));
    }

    /** Where the word after the payload at {@code payload} lies. */
    public int wordAfter(int payload) {
        return after(payload, framedLength(payload));
    }

    private static int after(int payload, int payloadLength) {
        return payload + payloadLength + 3 & ~3;
    }

    private int framedLength(int payload) {
        return holds(payload - WORD, WORD) ? word(payload - WORD) & LENGTH : 0;
    }

    /** Whether the framing states the length that the record at {@code payload} states, perhaps padded. */
    public boolean isFramed(int payload) {
        final long padding = fits(payload) ? framedLength(payload) - recordLength(payload) : NONE;
        return padding >= 0 && padding < WORD;
    }

    /** Whether a record of a believable length that lies within the file begins here, and its checksum is right. */
    public boolean isRecord(int payload) {
        return fits(payload) && holds(payload, (int) recordLength(payload))
            && Records.storedCrc(buffer, payload - from) == crc(payload);
    }

    /** Whether the length the record states is one that a record can have, and lies within the file. */
    public boolean fits(int payload) {
        return holds(payload, Records.HEADER)
            && recordLength(payload) <= Math.min(length - payload, MAX_RECORD_BYTES);
    }

    private long recordLength(int payload) {
        return Records.recordLength(buffer, payload - from);
    }

    /** The checksum the record at {@code payload} should carry; it {@link #fits}. */
    public int computedCrc(int payload) {
        if (!holds(payload, (int) recordLength(payload))) {
            throw new UnreadableException(file, payload, new IOException("the file ends at " + length + " now"));
        }
        return crc(payload);
    }

    private int crc(int payload) {
        return Records.crc(crc, summed, payload - from, (int) recordLength(payload));
    }

    /**
     * Searches for a sound record without trusting the framing.
     *
     * @param from where to begin
     * @return where the next record of this segment and store begins, or {@link #NONE}
     */
    public int search(int from, int storeTag) {
        for (int at = from + 3 & ~3; holds(at, Records.HEADER); at += WORD) {
            if (word(at + Records.tagOffset()) == storeTag && isRecord(at)) {
                return at;
            }
        }
        return NONE;
    }

    @Override
    public void close() {
        buffer.wrap(0, 0);
        BufferUtil.free(window);
        try {
            channel.close();
        } catch (IOException nothingToLose) {
            // the file was only read
        }
    }
}
