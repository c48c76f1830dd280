package io.balsa.mmap.internal.snapshot;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Objects;

import io.balsa.mmap.internal.snapshot.SnapshotFormat.Digest;
import io.balsa.mmap.internal.snapshot.SnapshotFormat.Footer;
import io.balsa.mmap.internal.snapshot.SnapshotFormat.Header;
import io.balsa.mmap.internal.snapshot.SnapshotFormat.Summary;
import org.agrona.BufferUtil;

/** Takes a state as a stream of bytes and writes it as {@link SnapshotFormat} draws it. */
public final class SnapshotWriter extends OutputStream {
    private static final int STAGED_BYTES = SnapshotFormat.CHUNK_BYTES / 64;

    private final Header header;
    private final PacedFile file;
    private final Digest digest = new Digest();
    /** Gathers short writes on the heap, so that they need no lock. */
    private final ByteBuffer staged = SnapshotFormat.buffer(STAGED_BYTES);
    /**
     * Direct memory, which {@link #release} frees; null before the first use. The monitor guards it, since a thread of
     * a failed view may still be writing then.
     */
    private ByteBuffer chunk;
    private long chunks;
    private long stateBytes;
    private boolean finished;
    private IOException failure;

    public SnapshotWriter(Header header, PacedFile file) throws IOException {
        this.header = header;
        this.file = file;
        final ByteBuffer bytes = header.encode();
        digest.header(bytes);
        file.write(bytes);
    }

    @Override
    public void write(int oneByte) throws IOException {
        requireOpen();
        staged.put((byte) oneByte);
        drainIfFull();
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, source.length);
        requireOpen();
        int from = offset;
        int left = length;
        while (left > 0) {
            final int taken = Math.min(left, staged.remaining());
            staged.put(source, from, taken);
            from += taken;
            left -= taken;
            drainIfFull();
        }
    }

    /** Says again that the disk failed: whoever writes a state may have made something else of it, or nothing. */
    void checkDisk() throws IOException {
        if (failure != null) {
            throw new IOException(failure.getMessage(), failure);
        }
    }

    private void requireOpen() throws IOException {
        checkDisk();
        if (finished) {
            throw new IOException("the snapshot of entry " + header.index() + " is finished; nothing can be added");
        }
    }

    private void drainIfFull() throws IOException {
        if (!staged.hasRemaining()) {
            drain();
        }
    }

    private synchronized void drain() throws IOException {
        requireOpen();
        if (chunk == null) {
            // A state that ends within the staged bytes needs no whole chunk.
            final int bytes = staged.hasRemaining() ? STAGED_BYTES : SnapshotFormat.CHUNK_BYTES;
            chunk = ByteBuffer.allocateDirect(SnapshotFormat.CHUNK_HEADER + bytes).order(staged.order())
                .position(SnapshotFormat.CHUNK_HEADER);
        }
        chunk.put(staged.flip());
        staged.clear();
        if (!chunk.hasRemaining()) {
            writeChunk();
        }
    }

    private void writeChunk() throws IOException {
        chunk.flip().position(SnapshotFormat.CHUNK_HEADER);
        final int length = chunk.remaining();
        chunk.putInt(0, length).putInt(Integer.BYTES, digest.chunk(chunk)).position(0);
        try {
            file.write(chunk);
        } catch (IOException e) {
            failure = e;
            throw e;
        }
        chunks++;
        stateBytes += length;
        chunk.clear().position(SnapshotFormat.CHUNK_HEADER);
    }

    /** Writes and forces what is left, with the footer. */
    public synchronized Summary finish() throws IOException {
        drain();
        finished = true;
        if (chunk.position() > SnapshotFormat.CHUNK_HEADER) {
            writeChunk();
        }
        final Footer footer = new Footer(chunks, stateBytes, digest.contentHash());
        file.write(footer.encode(digest.headerCrc()));
        file.force();
        return new Summary(header, footer);
    }

    /** Frees the direct memory, and refuses later writes. It is apart from {@code close}, which a view may call. */
    public synchronized void release() {
        finished = true;
        BufferUtil.free(chunk);
    }
}
