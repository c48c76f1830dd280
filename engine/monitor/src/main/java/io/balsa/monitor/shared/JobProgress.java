package io.balsa.monitor.shared;

import java.util.List;

import org.jspecify.annotations.NullMarked;

/**
 * Describes a job of the service on top of a node, for the page.
 *
 * @param state   {@code running}, {@code done}, {@code failed} or {@code cancelled}
 * @param message why it failed or waits; else empty
 * @param etaMs   the estimated time left; negative if unknown
 */
@NullMarked
public record JobProgress(String id, String name, String state, String message, long ageMs, long etaMs,
                          List<Phase> phases) {
    /** Counts the tasks of one phase of a job. */
    public record Phase(String name, int tasks, int done, int running, int failures) {
    }
}
