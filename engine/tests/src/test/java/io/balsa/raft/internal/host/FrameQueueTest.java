package io.balsa.raft.internal.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

import io.balsa.raft.shared.MemoryBudget;
import io.balsa.raft.wire.AppendEntriesEncoder;
import io.balsa.raft.wire.AppendPartEncoder;
import io.balsa.raft.wire.MessageHeaderEncoder;
import io.balsa.raft.wire.VoteEncoder;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Checks what members may queue within the budget of their host. A frame is known by its length. */
class FrameQueueTest {
    private static final int BUDGET = 1 << 20;
    private static final int PART = 30_000;
    private static final int PARTS_OF_ENTRY = 8;
    private static final int VOTE = 70;

    private long nowNs;
    private final MemoryBudget budget = new MemoryBudget(BUDGET, () -> nowNs);
    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[PART]);

    @Test
    void membersThatStandStillShareOneBound() {
        final List<FrameQueue> queues = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            queues.add(newQueue());
            addParts(queues.getLast(), 100);
        }
        nowNs += FrameQueue.STANDSTILL_NS;
        queues.forEach(queue -> addParts(queue, 100));
        assertTrue(budget.usedBytes() <= 2 * BUDGET, budget.usedBytes() + " bytes");
    }

    @Test
    void aSpentBudgetLeavesRoomForOneEntryAndForVotesAndHeartbeats() {
        budget.newShare().hold(2 * BUDGET);
        final FrameQueue queue = newQueue();
        addParts(queue, 100);
        for (int i = 0; i < 1_000; i++) {
            add(queue, AppendEntriesEncoder.TEMPLATE_ID, 200);
        }
        final AppendEntriesEncoder heartbeat =
            new AppendEntriesEncoder().wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder());
        heartbeat.entriesCount(0);
        for (int i = 0; i < 10; i++) {
            add(queue, AppendEntriesEncoder.TEMPLATE_ID, heartbeat.limit());
            add(queue, VoteEncoder.TEMPLATE_ID, VOTE);
        }
        final List<Integer> lengths = drain(queue);
        assertEquals(PARTS_OF_ENTRY, Collections.frequency(lengths, PART));
        assertEquals(10, Collections.frequency(lengths, heartbeat.limit()));
        assertEquals(10, Collections.frequency(lengths, VOTE));
    }

    @Test
    void onlyAnEmptyQueueShrinks() {
        final FrameQueue queue = newQueue();
        addParts(queue, 12);
        queue.shrink();
        assertEquals(12, drain(queue).size());
        queue.shrink();
        assertEquals(0, budget.usedBytes());
    }

    private FrameQueue newQueue() {
        final FrameQueue queue = new FrameQueue(budget.newShare(), () -> nowNs);
        queue.reserveForEntry(PARTS_OF_ENTRY * PART);
        return queue;
    }

    private void addParts(FrameQueue queue, int count) {
        for (int i = 0; i < count; i++) {
            add(queue, AppendPartEncoder.TEMPLATE_ID, PART);
        }
    }

    private void add(FrameQueue queue, int templateId, int length) {
        new MessageHeaderEncoder().wrap(frame, 0).templateId(templateId);
        queue.add(frame, 0, length);
    }

    private static List<Integer> drain(FrameQueue queue) {
        final List<Integer> lengths = new ArrayList<>();
        queue.poll((buffer, offset, length, head) -> lengths.add(length), Integer.MAX_VALUE);
        return lengths;
    }
}
