package io.balsa.raft.core;

import static io.balsa.raft.core.Message.runs;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** What the runs of a log say around its base, the last entry that a snapshot stands for. */
class LogTermsBaseTest {
    /** The base is (4, term 2); entries 5 and 6 are of the same term. */
    private static LogTerms afterASnapshot() {
        final LogTerms log = new LogTerms();
        log.recoveredBase(4, 2);
        log.append(2, 1);
        log.append(2, 1);
        return log;
    }

    @Test
    @DisplayName("the base is a run of its own, and the entries of its term that follow it are one more")
    void theBaseIsARunOfItsOwn() {
        assertEquals("[2@4 2@5]", Message.Runs.copyOf(afterASnapshot().newestRuns(6, 8)).toString());
    }

    @Test
    @DisplayName("the base can be the last common entry; what is before it cannot, whatever its term")
    void nothingBeforeTheBaseIsKnownToBeCommon() {
        final LogTerms log = afterASnapshot();
        assertEquals(4, log.lastCommonIndex(runs(2, 2), 4));
        assertEquals(1, log.lastCommonIndex(runs(2, 2), 3), "just below the oldest run shown");
    }
}
