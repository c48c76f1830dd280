package io.balsa.mmap.internal.writer;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Writes framed records into the current segment and forces them. Each {@code MmapConfig.Writer} has an implementation,
 * and both produce the same records at the same offsets. Only the
 * {@linkplain io.balsa.mmap.internal.tail.Progress writer} uses it.
 */
interface ActiveSegment extends Closeable {
    /** The usual maximum length of one write, in bytes. */
    int STEP_BYTES = 256 << 10;

    /** Returns how many bytes the caller is to gather for one write. Only a longer record may come in parts. */
    int stepBytes();

    /**
     * Switches to the segment {@code file} and forces all of it, including Chronicle's header and the file's size.
     * The call may be repeated after an open has failed.
     *
     * @param payload the offset of the segment's first record, which is already written
     * @param end the offset at which that record ends
     */
    void begin(Path file, int payload, int end) throws IOException;

    /**
     * Writes {@code bytes} at the file offset {@code position}. They are durable after the next {@link #writeAndForce}.
     */
    void write(ByteBuffer bytes, int position) throws IOException;

    /** Writes {@code bytes} at the file offset {@code position}, and makes them and all earlier writes durable. */
    void writeAndForce(ByteBuffer bytes, int position) throws IOException;

    /**
     * Checks that Chronicle can write the segment's end marker after the last record. All records must be durable. The
     * default checks nothing.
     */
    default void prepareEnd() throws IOException {
    }
}
