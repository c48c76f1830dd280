package io.balsa.node.shared;

/** The exit statuses of Balsa's command lines, for scripts. */
public final class ExitStatus {
    /** The command did what it was asked to do. */
    public static final int OK = 0;
    /**
     * The command worked, and its answer is no: the key is absent, a compare-and-set found another value, the cluster
     * is not well, a log, a snapshot or a backup is damaged, a job failed or was cancelled.
     */
    public static final int NEGATIVE = 1;
    /** The command line, or what it asks for, is wrong. Nothing was changed. */
    public static final int USAGE = 2;
    /**
     * No node could answer in time. A write may have happened or may yet happen; the message says whether. A node that
     * ends with this has run out of memory, as a JVM does with {@code -XX:+ExitOnOutOfMemoryError}.
     */
    public static final int UNAVAILABLE = 3;
    /**
     * The command failed on this computer: a port is in use, the disk is full, a node does not start on a damaged log.
     */
    public static final int FAILED = 4;

    private ExitStatus() {
    }
}
