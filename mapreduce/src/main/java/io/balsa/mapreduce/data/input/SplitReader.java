package io.balsa.mapreduce.data.input;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

import io.balsa.mapreduce.InputFormat;
import io.balsa.mapreduce.InputRecord;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.task.Split;
import io.balsa.mapreduce.task.TaskControl;
import io.balsa.mapreduce.task.TaskException;
import io.balsa.mapreduce.task.TaskFailed;

/**
 * Cuts splits into records, a little of one in memory at a time. A line belongs to the split in which it begins:
 * a reader passes over the line that began before its split, and reads the last one to its end, beyond its split.
 */
public final class SplitReader {
    /** Small enough to stay in a processor's own cache from reading to counting. */
    private static final int CHUNK = 1 << 18;
    private static final int LEAST_CHUNK = 1 << 16;
    /** Bytes behind the last one read that exist, so that words near the end can be loaded eight bytes at a time. */
    private static final int SLACK = Long.BYTES;
    /** A split that nobody cuts ends with its file. */
    private static final long NO_END = Long.MAX_VALUE;

    private final InputFiles files;
    private final JobSpec spec;
    private final InputFormat format;
    private final long memory;
    private final TaskControl control;
    private final InputRecord record;
    private byte[] buffer;
    private Split split;
    /** Where in the file the buffer begins. */
    private long position;
    private int filled;
    private boolean ended;
    /** The length of the file's byte order mark. */
    private int mark;
    private Decoding decoding;

    /** Bytes of a task's memory that its reader may take; the rest is for pairs. */
    public static long memoryOf(JobSpec spec) {
        return spec.format() == InputFormat.WHOLE_FILES ? spec.taskMemory() / 2 : spec.taskMemory() / 4;
    }

    public SplitReader(InputFiles files, JobSpec spec, TaskControl control) {
        this.files = files;
        this.spec = spec;
        this.control = control;
        format = spec.format();
        record = new InputRecord(spec.inputFolder());
        memory = memoryOf(spec);
        buffer = new byte[Math.clamp(memory / 2, LEAST_CHUNK, CHUNK) + SLACK];
    }

    /** Returns the submitted bytes of a whole file if its records are those, checked as {@link #read} does. */
    public static Optional<byte[]> plainBytesOf(Split whole, JobSpec spec, boolean typed)
        throws IOException, TaskFailed {
        try (InputFile input = open(InputFiles.LOCAL, whole, spec, Window.Source.UNCOUNTED)) {
            if (!input.kind().isPlain() || input.kind().mark() > 0 || input.isPacked()) {
                return Optional.empty();
            }
            final byte[] bytes =
                Arrays.copyOf(Files.readAllBytes(Path.of(whole.file())), Math.toIntExact(whole.length()));
            checkUnchanged(InputFiles.LOCAL, whole);
            new Decoding(InputFiles.LOCAL, spec, whole, input.kind(), typed).check(bytes, 0, bytes.length, 0);
            return Optional.of(bytes);
        }
    }

    /**
     * Gives all records of a split to {@code consumer}; a last line without an end is one too. The next call overwrites
     * their bytes.
     *
     * @param typed whether the job's mapper is a {@code Mapper}, which takes its records for text
     * @return a line about bytes that are not of the encoding, where they do not fail the job
     * @throws IOException if the file cannot be read, or differs from what was submitted
     */
    public Optional<String> read(Split next, boolean typed, RecordConsumer consumer) throws IOException, TaskException {
        split = next;
        position = 0;
        filled = 0;
        ended = false;
        try (InputFile file = open(files, split, spec, control::reserveWindow)) {
            decoding = new Decoding(files, spec, split, file.kind(), typed);
            // If an older program has cut a packed file, the task that reads its beginning reads it all.
            if (!file.isPacked() || split.from() == 0) {
                read(file, consumer);
            }
            if (split.stamp().isPresent() && !file.isInMemory()) {
                checkUnchanged(files, split);
            }
        }
        return decoding.warning();
    }

    /** Fails if the file of a split differs from what was submitted: it may have changed while it was read. */
    private static void checkUnchanged(InputFiles files, Split split) throws IOException {
        try {
            InputFile.checkUnchanged(files, split);
        } catch (final IOException e) {
            throw withName(split, e);
        }
    }

    private void read(InputFile file, RecordConsumer consumer) throws IOException, TaskException {
        final TextKind kind = file.kind();
        mark = kind.mark();
        final boolean whole = file.isPacked() || Splits.isWhole(spec);
        final long to = whole ? NO_END : split.to();
        if (format == InputFormat.WHOLE_FILES) {
            readWhole(input(file, 0), kind, consumer);
        } else if (kind.isPlain()) {
            // One byte earlier: if that ends a line, the next one is ours.
            position = whole ? 0 : Math.max(0, split.from() - 1);
            readLines(input(file, position), to, consumer);
        } else {
            final DecodedLines lines =
                new DecodedLines(split, kind, decoding, record, format == InputFormat.BLOCKS, (int) (memory / 2));
            lines.read(input(file, lines.start()), to, consumer);
        }
    }

    private static InputFile open(InputFiles files, Split split, JobSpec spec, Window.Source windows)
        throws IOException {
        try {
            return InputFile.open(files, split, spec, windows);
        } catch (final IOException e) {
            throw withName(split, e);
        }
    }

    private static IOException withName(Split split, IOException e) {
        return e instanceof NoSuchFileException ? e : TaskInput.unreadable(split.file(), e);
    }

    private TaskInput input(InputFile file, long from) throws IOException {
        try {
            return new TaskInput(file.from(from), file.isPacked() || file.isInMemory(), split.file(), control);
        } catch (final IOException e) {
            throw TaskInput.unreadable(split.file(), e);
        }
    }

    private void readWhole(TaskInput in, TextKind kind, RecordConsumer consumer) throws IOException, TaskException {
        do {
            fill(in);
            if (!ended) {
                grow("file " + split.file());
            }
        } while (!ended);
        if (kind.charset().equals(StandardCharsets.UTF_8)) {
            decoding.check(buffer, mark, filled, 0);
            consumer.accept(record.wrap(split.file(), mark, buffer, mark, filled - mark));
        } else {
            final byte[] text = decoding.convert(buffer, mark, filled, 0);
            consumer.accept(record.wrap(split.file(), mark, text, 0, text.length));
        }
        consumer.buffersChange();
    }

    private void readLines(TaskInput in, long to, RecordConsumer consumer) throws IOException, TaskException {
        int start = 0;
        boolean skipping = position < split.from();
        while (true) {
            fill(in);
            if (skipping) {
                final int newline = Newlines.first(buffer, 0, filled);
                if (newline < 0 && !ended) {
                    position += filled;
                    filled = 0;
                    continue;
                }
                start = newline < 0 ? filled : newline + 1;
                skipping = false;
            }
            if (position + start >= to) {
                return;
            }
            final int end = endOfLines(start, to);
            if (end > start) {
                emit(start, end, consumer);
            }
            if ((ended && end == filled) || position + end >= to) {
                return;
            }
            consumer.buffersChange();
            System.arraycopy(buffer, end, buffer, 0, filled - end);
            position += end;
            filled -= end;
            start = 0;
            if (filled == buffer.length - SLACK) {
                grow("the line at " + split.file() + ":" + position);
            }
        }
    }

    /** Where the last line that is in the buffer as a whole, and begins before {@code to}, ends; 0 if there is none. */
    private int endOfLines(int start, long to) {
        if (to - position <= filled) {
            final int newline = Newlines.first(buffer, Math.max(start, (int) (to - position) - 1), filled);
            if (newline >= 0) {
                return newline + 1;
            }
            if (ended) {
                return filled;
            }
        } else if (ended) {
            return filled;
        }
        return Math.max(start, Newlines.last(buffer, start, filled) + 1);
    }

    private void emit(int from, int end, RecordConsumer consumer) throws IOException, TaskException {
        final int start = position + from == 0 ? mark : from;
        if (start == end) {
            return; // nothing but a byte order mark
        }
        decoding.check(buffer, start, end, position);
        if (format == InputFormat.BLOCKS) {
            consumer.accept(record.wrap(split.file(), position + start, buffer, start, end - start));
            return;
        }
        int line = start;
        while (line < end) {
            final int newline = Newlines.first(buffer, line, end);
            final int lineEnd = newline < 0 ? end : newline;
            final boolean carriageReturn = newline > line && buffer[lineEnd - 1] == '\r';
            consumer.accept(record.wrap(split.file(), position + line, buffer, line,
                lineEnd - line - (carriageReturn ? 1 : 0)));
            line = lineEnd + 1;
        }
    }

    private void fill(TaskInput in) throws IOException {
        while (!ended && filled < buffer.length - SLACK) {
            final int count = in.read(buffer, filled, buffer.length - SLACK - filled);
            if (count < 0) {
                ended = true;
            } else {
                filled += count;
            }
        }
    }

    private void grow(String what) throws IOException {
        final long capacity = Math.min(2L * buffer.length, memory);
        if (capacity <= buffer.length) {
            throw new IOException(what + " is longer than the " + (buffer.length - SLACK)
                + " bytes that a task has for it; give tasks more memory");
        }
        buffer = Arrays.copyOf(buffer, (int) capacity);
    }
}
