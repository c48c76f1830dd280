package io.balsa.raft.internal.thread;

import io.balsa.raft.shared.BufferGrowth;
import io.balsa.raft.shared.ThreadGuard;
import io.balsa.raft.spi.RaftException;

/**
 * Describes the failure that stops a node.
 *
 * @param reason one line that says what to do
 * @param trace  the exception whose stack trace is logged, or null if the reason suffices
 */
public record Stop(String reason, Throwable trace) {
    private static final int MAX_CHARS = 1_000;

    /** Describes what a cycle of the loop has thrown. */
    public static Stop because(Throwable thrown) {
        final OutOfMemoryError error = thrown instanceof OutOfMemoryError own ? own : ThreadGuard.fullHeapIn(thrown);
        // A wrapper that lacks the remedy blames the disk, the network or the state machine.
        if (error != null && !(thrown instanceof RaftException
            && String.valueOf(thrown.getMessage()).contains(BufferGrowth.remedy(error)))) {
            return new Stop("this process is out of memory (" + oneLine(error) + "): this node stops; "
                + BufferGrowth.remedy(error) + ", or less to hold, and start it again", thrown);
        }
        if (thrown instanceof RaftException) {
            // Of disks and networks the message says all. A cause beside that is the program's own exception.
            return new Stop(thrown.getMessage(), thrown.getClass() == RaftException.class ? thrown.getCause() : null);
        }
        return new Stop(oneLine(thrown), thrown);
    }

    /**
     * Returns the first line of {@code thrown.toString()}, or the name of its class if that call throws. The line is
     * cut after {@code MAX_CHARS} characters.
     */
    public static String oneLine(Throwable thrown) {
        try {
            return oneLine(thrown.toString());
        } catch (Throwable e) { // a class of the program's
            return thrown.getClass().getName();
        }
    }

    /**
     * Returns the first line of {@code text}. A line longer than {@code MAX_CHARS} is cut there, and three dots are
     * appended.
     */
    public static String oneLine(String text) {
        final String line = text.lines().findFirst().orElse("");
        return line.length() <= MAX_CHARS ? line : line.substring(0, MAX_CHARS) + "...";
    }
}
