package io.balsa.raft.testkit.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;

import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftLog;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Specifies the additional duties of a {@link RaftLog} under {@link Durability#MEMORY_QUORUM}. */
public abstract class MemoryQuorumLogContract {
    private RaftLog log;

    /** Opens the log: a new one at first, then what the last crash left. */
    protected abstract RaftLog open() throws Exception;

    /** Ends the open log as a crash would. */
    protected abstract void crash() throws Exception;

    /** Lets the disk make progress. A test calls it repeatedly while it waits for the disk. */
    protected abstract void work();

    /** Blocks all later forces until {@link #letForcesEnd()}. */
    protected abstract void holdForcesBack() throws Exception;

    /** Stops blocking forces. */
    protected abstract void letForcesEnd() throws Exception;

    @BeforeEach
    void openNewLog() throws Exception {
        log = open();
    }

    private void append(long term, int entries) {
        for (int i = 0; i < entries; i++) {
            log.append(term, RaftLog.COMMAND, new UnsafeBuffer(new byte[20]), 0, 20);
        }
    }

    private void appendConfiguration(long term) {
        final byte[] members = Membership.of(Levels.MEMBERS, List.of()).encode();
        log.append(term, RaftLog.CONFIGURATION, new UnsafeBuffer(members), 0, members.length);
    }

    private List<String> reported() {
        final List<String> reported = new ArrayList<>();
        final int count = log.pollPersisted((index, term) -> reported.add(index + "/" + term));
        assertEquals(reported.size(), count);
        return reported;
    }

    private void awaitForced(long index) {
        final long deadline = System.nanoTime() + RaftLogContract.DEADLINE_NANOS;
        while (log.forcedIndex() < index) {
            assertTrue(System.nanoTime() < deadline, "entry " + index + " is not forced");
            work();
        }
        assertEquals(index, log.forcedIndex());
    }

    @Test
    void whatWasAppendedCountsAtOnceAndIsForcedLater() throws Exception {
        assertEquals(List.of(), reported());
        holdForcesBack();
        append(1, 3);
        assertEquals(List.of("3/1"), reported());
        assertEquals(0, log.forcedIndex());
        assertEquals(List.of(), reported(), "once");
        append(2, 1);
        assertEquals(List.of("4/2"), reported());
        assertEquals(0, log.forcedIndex());
        letForcesEnd();
        awaitForced(4);
        assertEquals(List.of(), reported(), "that it is forced now is no news");
    }

    @Test
    void everyBatchCountsWhenItEndsAndIsForcedLater() throws Exception {
        for (int batch = 1; batch <= 3; batch++) {
            holdForcesBack();
            log.beginBatch();
            append(batch, 4);
            log.endBatch();
            assertEquals(List.of(4 * batch + "/" + batch), reported());
            assertEquals(4L * (batch - 1), log.forcedIndex());
            letForcesEnd();
            awaitForced(4L * batch);
        }
    }

    @Test
    void aTruncationHoldsBackNothing() throws Exception {
        append(1, 5);
        assertEquals(List.of("5/1"), reported());
        awaitForced(5);
        holdForcesBack();
        log.truncateFrom(3);
        assertEquals(2, log.forcedIndex(), "what is cut off is not of this log, though the disk has it");
        append(2, 3);
        assertEquals(List.of("5/2"), reported(), "as long as before, and another one");
        assertEquals(2, log.forcedIndex());
        letForcesEnd();
        awaitForced(5);
    }

    /** Else a power cut could leave a group that waits for members which have left it. */
    @Test
    void aConfigurationAndWhatFollowsCountOnceItIsForced() throws Exception {
        holdForcesBack();
        append(1, 2);
        appendConfiguration(1);
        append(1, 2);
        assertEquals(List.of("2/1"), reported());
        append(1, 1);
        assertEquals(List.of(), reported(), "more behind it");
        letForcesEnd();
        awaitForced(6);
        assertEquals(List.of("6/1"), reported());
        append(2, 1);
        assertEquals(List.of("7/2"), reported(), "at once, as ever");
    }

    @Test
    void aConfigurationHoldsBackWhatFollowsItOnly() throws Exception {
        append(1, 1);
        awaitForced(1);
        assertEquals(List.of("1/1"), reported());
        holdForcesBack();
        appendConfiguration(1);
        assertEquals(List.of(), reported(), "what is before it was reported");
        append(1, 1);
        log.truncateFrom(2);
        append(2, 3);
        assertEquals(List.of("4/2"), reported(), "none is left");
        appendConfiguration(2);
        appendConfiguration(2);
        log.truncateFrom(6);
        append(3, 1);
        assertEquals(List.of(), reported(), "the first of them is left");
        letForcesEnd();
        awaitForced(6);
        assertEquals(List.of("6/3"), reported());
    }

    @Test
    void whatIsNamedForcedSurvivesACrash() throws Exception {
        append(1, 4);
        awaitForced(4);
        holdForcesBack();
        append(1, 50);
        assertEquals(List.of("54/1"), reported());
        final long forced = log.forcedIndex();
        assertTrue(forced < 54);
        crash();
        log = open();
        assertTrue(log.lastIndex() >= forced, log.lastIndex() + " of " + forced);
        assertEquals(log.lastIndex(), log.forcedIndex(), "what is recovered is forced");
        assertEquals(List.of(), reported());
        letForcesEnd();
    }
}
