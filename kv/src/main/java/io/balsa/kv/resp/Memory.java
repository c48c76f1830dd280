package io.balsa.kv.resp;

/** Lends memory for requests that are read and not yet answered. A caller is refused instead of waiting. */
public interface Memory {
    /** Takes so many bytes, and tells whether they were there. */
    boolean reserve(long bytes);

    /** Gives back what was reserved. */
    void release(long bytes);
}
