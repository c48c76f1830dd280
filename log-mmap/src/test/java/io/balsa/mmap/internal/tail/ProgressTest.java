package io.balsa.mmap.internal.tail;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.balsa.raft.shared.Threads;
import org.junit.jupiter.api.Test;

/** What the log thread tells the loop without a lock. */
class ProgressTest {
    private static final long LAST = 2_000_000;

    /**
     * After a later entry, a compaction up to it would end the node. After an earlier one, the loop would give the last
     * one free before it has read its index.
     */
    @Test
    void theEntryThatIsSaidToBeDurableIsTheLastBeforeTheEndOfWhatIs() {
        final Progress progress = new Progress();
        final Thread writer = Thread.ofPlatform().start(() -> {
            for (long position = 1; position <= LAST; position++) {
                progress.setDurable(position, position - 1);
            }
        });
        long entry = Progress.NO_ENTRY;
        while (entry < LAST - 1) {
            final long durable = progress.durable();
            entry = progress.entryBefore(durable);
            if (entry != Progress.NO_ENTRY) {
                assertEquals(durable - 1, entry);
            }
        }
        Threads.join(writer);
    }
}
