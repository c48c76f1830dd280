package io.balsa.kv.resp;

/** Lends memory for requests that are read and not yet answered. A caller is refused instead of waiting. */
public interface Memory {
    /** Reserves {@code bytes} without blocking, and tells whether it succeeded. */
    boolean reserve(long bytes);

    /** Releases {@code bytes} that were reserved. */
    void release(long bytes);
}
