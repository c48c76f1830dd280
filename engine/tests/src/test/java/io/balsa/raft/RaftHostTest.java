package io.balsa.raft;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

import io.balsa.harness.Poll;
import io.balsa.raft.internal.thread.NodeThread;
import io.balsa.raft.shared.member.RaftHost;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.spi.TransportException;
import io.balsa.raft.spi.VoteStore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A host's threads, between ports that stall or fail. */
@Tag("system")
class RaftHostTest {
    private static final StateMachine<Long> INDEXES = (index, term, command, offset, length) -> index;

    private final CompletableFuture<Void> entered = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final CompletableFuture<Void> transportClosed = new CompletableFuture<>();
    private volatile boolean transportFails;
    private final RaftHost host =
        RaftHost.open(1, List.of(), changed(Transport.class, new Loopback(1, 8 << 10).port(1), method -> {
            if (method.equals("close")) {
                transportClosed.complete(null);
            } else if (transportFails) {
                throw new TransportException("planted");
            }
            return Optional.empty();
        }), UnaryOperator.identity());

    @AfterEach
    void stopHost() {
        released.complete(null);
        host.stop(PATIENCE);
    }

    /** Returns a port that asks {@code answers} first, by the method's name. */
    private static <T> T changed(Class<T> port, T real, Function<String, Optional<?>> answers) {
        return port.cast(Proxy.newProxyInstance(port.getClassLoader(), new Class<?>[] {port}, (self, method, args) -> {
            final Optional<?> answer = answers.apply(method.getName());
            return answer.isPresent() ? answer.get() : method.invoke(real, args);
        }));
    }

    private RaftNode<Long> start(String group, Runnable beforeVote, StateMachine<Long> machine) {
        final MemoryStorage storage = new MemoryStorage(1, new RingLog(1 << 10, 64));
        final VoteStore votes = changed(VoteStore.class, storage.votes(), method -> {
            if (method.equals("persist")) {
                beforeVote.run();
            }
            return Optional.empty();
        });
        final Map<String, Object> own =
            Map.of("groupName", group, "votes", votes, "identity",
                new Storage.Identity(group.hashCode(), 1, 7, Storage.Standing.VOTER));
        return host.start(RaftConfig.builder(1, List.of(1)).maxCommandBytes(64).build(),
            changed(Storage.class, storage, method -> Optional.ofNullable(own.get(method))), Map.of(), machine);
    }

    private RaftNode<Long> leader(String group, StateMachine<Long> machine) {
        final RaftNode<Long> node = start(group, () -> {}, machine);
        node.read(() -> true, PATIENCE);
        return node;
    }

    private static void assertCommits(RaftNode<Long> node) {
        assertInstanceOf(Outcome.Committed.class, node.propose(new byte[1], PATIENCE));
    }

    @Test
    void aStopWhoseFirstStepThrowsEndsTheMembers() {
        final List<RaftNode<Long>> members = List.of(leader("first", INDEXES), leader("second", INDEXES));
        assertThrows(NullPointerException.class, () -> host.stop(null));
        members.forEach(member -> assertEquals(Optional.empty(), member.ended().getNow(Optional.of("it runs"))));
        assertTrue(transportClosed.isDone());
    }

    @Test
    void aMemberWaitsForItsVoteAndTheOthersGoOn() {
        final RaftNode<Long> stalled = start("stalled", () -> {
            entered.complete(null);
            released.join();
        }, INDEXES);
        entered.join();
        assertCommits(leader("quiet", INDEXES));
        assertFalse(stalled.leadership().leads());
        released.complete(null);
        assertCommits(stalled);
    }

    @Test
    void aMemberReportsTheStallsOfItsVoteAndOfItsLog() {
        final MemoryStorage storage = new MemoryStorage(1, new RingLog(1 << 10, 64));
        storage.votes.heldBack = new CountDownLatch(1);
        final RaftNode<Long> node = host.start(
            RaftConfig.builder(1, List.of(1)).maxCommandBytes(64).diskStallTimeout(Duration.ofMillis(10)).build(),
            storage, Map.of(), INDEXES);
        try {
            Poll.await("the vote stalls", () -> node.metrics().pendingForce().stalled());
        } finally {
            storage.votes.heldBack.countDown();
        }
        Poll.await("the stall ends", () -> !node.metrics().pendingForce().stalled());
        storage.log.hangs = true;
        Poll.await("the log stalls", () -> node.metrics().pendingForce().stalled());
        node.close();
        assertEquals(RaftMetrics.PendingForce.NONE, node.metrics().pendingForce());
    }

    @Test
    void aCycleLeavesTheSharedLoopBeforeItForcesAVote() throws InterruptedException {
        final MemoryStorage storage = new MemoryStorage(1, new RingLog(1 << 10, 64));
        final RaftAgent<Long> agent = new RaftAgent<>(RaftConfig.builder(1, List.of(1)).maxCommandBytes(64).build(),
            storage, new Loopback(1, 8 << 10).port(1), INDEXES, Runnable::run, new SplittableRandom(1), 0);
        final List<Long> termsAtLeaving = new ArrayList<>();
        final NodeThread loop = new NodeThread(this, "loop", () -> agent.doWork(1));
        loop.leaveSharedLoopBy(() -> termsAtLeaving.add(storage.votes().currentTerm()));
        loop.start();
        loop.thread().join();
        assertEquals(List.of(0L), termsAtLeaving);
        assertEquals(1, storage.votes().currentTerm());
    }

    @Test
    void aFailedTransportStopsAllMembersAndRefusesNewOnes() {
        final List<RaftNode<Long>> nodes = List.of(leader("a", INDEXES), leader("b", INDEXES));
        transportFails = true;
        nodes.forEach(node -> assertEquals(Optional.of("planted"), node.ended().join()));
        transportClosed.join();
        final String said = assertThrows(RaftException.class, () -> leader("c", INDEXES)).getMessage();
        assertTrue(said.contains("host-1 has stopped (planted)"), said);
    }

    @Test
    void aStopStartsNoThreadForEachMember() {
        final List<RaftNode<Long>> nodes = IntStream.range(0, 100).mapToObj(id -> leader("g" + id, INDEXES)).toList();
        final long before = ManagementFactory.getThreadMXBean().getTotalStartedThreadCount();
        host.stop(PATIENCE);
        final long started = ManagementFactory.getThreadMXBean().getTotalStartedThreadCount() - before;
        assertTrue(started < nodes.size(), started + " threads were started");
        nodes.forEach(node -> assertEquals(Optional.empty(), node.ended().join()));
    }

    @Test
    void membersThatHangInAStopKeepNoOtherFromItsEnd() {
        IntStream.range(0, 5).forEach(id -> {
            final CompletableFuture<Void> hangs = new CompletableFuture<>();
            start("hung" + id, () -> {
                hangs.complete(null);
                released.join();
            }, INDEXES);
            hangs.join();
        });
        final RaftNode<Long> last = leader("last", INDEXES);
        final CompletableFuture<Void> stopped = CompletableFuture.runAsync(() -> host.stop(Duration.ZERO));
        assertEquals(Optional.empty(), last.ended().join());
        released.complete(null);
        stopped.join();
    }

    @Test
    void aCloseInterruptsTheCallOfItsOwnMemberOnly() {
        final CompletableFuture<Void> quietEntered = new CompletableFuture<>();
        final RaftNode<Long> quiet = leader("quiet", INDEXES);
        final CompletableFuture<LookOutcome<Boolean>> wasInterrupted = quiet.lookAsync(() -> {
            quietEntered.complete(null);
            released.join();
            return Thread.interrupted();
        }, Reading.LEADER);
        quietEntered.join();
        final RaftNode<Long> hung = leader("hung", (index, term, command, offset, length) -> {
            entered.complete(null);
            assertThrows(InterruptedException.class, new CountDownLatch(1)::await);
            released.complete(null);
            return index;
        });
        final CompletableFuture<Outcome<Long>> unused = hung.proposeAsync(new byte[1]);
        entered.join();
        hung.close(Duration.ofMillis(100).toNanos());
        released.join();
        assertEquals(Optional.empty(), hung.ended().join());
        assertEquals(false, assertInstanceOf(LookOutcome.Seen.class, wasInterrupted.join()).value());
    }
}
