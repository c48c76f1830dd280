package io.balsa.raft.testkit;

import java.util.Optional;

import io.balsa.raft.testkit.page.RunPage;
import org.jspecify.annotations.NullMarked;

/**
 * Holds the result of a recorded run.
 *
 * @param report     the run's figures; empty if a check failed
 * @param transcript the run's last events, and how it ended
 */
@NullMarked
public record Replay(Optional<SimReport> report, String transcript, RunPage page) {
    /** Writes the page of a seed that has just failed, and returns a line that names it. */
    String publishAfterFailure() {
        return page.publish() + (report.isEmpty() ? ""
            : " (this second run held: the state machine or the commands depend on more than the seed)");
    }
}
