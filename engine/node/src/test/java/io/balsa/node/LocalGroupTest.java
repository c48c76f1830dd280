package io.balsa.node;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.balsa.harness.RealPart;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.StateMachine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@RealPart("members with real logs and UDP")
final class LocalGroupTest {
    @TempDir
    private Path dir;

    /** Starts a member that replies how many commands there were. */
    private static RaftNode<Long> counter(BalsaNode member) {
        final AtomicLong count = new AtomicLong();
        final StateMachine<Long> machine = (index, term, command, offset, length) -> count.incrementAndGet();
        return member.start(ExactlyOnce.of(machine, Codec.LONG));
    }

    @Test
    void commandsAtAFollowerCountOnceThoughTheLeaderStopsAndAllRestart() {
        try (LocalGroup<RaftNode<Long>> group = LocalGroup.start(3, dir, LocalGroupTest::counter)) {
            final int leader = group.leaderId();
            final RaftNode<Long> follower = group.member((leader + 1) % 3);
            assertEquals(1, follower.submit(new byte[1 << 20], PATIENCE).orElseThrow());
            final List<CompletableFuture<SubmitOutcome<Long>>> outcomes =
                Stream.generate(() -> follower.submitAsync(new byte[8], PATIENCE)).limit(2_000).toList();
            group.stop(leader);
            assertEquals(LongStream.rangeClosed(2, 2_001).boxed().toList(),
                outcomes.stream().map(outcome -> outcome.join().orElseThrow()).sorted().toList());
            assertThrows(IllegalStateException.class, () -> group.member(leader));
            assertThrows(IllegalArgumentException.class, () -> group.stop(3));
        }
        try (LocalGroup<RaftNode<Long>> group = LocalGroup.start(3, dir, LocalGroupTest::counter)) {
            assertEquals(2_002, group.leader().submit(new byte[0], PATIENCE).orElseThrow());
        }
    }

    @Test
    void aStartThatFailsClosesTheMembers() {
        final List<RaftNode<Long>> started = new ArrayList<>();
        assertThrows(UncheckedIOException.class, () -> LocalGroup.<RaftNode<Long>>start(3, dir, member -> {
            started.add(counter(member));
            throw new IOException("the service's own port is taken");
        }));
        assertEquals(Optional.empty(), started.getFirst().ended().join());
    }

    @Test
    void aDevelopmentNodeLeadsAtOnceAndKeepsItsState() {
        for (long start = 1; start <= 2; start++) {
            try (RaftNode<Long> node = counter(BalsaNode.development(dir))) {
                assertEquals(start,
                    assertInstanceOf(Outcome.Committed.class, node.propose(new byte[1], PATIENCE)).reply());
            }
        }
    }

    @Test
    void aCallerWithoutALeaderLearnsThatNothingWasSent() {
        try (RaftNode<Long> node = counter(BalsaNode.of(0, Loopback.members(3), dir).bootstrap(true))) {
            assertEquals(new SubmitOutcome.Rejected<>(SubmitOutcome.Reason.NO_LEADER),
                node.submit(new byte[1], Duration.ofMillis(10)));
            Thread.currentThread().interrupt();
            assertEquals(new SubmitOutcome.Rejected<>(SubmitOutcome.Reason.INTERRUPTED), node.openSession(PATIENCE));
            assertTrue(Thread.interrupted());
        }
    }
}
