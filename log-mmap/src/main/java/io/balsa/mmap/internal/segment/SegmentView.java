package io.balsa.mmap.internal.segment;

import java.io.EOFException;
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
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.StorageException;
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
 * <p>The file is read by system calls and is never mapped: an unreadable sector fails a system call, but
 * would end the process if a checksum met it in a mapping. Every method that reads the file may throw
 * {@link UnreadableException} for damage, and {@link StorageException} for any other failure. A parameter
 * {@code payload} is a record's file offset. A view is not thread-safe.
 */
public final class SegmentView implements AutoCloseable {
    /** Stands for the offset of a payload when there is none. */
    public static final int NONE = -1;

    /** The length of the word before a payload. */
    public static final int WORD = Integer.BYTES;

    /** The bit of a frame's word that marks Chronicle's own data. */
    public static final int META_DATA = 0x4000_0000;
    /** The bits of a frame's word that hold the payload's length. */
    public static final int LENGTH = 0x3FFF_FFFF;

    private static final int NOT_COMPLETE = 0x8000_0000;
    private static final int WINDOW = 64 << 10;
    private static final int MAX_RECORD_BYTES = Records.ENTRY_OVERHEAD + RaftLog.MAX_COMMAND_BYTES;
    /** The offset from which a file's bytes are ignored. It is far beyond the end of the largest segment. */
    private static final int MAX_FILE_BYTES = 3 << 29;

    private final Path file;
    private final int segment;
    private final Disk disk;
    private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
    private final CRC32C crc = new CRC32C();
    private FileChannel channel;
    private int length;
    private ByteBuffer window;
    /** A second view of {@code window}, whose position and limit the checksum may move. */
    private ByteBuffer summed;
    // The window holds the file's bytes at the offsets [from, to).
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

    /** Opens {@code file}, which holds the segment with the number {@code segment}. It reads no content yet. */
    public static SegmentView open(Path file, int segment, Disk disk) throws IOException {
        final FileChannel channel = disk.open(file, StandardOpenOption.READ);
        try {
            return new SegmentView(file, segment, disk, channel, (int) Math.min(Files.size(file), MAX_FILE_BYTES));
        } catch (IOException | RuntimeException | Error e) {
            channel.close();
            throw e;
        }
    }

    /** The caller frees the former window, and points {@code buffer} at the new one. */
    private void makeWindow(int bytes) {
        window = ByteBuffer.allocateDirect(bytes).order(ByteOrder.LITTLE_ENDIAN);
        summed = window.duplicate();
    }

    /** Returns the bytes by which long records have enlarged the window. */
    public int grownBytes() {
        return window.capacity() - WINDOW;
    }

    public Path file() {
        return file;
    }

    public int segment() {
        return segment;
    }

    /**
     * Returns the file's length when it was opened, at most {@code MAX_FILE_BYTES}. The length falls when a read finds
     * that the file has been truncated.
     */
    public int length() {
        return length;
    }

    /** Returns the window. Any call that reads another part of the file replaces its content. */
    public UnsafeBuffer buffer() {
        return buffer;
    }

    /**
     * Returns the offset in {@link #buffer()} of the record at the file offset {@code payload}, and loads its header if
     * needed. The whole record is there after a successful {@link #isRecord} or {@link #computedCrc}.
     *
     * @throws IndexOutOfBoundsException when the header does not lie within the file
     */
    public int at(int payload) {
        if (!ensureLoaded(payload, Records.HEADER)) {
            throw new IndexOutOfBoundsException(payload + " of " + length + " bytes in " + file);
        }
        return payload - from;
    }

    /** Returns whether the window holds the byte at the file offset {@code position}. */
    public boolean isInWindow(int position) {
        return position >= from && position < to;
    }

    /**
     * Empties the window, so that the next access reads the file again and sees the records written since. The view
     * still ends at {@code length()}, even if the file has grown.
     */
    public void invalidateWindow() {
        to = from;
    }

    /** Returns false unless the {@code bytes} bytes at the file offset {@code position} lie within the file. */
    private boolean ensureLoaded(int position, int bytes) {
        return position >= from && position + bytes <= to
            || position >= 0 && bytes <= length - position && load(position, bytes);
    }

    /** Returns false, and lowers {@code length}, if the file ends before the wanted bytes do. */
    private boolean load(int position, int bytes) {
        // The window includes the word before position, because callers read a payload together with its word.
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

    /**
     * Returns the number of bytes read, or -1 at the file's end. An interrupt closes the channel, so the file is then
     * opened again. The interrupt flag is preserved.
     */
    private int read(int position) {
        final int filled = window.position();
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return disk.read(channel, window, position);
                } catch (ClosedByInterruptException e) {
                    interrupted |= Thread.interrupted();
                    window.position(filled); // the interrupt may have come after the bytes
                    channel = disk.open(file, StandardOpenOption.READ);
                }
            }
        } catch (IOException e) {
            if (!FileFailures.isDamage(e)) {
                throw new StorageException(file + " cannot be read at " + position + ": "
                    + FileFailures.explain(e, "check the disk and its rights, and try again"), e);
            }
            throw new UnreadableException(file, position, e);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Returns the 32 bits at the file offset {@code position}, which must be in the window. */
    private int word(int position) {
        return buffer.getInt(position - from, ByteOrder.LITTLE_ENDIAN);
    }

    /**
     * Finds the first payload whose word lies at or after {@code position}, and skips Chronicle's own data. A record in
     * the file's very first frame counts as invalid, since Chronicle's header belongs there.
     *
     * @param position the file offset of a frame's word
     * @return the payload's file offset, or {@link #NONE} at the file's end or an empty, incomplete or invalid frame
     */
    public int payloadFrom(int position) {
        int at = position;
        while (ensureLoaded(at, WORD)) {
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

    /** Returns the file offset of the segment's first payload, or {@link #NONE}. */
    public int firstPayload() {
        return payloadFrom(0);
    }

    /** Returns the file offset of the payload after the one at {@code payload}, or {@link #NONE}. */
    public int nextPayload(int payload) {
        return payloadFrom(wordAfter(payload));
    }

    /** Returns the file offset of the word that follows the payload at {@code payload}. */
    public int wordAfter(int payload) {
        return after(payload, framedLength(payload));
    }

    private static int after(int payload, int payloadLength) {
        return payload + payloadLength + 3 & ~3;
    }

    /** Returns the length in the word before {@code payload}, or 0 if that word lies outside the file. */
    private int framedLength(int payload) {
        return ensureLoaded(payload - WORD, WORD) ? word(payload - WORD) & LENGTH : 0;
    }

    /**
     * Returns whether the record at {@code payload} {@link #fits}, and its frame states the same length apart from
     * padding.
     */
    public boolean isFramed(int payload) {
        final long padding = fits(payload) ? framedLength(payload) - recordLength(payload) : NONE;
        return padding >= 0 && padding < WORD;
    }

    /** Returns whether the record at {@code payload} {@link #fits} and its checksum is right. */
    public boolean isRecord(int payload) {
        return fits(payload) && ensureLoaded(payload, (int) recordLength(payload))
            && Records.storedCrc(buffer, payload - from) == crc(payload);
    }

    /** Returns whether the header at {@code payload} states a possible length, which ends within the file. */
    public boolean fits(int payload) {
        return ensureLoaded(payload, Records.HEADER)
            && recordLength(payload) <= Math.min(length - payload, MAX_RECORD_BYTES);
    }

    /** Returns the length that the header at {@code payload} states. The header must be in the window. */
    private long recordLength(int payload) {
        return Records.recordLength(buffer, payload - from);
    }

    /**
     * Loads the record at {@code payload} and computes the checksum that it should carry. {@link #fits} must have just
     * returned true for it.
     */
    public int computedCrc(int payload) {
        if (!ensureLoaded(payload, (int) recordLength(payload))) {
            throw new UnreadableException(file, payload, new EOFException("the file ends at " + length + " now"));
        }
        return crc(payload);
    }

    /** Computes the checksum of the record at {@code payload}, all of which must be in the window. */
    private int crc(int payload) {
        return Records.crc(crc, summed, payload - from, (int) recordLength(payload));
    }

    /**
     * Searches for a record with {@code storeTag} and a right checksum, without trusting the framing. It tries only
     * offsets that are multiples of 4.
     *
     * @param from the file offset at which the search begins
     * @return the file offset of the first such record, or {@link #NONE}
     */
    public int search(int from, int storeTag) {
        for (int at = from + 3 & ~3; ensureLoaded(at, Records.HEADER); at += WORD) {
            if (word(at + Records.tagOffset()) == storeTag && isRecord(at)) {
                return at;
            }
        }
        return NONE;
    }

    /** Frees the window at once, which leaves {@code buffer()} empty. */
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
