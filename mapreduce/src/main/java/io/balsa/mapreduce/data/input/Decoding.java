package io.balsa.mapreduce.data.input;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.task.FileStamp;
import io.balsa.mapreduce.task.Split;
import io.balsa.mapreduce.task.TaskFailed;

/**
 * Finds the bytes of a split that are not of its encoding. They fail a {@linkplain JobSpec#isStrict strict} job, and
 * any other job gets a warning. Text is checked where it is converted, and as UTF-8 for a <em>text job</em>: one that
 * has a typed mapper, or names its encoding.
 */
final class Decoding {
    private static final char REPLACED = '\uFFFD';

    private final InputFiles files;
    private final JobSpec spec;
    private final Split split;
    private final TextKind kind;
    private final boolean checksUtf8;
    private Optional<String> warning = Optional.empty();

    /** @param typed whether the job's mapper is a {@code Mapper} */
    Decoding(InputFiles files, JobSpec spec, Split split, TextKind kind, boolean typed) {
        this.files = files;
        this.spec = spec;
        this.split = split;
        this.kind = kind;
        checksUtf8 = !spec.encoding().equals(JobSpec.NO_ENCODING)
            && (spec.isStrict() ? typed || !spec.encoding().isEmpty() : spec.mapperCommand().isEmpty());
    }

    Optional<String> warning() {
        return warning;
    }

    /** Checks whole lines of UTF-8 in place. The array begins at {@code position} of the file. */
    void check(byte[] bytes, int from, int to, long position) throws IOException, TaskFailed {
        if (checksUtf8 && warning.isEmpty()) {
            // ASCII in UTF-16 is valid UTF-8, and would be read letter by letter.
            if (position + from == 0 && to > 1 && (bytes[0] == 0 || bytes[1] == 0)) {
                onZeroAtStart();
                return;
            }
            final int malformed = Utf8.firstMalformed(bytes, from, to);
            if (malformed >= 0) {
                onMalformed(ByteBuffer.wrap(bytes, malformed, to - malformed), position);
            }
        }
    }

    /** Returns whole lines as UTF-8, in a new array. The given one begins at {@code position} of the file. */
    byte[] convert(byte[] bytes, int from, int to, long position) throws IOException, TaskFailed {
        if (spec.isStrict() && kind.charset().equals(StandardCharsets.UTF_8)) {
            check(bytes, from, to, position);
            return Arrays.copyOfRange(bytes, from, to);
        }
        final String text = new String(bytes, from, to - from, kind.charset());
        // The constructor is faster than a decoder, which must only tell a replacement from a U+FFFD of the file.
        if (warning.isEmpty() && text.indexOf(REPLACED) >= 0) {
            final ByteBuffer rest = ByteBuffer.wrap(bytes, from, to - from);
            try {
                kind.charset().newDecoder().decode(rest);
            } catch (final CharacterCodingException e) {
                onMalformed(rest, position);
            }
        }
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private void onZeroAtStart() throws TaskFailed {
        final String what = split.file() + " has a zero byte at its start, which UTF-8 text has not; give its "
            + "--encoding, such as UTF-16LE, or none for raw bytes";
        if (spec.isStrict()) {
            throw TaskFailed.ofBadInput(what);
        }
        warning = Optional.of(what);
    }

    /** @param rest the bytes from the first malformed one on, in an array that begins at {@code position} */
    private void onMalformed(ByteBuffer rest, long position) throws IOException, TaskFailed {
        final long at = position + rest.position();
        if (isCutBySubmission(rest, position)) {
            return;
        }
        final String what = LineNumber.describe(files, split.file(), at, spec) + " has bytes that are not "
            + kind.charset();
        if (!spec.isStrict()) {
            warning = Optional.of(what + ", and letters are lost; give --encoding, such as windows-1252");
            return;
        }
        throw TaskFailed.ofBadInput(what + (kind.mark() > 0
            ? ", which its byte order mark names; repair the file, or give --encoding none for raw bytes"
            : "; give the file's --encoding, such as windows-1252, or none for raw bytes"));
    }

    /** Tells whether the bytes begin a character whose end a growing file has got after the job's submission. */
    private boolean isCutBySubmission(ByteBuffer rest, long position) throws IOException {
        final long end = position + rest.limit();
        return end == split.stamp().map(FileStamp::length).orElse(-1L)
            && kind.charset().newDecoder().decode(rest, CharBuffer.allocate(2), false).isUnderflow()
            && files.status(split.file()).filter(file -> file.length() > end).isPresent();
    }
}
