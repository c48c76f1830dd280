package io.balsa.mapreduce.data.input;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;

/**
 * Unpacks a zstd file with all frames that were appended to it. The stream of zstd-jni 1.5.7-9 takes the end of a file
 * for the end of its text where a later frame is cut off. The pinned version refuses that, but a job may run with an
 * older one: Spark 4.2 brings 1.5.7-7.
 */
final class ZstdFrames extends InputStream {
    private static final int BUFFER = 1 << 17;
    private static final int MAGIC = 0x28b52ffd;
    private static final int MAX_HEADER = 18;
    private static final int SINGLE_SEGMENT = 0x20;

    private final InputStream in;
    private final Window window;
    private final ZstdDecompressCtx frames = new ZstdDecompressCtx();
    private final byte[] read = new byte[BUFFER];
    private final ByteBuffer packed = ByteBuffer.allocateDirect(BUFFER).limit(0);
    private final ByteBuffer text = ByteBuffer.allocateDirect(BUFFER).limit(0);
    private boolean ended;
    /** Whether what was unpacked so far ends with a frame. */
    private boolean whole = true;
    /** The window that the present frame asks for. */
    private long windowBytes;

    ZstdFrames(InputStream in, Window window) {
        this.in = in;
        this.window = window;
    }

    @Override
    public int read() throws IOException {
        final byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        while (!text.hasRemaining()) {
            if (!packed.hasRemaining() && !ended) {
                final int count = in.read(read, 0, BUFFER);
                ended = count < 0;
                packed.clear().put(read, 0, Math.max(0, count)).flip();
            }
            if (ended && whole) {
                return -1;
            }
            if (whole) {
                beginFrame();
            }
            unpack();
        }
        final int count = Math.min(length, text.remaining());
        text.get(bytes, offset, count);
        return count;
    }

    /** The window lies outside the heap, where it still counts towards a container's limit. */
    private void beginFrame() throws IOException {
        if (packed.remaining() < MAX_HEADER) {
            packed.compact().put(read, 0, in.readNBytes(read, 0, MAX_HEADER)).flip();
        }
        final byte[] header = new byte[MAX_HEADER];
        packed.get(packed.position(), header, 0, Math.min(MAX_HEADER, packed.remaining()));
        windowBytes = windowOf(header);
        window.require(Math.min(windowBytes, Window.MAX_BYTES));
    }

    /** Returns the window that a frame's header names; at most 0 for a frame without text, and for other bytes. */
    private static long windowOf(byte[] header) {
        if (ByteBuffer.wrap(header).getInt() != MAGIC) {
            return 0;
        }
        if ((header[4] & SINGLE_SEGMENT) != 0) {
            return Zstd.getFrameContentSize(header);
        }
        final long power = 1024L << ((header[5] & 0xff) >> 3);
        return power + power / 8 * (header[5] & 7);
    }

    private void unpack() throws IOException {
        text.clear();
        try {
            whole = frames.decompressDirectByteBufferStream(text, packed);
        } catch (final ZstdException e) {
            if (windowBytes > Window.MAX_BYTES) {
                throw Window.tooLarge(Math.ceilDiv(windowBytes, 1 << 20), "zstd -d --long=31", e);
            }
            throw new IOException("it is damaged, or not all of it is packed with zstd: " + e.getMessage(), e);
        }
        text.flip();
        if (ended && !whole && !text.hasRemaining()) {
            throw new EOFException("it is cut off");
        }
    }

    @Override
    public void close() throws IOException {
        frames.close();
        in.close();
    }
}
