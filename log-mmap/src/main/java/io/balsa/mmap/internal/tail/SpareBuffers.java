package io.balsa.mmap.internal.tail;

import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;

import org.agrona.concurrent.UnsafeBuffer;

/**
 * Passes the direct buffers that hosted logs give back on to those that grow. Only a garbage collection frees a direct
 * buffer, so without reuse the logs would reach the JVM's limit again and again, and force a full collection each time.
 * The references are weak, so a buffer that nobody takes is freed. Any thread may call this class.
 */
public final class SpareBuffers {
    private static final int MAX_SPARES = 256;
    private static final Deque<WeakReference<ByteBuffer>> SPARES = new ArrayDeque<>();

    private SpareBuffers() {
    }

    /**
     * Returns a zeroed direct buffer of exactly {@code bytes} bytes: a released one if there is one, or else a new one.
     */
    public static ByteBuffer allocate(int bytes) {
        final ByteBuffer spare = take(bytes);
        if (spare == null) {
            return ByteBuffer.allocateDirect(bytes);
        }
        new UnsafeBuffer(spare).setMemory(0, bytes, (byte) 0); // it holds another group's commands
        return spare.clear().order(ByteOrder.BIG_ENDIAN);
    }

    /** Returns a spare with its old content, or null if there is none. */
    private static synchronized ByteBuffer take(int bytes) {
        for (final Iterator<WeakReference<ByteBuffer>> spares = SPARES.iterator(); spares.hasNext();) {
            final ByteBuffer spare = spares.next().get();
            if (spare != null && spare.capacity() == bytes) {
                spares.remove();
                return spare;
            }
        }
        return null;
    }

    /** Offers {@code buffer} for reuse, if it is direct. No thread may touch it afterwards. */
    public static synchronized void release(ByteBuffer buffer) {
        if (buffer.isDirect()) {
            SPARES.addFirst(new WeakReference<>(buffer));
        }
        if (SPARES.size() > MAX_SPARES) {
            SPARES.removeLast();
        }
    }
}
