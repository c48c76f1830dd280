package io.balsa.mapreduce.data.input;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

import io.balsa.mapreduce.JobSpec;

/**
 * How a file's text is written.
 *
 * @param charset its encoding: what its byte order mark says, else the job, else UTF-8
 * @param mark    the length of its byte order mark, 0 without one
 * @param endsWithCr whether lines end with a carriage return alone, as old programs for the Mac write them
 * @param doubt   why it may be no text, or text in another encoding, in one clause; empty if nothing speaks for it
 */
record TextKind(Charset charset, int mark, boolean endsWithCr, String doubt) {
    private static final TextKind BYTES = new TextKind(StandardCharsets.UTF_8, 0, false, "");
    /** Longest first: one begins as another does. */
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

    /** Tells it by the first bytes of the unpacked file. */
    static TextKind of(byte[] head, JobSpec spec) {
        if (spec.encoding().equals(JobSpec.NO_ENCODING)) {
            return BYTES;
        }
        for (final ByteOrderMark mark : MARKS) {
            if (mark.isAt(head)) {
                final Charset charset = Charset.forName(mark.charset);
                return new TextKind(charset, mark.bytes.length, hasOnlyCr(head, charset), "");
            }
        }
        final int[] zeros = countZeros(head);
        final boolean littleEndian = zeros[1] >= zeros[0];
        final Charset charset = spec.encoding().isEmpty() ? StandardCharsets.UTF_8
            : ordered(Charset.forName(spec.encoding()), littleEndian);
        if (!charset.equals(StandardCharsets.UTF_8) || zeros[0] + zeros[1] == 0) {
            return new TextKind(charset, 0, hasOnlyCr(head, charset), "");
        }
        final boolean wide = Math.max(zeros[0], zeros[1]) > head.length / 4 && Math.min(zeros[0], zeros[1]) == 0;
        return new TextKind(charset, 0, false, wide
            ? "looks like UTF-16 without a byte order mark; if it is, give --encoding UTF-16"
                + (littleEndian ? "LE" : "BE")
            : "looks like binary data and not like text; give --encoding none if the job reads such data");
    }

    /** Whether its bytes can be given to the job as they lie in the file, but for the byte order mark. */
    boolean isPlain() {
        return charset.equals(StandardCharsets.UTF_8) && !endsWithCr;
    }

    /** Returns the bytes that stand for a character in this encoding. */
    static byte[] unit(char character, Charset charset) {
        return charset.canEncode() ? String.valueOf(character).getBytes(charset) : new byte[] {(byte) character};
    }

    /** Those at even places, and those at odd ones. */
    private static int[] countZeros(byte[] head) {
        final int[] zeros = new int[2];
        for (int i = 0; i < head.length; i++) {
            zeros[i & 1] += head[i] == 0 ? 1 : 0;
        }
        return zeros;
    }

    /** Without a mark, the encodings that leave the order of bytes open are settled by where the zeros are. */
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
        // The last one may be followed by a line feed that is not in the head.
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
