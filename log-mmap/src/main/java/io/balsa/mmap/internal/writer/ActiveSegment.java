package io.balsa.mmap.internal.writer;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Brings framed records into the segment in use and forces them, in one of the ways of {@code MmapConfig.Writer}. Both
 * put the same bytes at the same places. Belongs to the log thread.
 */
interface ActiveSegment extends Closeable {
    /** How many bytes are written at once, as a rule. */
    int STEP_BYTES = 256 << 10;

    /** Returns how many bytes the caller is to gather for one write. Only a longer record may come in parts. */
    int stepBytes();

    /**
     * Goes over to another segment and forces all of it, the library's header and the file's size too.
     *
     * @param payload where its first record lies
     * @param end     where that record ends
     */
    void begin(Path file, int payload, int end) throws IOException;

    /** Writes bytes to a place in the file; they are durable after the next {@link #writeAndForce}. */
    void write(ByteBuffer bytes, int position) throws IOException;

    /** Writes bytes to a place in the file, and makes them durable and all that was written before. */
    void writeAndForce(ByteBuffer bytes, int position) throws IOException;

    /** Checks the place behind the records, which are all durable, before the library marks the segment's end there. */
    default void prepareEnd() throws IOException {
    }
}
