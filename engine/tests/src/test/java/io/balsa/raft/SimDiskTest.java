package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.SplittableRandom;

import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.VoteStore;
import io.balsa.raft.testkit.internal.Faults;
import io.balsa.raft.testkit.internal.LogEntry;
import io.balsa.raft.testkit.internal.Schedule;
import io.balsa.raft.testkit.internal.SimDisk;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Which entries the checks may count for a simulated disk. */
class SimDiskTest {
    private final Schedule schedule = new Schedule();
    private LogEntry last;
    private final SimDisk disk = new SimDisk(4, 1, 4 << 10, 64 << 10, schedule, new SplittableRandom(1),
        new Faults.Disk(20_000, 200_000, 0, 1, 0, 0, 0, 0, 0), new SimDisk.Observer() {
            @Override
            public void onAppend(int node, LogEntry entry) {
                last = entry;
            }
        });

    private void append(Storage storage, byte kind) {
        storage.log().append(1, kind, new UnsafeBuffer(new byte[8]), 0, 8);
    }

    private void force() {
        final long until = schedule.now() + 10_000_000;
        while (schedule.runNext(until)) {
            // the log's thread goes on
        }
    }

    @Test
    void aNewcomersDiskIsEmptyAndCountsOnceItsServerIsAVoter() {
        final Storage before = disk.open();
        before.votes().persist(7, 4);
        append(before, RaftLog.COMMAND);
        force();
        assertTrue(disk.votesFor(last));
        before.close();

        disk.join();
        final Storage newcomer = disk.open();
        assertEquals(Storage.Standing.JOINING, newcomer.identity().standing());
        assertNotEquals(before.identity().storeId(), newcomer.identity().storeId());
        assertEquals(0, newcomer.log().lastIndex());
        assertEquals(0, newcomer.votes().currentTerm());
        assertEquals(VoteStore.NOBODY, newcomer.votes().votedFor());

        append(newcomer, RaftLog.NO_OP);
        force();
        assertTrue(disk.durablyHolds(last));
        assertFalse(disk.votesFor(last));
        newcomer.votes().promote(8, VoteStore.NOBODY);
        assertTrue(disk.votesFor(last));
        newcomer.close();
        assertEquals(Storage.Standing.VOTER, disk.open().identity().standing());
    }

    @Test
    void aConfigurationAndWhatFollowsCountInMemoryOnlyOnceItIsForced() {
        disk.format(Durability.MEMORY_QUORUM);
        final Storage storage = disk.open();
        assertEquals(Levels.newest(), storage.newestLevel());
        append(storage, RaftLog.COMMAND);
        final LogEntry before = last;
        append(storage, RaftLog.CONFIGURATION);
        final LogEntry configuration = last;
        append(storage, RaftLog.COMMAND);
        assertTrue(disk.counts(before));
        assertFalse(disk.counts(configuration));
        assertFalse(disk.counts(last));
        force();
        assertTrue(disk.counts(configuration));
        append(storage, RaftLog.COMMAND);
        assertTrue(disk.counts(last));

        append(storage, RaftLog.CONFIGURATION);
        disk.crash();
        assertTrue(disk.votesFor(before), "it was acknowledged");
        assertFalse(disk.votesFor(last), "it cannot have been acknowledged");
    }
}
