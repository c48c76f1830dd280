package io.balsa.raft.internal.apply;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;

import io.balsa.raft.spi.RaftLog;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class CommittedEntriesTest {
    @Test
    void aCopiedEntryIsNotTakenForOneWhoseIndexHasTheSameLowBits() {
        final RaftLog logOfOneEntry = (RaftLog) Proxy.newProxyInstance(getClass().getClassLoader(),
            new Class<?>[] {RaftLog.class}, (proxy, method, arguments) -> {
                final RaftLog.EntryConsumer consumer = (RaftLog.EntryConsumer) arguments[2];
                consumer.onEntry(1, 1, RaftLog.COMMAND, new UnsafeBuffer(new byte[1]), 0, 1);
                return 1L;
            });
        final CommittedEntries entries = new CommittedEntries();
        entries.read(logOfOneEntry, 1, 1);
        assertTrue(entries.goTo(1));
        assertFalse(entries.goTo(1 + (1L << Integer.SIZE)));
    }
}
