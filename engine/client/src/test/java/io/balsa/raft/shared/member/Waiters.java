package io.balsa.raft.shared.member;

/** Lets tests see the consumers that wait for a queue. */
public final class Waiters {
    private Waiters() {
    }

    public static int of(EventSource<?> queue) {
        return queue.waiterCount();
    }
}
