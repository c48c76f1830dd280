package io.balsa.mapreduce.wire;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Writes a worker's name behind a Renew, and the list of workers behind a Seen. A name is a byte for its length, and
 * printable ASCII. The list is an int32 for its length, and for each worker the int32s {@code running} and
 * {@code failed}, the int64 {@code silentMs}, and the name.
 */
final class WorkersCodec {
    private static final Pattern UNPRINTABLE = Pattern.compile("\\P{Graph}");
    private static final int FIGURES_BYTES = 2 * Integer.BYTES + Long.BYTES;

    private WorkersCodec() {
    }

    /** Writes a name, or its start, and returns the number of bytes. */
    static int putName(String name, ExpandableArrayBuffer buffer, int at) {
        final byte[] bytes = name.getBytes(US_ASCII);
        final int length = Math.min(bytes.length, Byte.MAX_VALUE);
        buffer.putByte(at, (byte) length);
        buffer.putBytes(at + 1, bytes, 0, length);
        return 1 + length;
    }

    /** Reads a name, with one character for each byte. It is safe to print. */
    static String getName(DirectBuffer buffer, int at, int end) {
        final int length = buffer.getByte(at);
        Layout.require(length >= 0 && length < end - at);
        final byte[] bytes = new byte[length];
        buffer.getBytes(at + 1, bytes);
        return UNPRINTABLE.matcher(new String(bytes, US_ASCII)).replaceAll("?");
    }

    /** Writes the list, and returns the number of bytes. */
    static int putList(List<WorkerStatus> workers, ExpandableArrayBuffer buffer, int from) {
        buffer.putInt(from, workers.size(), LITTLE_ENDIAN);
        int at = from + Integer.BYTES;
        for (final WorkerStatus worker : workers) {
            buffer.putInt(at, worker.running(), LITTLE_ENDIAN);
            buffer.putInt(at + Integer.BYTES, worker.failed(), LITTLE_ENDIAN);
            buffer.putLong(at + 2 * Integer.BYTES, worker.silentMs(), LITTLE_ENDIAN);
            at += FIGURES_BYTES + putName(worker.name(), buffer, at + FIGURES_BYTES);
        }
        return at - from;
    }

    static List<WorkerStatus> getList(DirectBuffer buffer, int from, int end) {
        Layout.require(end - from >= Integer.BYTES);
        final List<WorkerStatus> workers = new ArrayList<>();
        int at = from + Integer.BYTES;
        for (int left = buffer.getInt(from, LITTLE_ENDIAN); left != 0; left--) {
            Layout.require(end - at > FIGURES_BYTES);
            final String name = getName(buffer, at + FIGURES_BYTES, end);
            workers.add(new WorkerStatus(name, buffer.getInt(at, LITTLE_ENDIAN),
                buffer.getInt(at + Integer.BYTES, LITTLE_ENDIAN),
                buffer.getLong(at + 2 * Integer.BYTES, LITTLE_ENDIAN)));
            at += FIGURES_BYTES + 1 + name.length();
        }
        return workers;
    }
}
