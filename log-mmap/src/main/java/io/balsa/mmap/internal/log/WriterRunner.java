package io.balsa.mmap.internal.log;

import io.balsa.mmap.internal.tail.Progress;
import io.balsa.mmap.internal.writer.LogWriter;

/**
 * Runs the {@link LogWriter}, on a thread of its own or on a pool. After {@link #start}, the loop thread calls it,
 * unless a method says otherwise.
 */
interface WriterRunner {
    /** Lets the writer run. It must precede every other call. */
    void start();

    /** Returns whether the loop may borrow the writer's work, to force a batch itself. */
    boolean isLendable();

    /** Makes an idle writer check for new work. It does not end the pause between forces. */
    void wake();

    /** Makes the writer check again what it waits for. It does not schedule a pooled writer. Any thread may call it. */
    void unpark();

    /** Notes that the log had no room for a command. */
    void onNoRoom();

    /** Notes that the loop polls the log. */
    void onPoll();

    /** Waits for the end of a writer that {@link Progress#close} has told to stop. */
    void awaitEnd();
}
