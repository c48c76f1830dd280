package io.balsa.mapreduce.data.input;

import java.io.IOException;
import java.util.Arrays;

import io.balsa.mapreduce.InputFormat;
import io.balsa.mapreduce.InputRecord;
import io.balsa.mapreduce.task.Split;
import io.balsa.mapreduce.task.TaskException;

/**
 * Reads the lines of text that is not UTF-8, or whose lines end with carriage returns, and gives them to the job as it
 * expects them. Each line is a record, in {@link InputFormat#BLOCKS} with its end: so positions are those of the file,
 * wherever a split begins.
 */
final class DecodedLines {
    private final Split split;
    private final TextKind kind;
    private final Decoding decoding;
    private final boolean withEnds;
    private final int most;
    private final byte[] lf;
    private final byte[] cr;
    private final InputRecord record;
    private byte[] buffer;
    /** Where in the file the buffer begins. */
    private long position;
    private int filled;
    private boolean ended;

    /**
     * @param record   is given to the consumer again and again
     * @param withEnds whether records keep their line ends
     * @param most     how long a line may be
     */
    DecodedLines(Split split, TextKind kind, Decoding decoding, InputRecord record, boolean withEnds, int most) {
        this.record = record;
        this.split = split;
        this.kind = kind;
        this.decoding = decoding;
        this.most = most;
        this.withEnds = withEnds;
        lf = TextKind.unit('\n', kind.charset());
        cr = TextKind.unit('\r', kind.charset());
        buffer = new byte[Math.min(most, 1 << 16)];
    }

    /** Returns where reading must begin: at a whole character that lies before the split. */
    long start() {
        return Math.max(0, split.from() - 1) / lf.length * lf.length;
    }

    /** @param to a line that begins here or behind is not read */
    void read(TaskInput in, long to, RecordConsumer consumer) throws IOException, TaskException {
        position = start();
        boolean own = split.from() == 0;
        int line = 0;
        int at = 0;
        fill(in);
        while (position + line < to || !own) {
            final int end = end(at);
            if (end >= 0) {
                if (own) {
                    give(line, end, consumer);
                }
                own = true;
                line = end;
                at = end;
            } else if (ended) {
                if (own && position + filled > kind.mark() && line < filled) {
                    give(line, filled, consumer);
                }
                return;
            } else {
                at = Math.max(line, (filled - 2 * lf.length) / lf.length * lf.length) - line;
                System.arraycopy(buffer, line, buffer, 0, filled - line);
                position += line;
                filled -= line;
                line = 0;
                if (filled == buffer.length) {
                    grow();
                }
                fill(in);
            }
        }
    }

    /** Returns the place behind the first line end that is in the buffer as a whole, -1 if there is none. */
    private int end(int from) {
        final int unit = lf.length;
        for (int at = from; at + unit <= filled; at += unit) {
            if (TextKind.isAt(buffer, at, lf)) {
                return at + unit;
            }
            if (kind.endsWithCr() && TextKind.isAt(buffer, at, cr)) {
                if (at + 2 * unit <= filled) {
                    return TextKind.isAt(buffer, at + unit, lf) ? at + 2 * unit : at + unit;
                }
                return ended ? at + unit : -1;
            }
        }
        return -1;
    }

    private void give(int start, int to, RecordConsumer consumer) throws IOException, TaskException {
        final int from = position + start == 0 ? kind.mark() : start;
        final byte[] line = decoding.convert(buffer, from, to, position);
        int length = line.length;
        final boolean hasLf = length > 0 && line[length - 1] == '\n';
        if (hasLf) {
            length--;
        }
        if ((hasLf || kind.endsWithCr()) && length > 0 && line[length - 1] == '\r') {
            length--;
        }
        if (withEnds && length < line.length) {
            line[length++] = '\n';
        }
        consumer.accept(record.wrap(split.file(), position + from, line, 0, length));
        consumer.buffersChange();
    }

    private void fill(TaskInput in) throws IOException {
        while (!ended && filled < buffer.length) {
            final int count = in.read(buffer, filled, buffer.length - filled);
            ended = count < 0;
            filled += Math.max(0, count);
        }
    }

    private void grow() throws IOException {
        if (buffer.length >= most) {
            throw new IOException("the line at " + split.file() + ":" + position + " is longer than the " + most
                + " bytes that a task has for it; give tasks more memory");
        }
        buffer = Arrays.copyOf(buffer, (int) Math.min(2L * buffer.length, most));
    }
}
