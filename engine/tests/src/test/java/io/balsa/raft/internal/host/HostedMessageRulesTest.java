package io.balsa.raft.internal.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;

import io.balsa.raft.MessageRule;
import io.balsa.raft.MessageRule.Queued;
import io.balsa.raft.shared.MemoryBudget;
import org.agrona.DirectBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that a host queues each message as its {@link MessageRule} says. */
final class HostedMessageRulesTest {
    private static final int BUDGET = 1 << 20;

    @ParameterizedTest
    @EnumSource
    void aSpentBudgetDropsOnlyBulk(MessageRule rule) throws ReflectiveOperationException {
        final MemoryBudget budget = new MemoryBudget(BUDGET, () -> 0);
        budget.newShare().hold(2 * BUDGET);
        final FrameQueue queue = new FrameQueue(budget.newShare(), () -> 0);
        final DirectBuffer frame = rule.newFrame();
        queue.add(frame, 0, frame.capacity());
        final List<Integer> lengths = new ArrayList<>();
        queue.poll((buffer, offset, length, head) -> lengths.add(length), 1);
        assertEquals(rule.queued == Queued.BULK, lengths.isEmpty(),
            "FrameQueue.isControl must list " + rule + " exactly if it is queued as BULK");
    }

    @ParameterizedTest
    @EnumSource
    void onlyAnElectionTakesTheMemberOffTheSharedLoop(MessageRule rule) throws ReflectiveOperationException {
        final GroupTransport transport = new GroupTransport("group", new GroupTransport.Shared(1, "", null, 0, 0, 0),
            new HostMemory(BUDGET, BUDGET), () -> {}, () -> {});
        final DirectBuffer frame = rule.newFrame();
        transport.receive(2, frame, 0, frame.capacity());
        assertEquals(rule.queued == Queued.ELECTION, transport.takeElectionNews(),
            "GroupTransport.receive must list " + rule + " exactly if it is queued as ELECTION");
    }
}
