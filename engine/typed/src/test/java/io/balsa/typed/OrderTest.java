package io.balsa.typed;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import io.balsa.aeron.LinkFaults;
import io.balsa.harness.Poll;
import io.balsa.node.BalsaNode;
import io.balsa.node.LocalGroup;
import io.balsa.raft.CommandStream;
import io.balsa.raft.Feed;
import io.balsa.raft.LookOutcome;
import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.RaftException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A stream and the feed over real sockets and disks. */
@Tag("system")
class OrderTest {
    @TempDir
    private Path dir;
    private final List<CompletableFuture<SubmitOutcome<Long>>> outcomes = new ArrayList<>();

    record Step(long number) {
    }

    /** Replies with the count of the commands before, which is a step's number while they are in order. */
    private static final class Counter implements TypedMachine<Step, Long, Long> {
        private long count;

        @Override
        public Long apply(Step step) {
            return count++;
        }

        @Override
        public Long snapshot() {
            return count;
        }

        @Override
        public void restore(Long state) {
            count = state;
        }
    }

    private void submit(CommandStream<Step, Long> stream, int commands) {
        for (int i = 0; i < commands; i++) {
            outcomes.add(stream.submitAsync(new Step(outcomes.size()), PATIENCE));
        }
    }

    private void assertAnsweredInOrder() {
        assertEquals(LongStream.range(0, outcomes.size()).boxed().toList(),
            outcomes.stream().map(outcome -> outcome.join().orElseThrow()).toList());
    }

    @Test
    void oneThreadsCommandsKeepTheirOrderOverLostFramesAndHandOvers() {
        final List<LinkFaults> faults = new ArrayList<>();
        try (LocalGroup<TypedNode<Step, Long>> group = LocalGroup.start(3, dir, member -> {
            faults.add(new LinkFaults(1));
            return TypedNode.start(member.network(network -> network.faults(faults.getLast())), new Counter());
        })) {
            final int follower = (group.leaderId() + 1) % 3;
            final TypedNode<Step, Long> node = group.member(follower);
            node.enableFeed(PATIENCE).orElseThrow();
            try (CommandStream<Step, Long> stream = node.stream()) {
                for (final int lossMs : List.of(200, 2_500)) { // the second loss outlasts several resends
                    submit(stream, 100);
                    outcomes.getLast().join().orElseThrow();
                    IntStream.range(0, 3).forEach(peer -> faults.get(follower).loseTo(peer, 1));
                    final CompletableFuture<Void> healed = CompletableFuture.runAsync(
                        () -> IntStream.range(0, 3).forEach(peer -> faults.get(follower).loseTo(peer, 0)),
                        CompletableFuture.delayedExecutor(lossMs, TimeUnit.MILLISECONDS));
                    submit(stream, 1_600); // more than the window has room for, so this waits for the end of the loss
                    healed.join();
                }
                for (int handOvers = 0; handOvers < 3; handOvers++) {
                    submit(stream, 300);
                    final long term = group.leader().raft().leadership().term();
                    Poll.await("another member leads", () -> {
                        group.leader().raft().handOver(OptionalInt.empty(), PATIENCE);
                        return group.leader().raft().leadership().term() > term;
                    });
                }
            }
            assertAnsweredInOrder();

            final List<Step> fed = new ArrayList<>();
            Feed.Position position = Feed.Position.START;
            for (int turn = 0; fed.size() < outcomes.size(); turn++) {
                final Feed.Batch<Step> batch =
                    (Feed.Batch<Step>) group.member(turn % 3).feed(position, 9_000, PATIENCE);
                batch.entries().forEach(entry -> fed.add(((Feed.Command<Step>) entry).command()));
                position = batch.next();
            }
            assertEquals(LongStream.range(0, outcomes.size()).mapToObj(Step::new).toList(), fed);
        }
    }

    @Test
    void anOrderlyStopFinishesTheStreamAndEndsTheFeed() {
        final TypedNode<Step, Long> node = TypedNode.start(BalsaNode.development(dir), new Counter());
        try (node) {
            final CommandStream<Step, Long> stream = node.stream();
            submit(stream, 1_000);
            node.stop(PATIENCE);
            assertAnsweredInOrder();
            assertEquals(new SubmitOutcome.Rejected<Long>(SubmitOutcome.Reason.STOPPED),
                stream.submitAsync(new Step(0), PATIENCE).join());
            assertTrue(stream.failure().orElseThrow().contains("node has stopped"));
            assertTrue(assertThrows(RaftException.class, () -> node.feed(Feed.Position.START, 1, PATIENCE))
                .getMessage().contains("has stopped"));
        }
    }

    @Test
    void aConsumerThatIsTooLateGoesOnAfterALook() {
        final Counter counter = new Counter();
        try (TypedNode<Step, Long> node = TypedNode.start(BalsaNode.development(dir), counter)) {
            node.submit(new Step(0), PATIENCE).orElseThrow();
            node.enableFeed(PATIENCE).orElseThrow();
            final Feed.Position before = ((Feed.Batch<Step>) node.feed(Feed.Position.START, 1 << 20, PATIENCE)).next();
            assertTrue(node.feed(before, 1 << 20, PATIENCE) instanceof Feed.Gone<Step>);
            final LookOutcome.Seen<Long> seen =
                (LookOutcome.Seen<Long>) node.raft().look(counter::snapshot, Reading.STALE, PATIENCE);
            final long index =
                assertInstanceOf(SubmitOutcome.Applied.class, node.submit(new Step(seen.value()), PATIENCE)).index();
            assertTrue(index > seen.index());
            assertEquals(List.of(new Feed.Command<>(index, before.term(), new Step(1))),
                ((Feed.Batch<Step>) node.feedAsync(Feed.Position.after(seen.index()), 1 << 20, PATIENCE).join())
                    .entries());
        }
    }
}
