package io.balsa.raft;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

import io.balsa.raft.spi.StateMachine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks which callbacks of a program run between two calls of the state machine, and which run beside one. */
class CallbacksTest {
    private final List<String> seen = new ArrayList<>();
    /** The state of node 1. Each command raises it twice, so it is odd while a command is half done. */
    private long halves;
    private Runnable betweenHalves = () -> {};
    private final StateMachine<Long> twoSteps = (index, term, command, offset, length) -> {
        halves++;
        betweenHalves.run();
        return ++halves;
    };
    private final AgentGroup group = new AgentGroup(3, 256, 64, 1 << 20, id -> id == 1 ? twoSteps : indexes());

    private static StateMachine<Long> indexes() {
        return (index, term, command, offset, length) -> index;
    }

    private void offer() {
        assertEquals(RaftNode.ACCEPTED, group.agent(1).offer(NodeGroup.command(0), 0, Integer.BYTES, new Witness()));
    }

    @Test
    void onCommittedSeesItsWholeCommandAndNothingOfTheNext() {
        group.elect(1);
        betweenHalves = () -> group.callIsAway(1, 50, () -> {});
        offer();
        offer();
        offer();
        group.runsUntil(() -> seen.size() == 3, "the commands are answered");
        assertEquals(List.of("committed at 2", "committed at 4", "committed at 6"), seen);
    }

    @Test
    void aLookThatIsAskedDuringASlowCallWaitsForItsEnd() {
        final RaftAgent<Long> leader = group.elect(1);
        final List<CompletableFuture<LookOutcome<Long>>> looks = new ArrayList<>();
        betweenHalves = () -> {
            for (final Reading reading : List.of(Reading.STALE, Reading.LEASE, Reading.LEADER, Reading.ANYWHERE)) {
                looks.add(leader.look(() -> halves, reading));
            }
            group.callIsAway(1, 50, () -> {});
        };
        offer();
        group.runsUntil(() -> !looks.isEmpty() && looks.stream().allMatch(CompletableFuture::isDone), "the looks end");
        assertEquals(List.of(2L, 2L, 2L, 2L),
            looks.stream().map(look -> ((LookOutcome.Seen<Long>) look.join()).value()).toList());
    }

    @Test
    void onIndeterminateAndOnRejectedArriveDuringASlowCall() {
        group.elect(1);
        betweenHalves = () -> {
            group.network.cut(1, 2);
            group.network.cut(1, 3);
            offer();
            group.callIsAway(1, 1000, () -> {});
            offer();
            group.runsFor(1);
        };
        offer();
        group.runsUntil(() -> halves == 2, "the command is applied");
        assertTrue(seen.containsAll(List.of("indeterminate at 1", "rejected at 1")), seen::toString);
    }

    @Test
    @Tag("system")
    void listenersAndChainedActionsRunDuringASlowCall() throws InterruptedException {
        try (NodeGroup nodes = new NodeGroup(1, Duration.ofSeconds(1), Duration.ofMillis(20))) {
            final RaftNode<Integer> node = nodes.node(nodes.leader());
            node.read(() -> true, PATIENCE);
            nodes.machine(1).dwellOn(0);
            final CompletableFuture<Outcome<Integer>> outcome = node.proposeAsync(new byte[Integer.BYTES]);
            nodes.machine(1).awaitEntered();
            final Set<String> called = ConcurrentHashMap.newKeySet();
            node.addListener((event, at) -> called.add("listener"));
            node.addLeaderListener(term -> called.add("leader listener"));
            nodes.until(() -> called.size() == 2, "both listeners are called");
            final CompletableFuture<Integer> appliedAtAction = outcome.thenApply(any -> nodes.machine(1).size());
            final CompletableFuture<Void> released = appliedAtAction.thenRun(nodes.machine(1)::release);
            node.close();
            released.join();
            assertEquals(0, appliedAtAction.join());
            assertEquals(1, nodes.machine(1).size());
        }
    }

    /** Notes the state that each outcome finds. */
    private final class Witness implements Completion<Long> {
        @Override
        public void onCommitted(long index, Long reply) {
            seen.add("committed at " + halves);
        }

        @Override
        public void onRejected(Outcome.Reason reason, int leaderHint) {
            seen.add("rejected at " + halves);
        }

        @Override
        public void onIndeterminate(Outcome.Cause cause) {
            seen.add("indeterminate at " + halves);
        }
    }
}
