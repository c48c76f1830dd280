package io.balsa.mapreduce.data.input;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

import io.balsa.mapreduce.internal.JobSpec;

/**
 * Describes the encoding and the line ends of an input file.
 *
 * @param charset its encoding: what its byte order mark says, else the job, else UTF-8
 * @param mark    the length of its byte order mark, 0 without one
 * @param endsWithCr whether lines end with a carriage return alone, as old programs for the Mac write them
 */
record TextKind(Charset charset, int mark, boolean endsWithCr) {
    private static final TextKind BYTES = new TextKind(StandardCharsets.UTF_8, 0, false);
    /** The longest come first, since the byte order mark of UTF-32LE begins with that of UTF-16LE. */
    private static final ByteOrderMark[] MARKS = {
        new ByteOrderMark("UTF-32LE", 0xff, 0xfe, 0, 0), new ByteOrderMark("UTF-32BE", 0, 0, 0xfe, 0xff),
        new ByteOrderMark("UTF-8", 0xef, 0xbb, 0xbf), new ByteOrderMark("UTF-16LE", 0xff, 0xfe),
        new ByteOrderMark("UTF-16BE", 0xfe, 0xff)};

    /** A byte order mark. */
    private record ByteOrderMark(String charset, int... bytes) {
        boolean isAt(byte[] head) {
            for (int i = 0; i < bytes.length; i++) {
                if (i >= head.length || (head[i] & 0xff) != bytes[i]) {
                    return false;
                }
            }
            return true;
        }
    }

    /** Detects the kind of text from {@code head}, the first bytes of the decompressed file. */
    static TextKind of(byte[] head, JobSpec spec) {
        if (spec.encoding().equals(JobSpec.NO_ENCODING)) {
            return BYTES;
        }
        for (final ByteOrderMark mark : MARKS) {
            if (mark.isAt(head)) {
                final Charset charset = Charset.forName(mark.charset);
                return new TextKind(charset, mark.bytes.length, hasOnlyCr(head, charset));
            }
        }
        final int[] zeros = countZeros(head);
        final Charset charset = spec.encoding().isEmpty() ? StandardCharsets.UTF_8
            : ordered(Charset.forName(spec.encoding()), zeros[1] >= zeros[0]);
        // Among zeros, the byte of a carriage return ends no line.
        final boolean isData = charset.equals(StandardCharsets.UTF_8) && zeros[0] + zeros[1] > 0;
        return new TextKind(charset, 0, !isData && hasOnlyCr(head, charset));
    }

    /** Tells whether the job can take the bytes after the byte order mark without a conversion. */
    boolean isPlain() {
        return charset.equals(StandardCharsets.UTF_8) && !endsWithCr;
    }

    /** Returns the bytes that stand for a character in this encoding. */
    static byte[] unit(char character, Charset charset) {
        return charset.canEncode() ? String.valueOf(character).getBytes(charset) : new byte[] {(byte) character};
    }

    /** Counts the zero bytes at even offsets (element 0) and at odd offsets (element 1). */
    private static int[] countZeros(byte[] head) {
        final int[] zeros = new int[2];
        for (int i = 0; i < head.length; i++) {
            zeros[i & 1] += head[i] == 0 ? 1 : 0;
        }
        return zeros;
    }

    /** Returns UTF-16 or UTF-32 with the given byte order, and any other {@code charset} unchanged. */
    private static Charset ordered(Charset charset, boolean littleEndian) {
        return switch (charset.name()) {
            case "UTF-16", "UTF-32" -> Charset.forName(charset.name() + (littleEndian ? "LE" : "BE"));
            default -> charset;
        };
    }

    private static boolean hasOnlyCr(byte[] head, Charset charset) {
        final byte[] lf = unit('\n', charset);
        final byte[] cr = unit('\r', charset);
        boolean found = false;
        // The last character is skipped, since a line feed may follow it beyond the head.
        for (int i = 0; i + 2 * cr.length <= head.length; i += cr.length) {
            if (isAt(head, i, lf) || isAt(head, i + cr.length, lf)) {
                return false;
            }
            found |= isAt(head, i, cr);
        }
        return found;
    }

    static boolean isAt(byte[] bytes, int at, byte[] unit) {
        for (int i = 0; i < unit.length; i++) {
            if (bytes[at + i] != unit[i]) {
                return false;
            }
        }
        return true;
    }
}
