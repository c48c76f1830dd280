package io.balsa.mapreduce.data.input;

import java.io.IOException;

import io.balsa.mapreduce.task.MemoryBudget.Reservation;

/**
 * Reserves the window of one packed file: the recent text that its unpacker keeps. Files of xz and zstd choose its size
 * themselves, anew in each block or frame. The other packings need a few MiB at most.
 */
final class Window {
    static final int MAX_BYTES = 128 << 20;
    /** A task's other small buffers go uncounted as well. */
    private static final int UNCOUNTED_BYTES = 256 << 10;

    private final Source source;
    private Reservation reservation = Reservation.NONE;
    private long size = UNCOUNTED_BYTES;

    /** Grants the memory, perhaps after a wait. */
    @FunctionalInterface
    interface Source {
        /** Grants at once, for a caller that looks at one file at a time outside any task. */
        Source UNCOUNTED = bytes -> Reservation.NONE;

        Reservation reserve(long bytes) throws IOException;
    }

    Window(Source source) {
        this.source = source;
    }

    /** Waits until the unpacker may allocate a window of this size in the place of its former one. */
    void require(long bytes) throws IOException {
        if (bytes > size) {
            release(); // two tasks that kept their windows could wait for each other
            reservation = source.reserve(bytes);
            size = bytes;
        }
    }

    void release() {
        reservation.release();
        size = UNCOUNTED_BYTES;
    }

    /** Describes a file that asks for more than {@link #MAX_BYTES}, and names the command that unpacks it. */
    static IOException tooLarge(long mebibytes, String command, Exception cause) {
        return new IOException("it needs a window of " + mebibytes + " MiB, and the limit is " + (MAX_BYTES >> 20)
            + " MiB; unpack it with '" + command + "', or pack it with a smaller window", cause);
    }
}
