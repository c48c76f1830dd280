package io.balsa.kv;

import org.jspecify.annotations.NullMarked;

/** Is told how far a long task has come. The task calls it often, on its own thread. */
@NullMarked
@FunctionalInterface
public interface Progress {
    /** Ignores all reports. */
    Progress NONE = (phase, done, total) -> {};

    /**
     * Takes a report.
     *
     * @param phase what the task does now
     * @param done  bytes of this phase so far
     * @param total about how many it will be; 0 if unknown
     */
    void report(String phase, long done, long total);
}
