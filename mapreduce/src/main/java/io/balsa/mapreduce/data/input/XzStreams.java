package io.balsa.mapreduce.data.input;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

import io.balsa.mapreduce.data.scope.Reason;
import org.tukaani.xz.ArrayCache;
import org.tukaani.xz.MemoryLimitException;
import org.tukaani.xz.XZInputStream;

/** Unpacks an xz file with all streams that were appended to it, and reserves each {@link Window} before its use. */
final class XzStreams extends InputStream {
    /** The library counts about 100 KiB of other buffers with the window. */
    private static final int MAX_KIB = (Window.MAX_BYTES >> 10) + 1024;

    private final InputStream text;

    XzStreams(InputStream packed, Window window) throws IOException {
        text = new XZInputStream(packed, MAX_KIB, new ArrayCache() {
            @Override
            public byte[] getByteArray(int size, boolean fillWithZeros) {
                try {
                    return allocate(size, window);
                } catch (final IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        });
    }

    private static byte[] allocate(int size, Window window) throws IOException {
        window.require(size);
        try {
            return new byte[size];
        } catch (final OutOfMemoryError e) {
            throw new IOException("there is no room for " + Math.ceilDiv(size, 1 << 20) + " MiB to unpack it; "
                + Reason.heapAdvice(), e);
        }
    }

    @Override
    public int read() throws IOException {
        final byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        try {
            return text.read(bytes, offset, length);
        } catch (final UncheckedIOException e) {
            throw e.getCause();
        } catch (final MemoryLimitException e) {
            throw Window.tooLarge(e.getMemoryNeeded() >> 10, "xz -d", e);
        }
    }

    @Override
    public void close() throws IOException {
        text.close();
    }
}
