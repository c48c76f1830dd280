package io.balsa.raft.internal.call;

/** Checks that log and core count entries alike: otherwise one entry would be acknowledged as another. */
public final class AppendCheck {
    private AppendCheck() {
    }

    /**
     * Throws unless the log has put an entry where the core counts it.
     *
     * @param expected where the core counts the entry
     * @param appended where the log says it is
     */
    public static void requireAt(long expected, long appended) {
        if (appended != expected) {
            throw new IllegalStateException("the log appended entry " + appended + ", the core expects it at "
                + expected + ": this node must stop, since what it says of its log would be wrong");
        }
    }
}
