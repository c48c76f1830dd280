package io.balsa.raft.internal.thread;

import java.util.ArrayDeque;

/**
 * Keeps its elements when {@link #add} runs out of memory, so that a shutdown still finds the callers in it. A plain
 * {@code ArrayDeque} stores before it grows, and looks empty if the growth fails.
 */
@SuppressWarnings("serial") // never serialized
public final class WholeQueue<T> extends ArrayDeque<T> {
    @Override
    public boolean add(T element) {
        try {
            return super.add(element);
        } catch (OutOfMemoryError e) {
            if (isEmpty()) {
                pollLast(); // frees the one place that tells a full array from an empty one
            }
            throw e;
        }
    }
}
