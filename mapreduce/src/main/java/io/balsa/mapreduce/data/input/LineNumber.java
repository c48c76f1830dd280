package io.balsa.mapreduce.data.input;

import java.io.IOException;
import java.io.InputStream;

import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.task.MemoryBudget.Reservation;

/** Says in which line of a file a position is, for people who look there with an editor. */
public final class LineNumber {
    /** Further inside a file its position must do: the file is read again up to there. */
    private static final long FARTHEST = 64 << 20;
    private static final long MAX_WINDOW = 8 << 20;

    private LineNumber() {
    }

    /** Returns {@code FILE, line N}, or {@code FILE, byte N} where counting lines would take long or much memory. */
    public static String describe(InputFiles files, String file, long position, JobSpec spec) {
        if (position <= FARTHEST) {
            try (InputFile input = InputFile.open(files, file, Long.MAX_VALUE, spec, LineNumber::smallWindow)) {
                return file + ", line " + (1 + ends(input, position));
            } catch (final IOException e) {
                // it is gone, or its window is large: then its position is all that can be told
            }
        }
        return file + ", byte " + position;
    }

    /** The task has the file open already, so it would wait for itself if it reserved a second window. */
    private static Reservation smallWindow(long bytes) throws IOException {
        if (bytes > MAX_WINDOW) {
            throw new IOException("a second window of " + bytes + " bytes may not fit");
        }
        return Reservation.NONE;
    }

    private static long ends(InputFile input, long position) throws IOException {
        final byte end = (byte) (input.kind().endsWithCr() ? '\r' : '\n');
        final int unit = TextKind.unit('\n', input.kind().charset()).length;
        final byte[] bytes = new byte[1 << 16];
        final InputStream in = input.from(0);
        long ends = 0;
        long left = position;
        while (left > 0) {
            final int count = in.readNBytes(bytes, 0, (int) Math.min(left, bytes.length));
            if (count == 0) {
                break;
            }
            for (int at = 0; at + unit <= count; at += unit) {
                ends += isEnd(bytes, at, unit, end) ? 1 : 0;
            }
            left -= count;
        }
        return ends;
    }

    private static boolean isEnd(byte[] bytes, int at, int unit, byte end) {
        int sum = 0;
        boolean found = false;
        for (int i = at; i < at + unit; i++) {
            sum += bytes[i] & 0xff;
            found |= bytes[i] == end;
        }
        return found && sum == end;
    }
}
