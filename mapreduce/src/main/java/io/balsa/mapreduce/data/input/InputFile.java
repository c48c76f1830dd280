package io.balsa.mapreduce.data.input;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.Arrays;
import java.util.Optional;

import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.task.FileStamp;
import io.balsa.mapreduce.task.Split;

/** An open input file, known by its first bytes and not by its name. */
final class InputFile implements AutoCloseable {
    /** How much of a file is looked at to tell what it is. Stamps hold a checksum of as much, so it must stay. */
    static final int HEAD = 1 << 16;

    private final InputFiles files;
    private final String name;
    private final long least;
    private final long most;
    private Window window = new Window(Window.Source.UNCOUNTED);
    /** The first bytes as they are stored. */
    private byte[] first = {};
    private byte[] head = {};
    private Optional<Packing> packing = Optional.empty();
    private TextKind kind;
    /** What follows the head, unpacked; or what {@link #from} has opened further on. */
    private InputStream rest;

    private InputFile(InputFiles files, String name, long least, long most) throws IOException {
        this.files = files;
        this.name = name;
        this.least = least;
        this.most = most;
        rest = stored(0);
    }

    /** Opens the file of a split, and fails if it differs from what was submitted. */
    static InputFile open(InputFiles files, Split split, JobSpec spec, Window.Source windows) throws IOException {
        return openStored(files, split).recognize(spec, windows);
    }

    /** Opens the first {@code length} bytes of a file, or as many as it has. */
    static InputFile open(InputFiles files, String name, long length, JobSpec spec, Window.Source windows)
        throws IOException {
        return new InputFile(files, name, 0, length).begin(Optional.empty()).recognize(spec, windows);
    }

    /** Fails if the file of a split differs from what was submitted. It unpacks nothing, and so needs no window. */
    static void checkUnchanged(InputFiles files, Split split) throws IOException {
        openStored(files, split).close();
    }

    private static InputFile openStored(InputFiles files, Split split) throws IOException {
        if (split.stamp().isEmpty()) {
            return new InputFile(files, split.file(), split.to(), Long.MAX_VALUE).begin(Optional.empty());
        }
        final FileStamp stamp = split.stamp().get();
        final InputFile file;
        try {
            file = new InputFile(files, split.file(), stamp.length(), stamp.length());
        } catch (final IOException e) {
            Stamps.check(files, split.file(), stamp); // which may know a better reason
            throw e;
        }
        return file.begin(split.stamp());
    }

    private InputStream stored(long position) throws IOException {
        return new SubmittedBytes(files.open(name, position), position, least, most);
    }

    private InputFile begin(Optional<FileStamp> stamp) throws IOException {
        try {
            if (stamp.isPresent()) {
                Stamps.check(files, name, stamp.get()); // once it is open: until then NFS may tell a cached length
            }
            first = read((int) Math.min(HEAD, most));
            if (stamp.isPresent()) {
                Stamps.checkHead(first, stamp.get());
            }
            head = first;
            return this;
        } catch (final IOException | RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    private InputFile recognize(JobSpec spec, Window.Source windows) throws IOException {
        try {
            if (!spec.encoding().equals(JobSpec.NO_ENCODING)) {
                packing = Packing.of(first)
                    .or(() -> spec.followsHadoop() ? Packing.ofHadoop(name, first, spec.format()) : Optional.empty());
            }
            if (packing.isPresent()) {
                window = new Window(windows);
                rest = packing.get().open(from(0), window);
                head = rest.readNBytes(HEAD);
            }
            kind = TextKind.of(head, spec);
            return this;
        } catch (final IOException | RuntimeException | Error e) {
            close(); // unpackers hold memory outside the heap
            throw e;
        }
    }

    private byte[] read(int length) throws IOException {
        final byte[] bytes = new byte[length];
        final int count = rest.readNBytes(bytes, 0, length);
        return count == length ? bytes : Arrays.copyOf(bytes, count);
    }

    boolean isPacked() {
        return packing.isPresent();
    }

    boolean isPackedByHadoop() {
        return packing.filter(Packing::isOfHadoop).isPresent();
    }

    /** Tells whether all stored bytes were read when the file was opened. */
    boolean isInMemory() {
        return first.length == most;
    }

    /** Returns the first bytes as they are stored. */
    byte[] first() {
        return first;
    }

    /** Returns the first bytes, unpacked. */
    byte[] head() {
        return head;
    }

    TextKind kind() {
        return kind;
    }

    /** Returns the file's bytes, unpacked, from {@code position} on; that of a packed file must be 0. Call it once. */
    InputStream from(long position) throws IOException {
        if (position > head.length) {
            rest.close();
            rest = stored(position);
            return rest;
        }
        return new SequenceInputStream(new ByteArrayInputStream(head, (int) position, head.length), rest);
    }

    @Override
    public void close() throws IOException {
        try {
            rest.close();
        } finally {
            window.release();
        }
    }
}
