package io.balsa.raft;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.IntStream;

import io.balsa.harness.OwnThread;
import io.balsa.harness.Poll;
import io.balsa.raft.core.Role;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A state machine that takes its time costs its callers that time, and the group nothing. */
@OwnThread
@Tag("system")
class SlowApplyTest {
    private static final Duration ELECTION = Duration.ofSeconds(1);
    private static final Duration HEARTBEAT = Duration.ofMillis(50);
    /** So many take longer than any election timeout drawn from [T, 2T). */
    private static final int HEARTBEATS = 45;

    private NodeGroup group = new NodeGroup(3, ELECTION, HEARTBEAT);

    @AfterEach
    void close() {
        group.close();
    }

    private long[] terms() {
        return IntStream.rangeClosed(1, 3).mapToLong(id -> group.node(id).status().term()).toArray();
    }

    private long[] elections() {
        return IntStream.rangeClosed(1, 3).mapToLong(id -> group.node(id).status().elections()).toArray();
    }

    private static Map<String, Long> committed(long count) {
        return Map.of("committed", count);
    }

    @Test
    @DisplayName("a leader whose state machine does not return for seconds goes on leading and committing")
    void theLeaderGoesOnLeading() throws InterruptedException {
        final int leader = group.leader();
        group.machine(leader).dwellOn(50);
        final long[] terms = terms();
        final Answers answers = group.offer(leader, 0, 100);
        group.machine(leader).awaitEntered();
        group.heartbeatsPass(leader, HEARTBEATS);
        final RaftStatus status = group.node(leader).status();
        assertEquals(Role.LEADER, status.role());
        assertEquals(status.lastIndex(), status.commitIndex(), "it commits what came after");
        assertEquals(committed(50), answers.counts(), "and answers nothing of it, since nothing is applied");
        assertTrue(status.slowApplies().count() >= 1, "more only where this machine let another call wait");
        assertTrue(status.slowApplies().longestMs() > ELECTION.toMillis(), status.toString());
        assertEquals(new ReadOutcome.TimedOut(),
            group.node(leader).awaitReadable(Reading.LEADER, Duration.ofMillis(10)));
        group.machine(leader).release();
        group.until(() -> answers.all().size() == 100, "all are answered");
        assertEquals(committed(100), answers.counts());
        assertEquals(IntStream.range(0, 100).boxed().toList(), answers.replies());
        assertEquals(new Outcome.Committed<>(status.lastIndex() + 1, 100), group.propose(leader, 100));
        assertEquals(ReadOutcome.Readable.class,
            group.node(leader).awaitReadable(Reading.LEADER, PATIENCE).getClass());
        assertArrayEquals(terms, terms());
        group.allApplied(101, 1, 2, 3);
        group.endsWith(101);
        assertEquals(2, group.machine(leader).threads(), "the loop went to the other thread");
    }

    @Test
    @DisplayName("the feed keeps its timeouts while a call has lost the loop, and shows that command once it is back")
    void theFeedWaitsForTheCall() throws InterruptedException {
        group.close();
        group = new NodeGroup(1, ELECTION, HEARTBEAT); // nobody can depose this leader
        final int leader = group.leader();
        group.machine(leader).dwellOn(0);
        group.offer(leader, 0, 3);
        group.machine(leader).awaitEntered();
        final RaftNode<?> node = group.node(leader);
        // Only the loop answers, so another thread has it by then.
        final Feed.Batch<byte[]> during =
            (Feed.Batch<byte[]>) node.feedAsync(Feed.Position.START, 1 << 20, HEARTBEAT).join();
        assertEquals(List.of(), during.entries());
        final CompletableFuture<Feed<byte[]>> waiting = node.feedAsync(during.next(), 1, Duration.ofHours(1));
        assertEquals(during, node.feedAsync(during.next(), 1 << 20, HEARTBEAT).join());
        assertFalse(waiting.isDone());
        group.machine(leader).release();
        final Feed.Batch<byte[]> batch = (Feed.Batch<byte[]>) waiting.join();
        assertEquals(1, batch.entries().size());
        assertTrue(group.machine(leader).size() >= 1, "the feed is never ahead of the machine");
    }

    @Test
    @DisplayName("a follower in a slow call goes on storing and acknowledging: the others need it for their majority")
    @Tag("slow")
    void aFollowerGoesOnAcknowledging() throws InterruptedException {
        final int leader = group.leader();
        final int slow = leader % 3 + 1;
        final int away = slow % 3 + 1;
        group.machine(slow).dwellOn(10);
        final long[] terms = terms();
        group.offer(leader, 0, 20);
        group.machine(slow).awaitEntered();
        group.heartbeatsPass(leader, HEARTBEATS);
        group.node(away).close();
        for (int number = 20; number < 40; number++) {
            assertEquals(Outcome.Committed.class, group.propose(leader, number).getClass());
        }
        group.until(() -> group.node(slow).status().commitIndex() == group.node(leader).status().commitIndex(),
            "the slow one knows what is committed");
        assertEquals(terms[leader - 1], group.node(leader).status().term());
        assertEquals(terms[slow - 1], group.node(slow).status().term());
        assertEquals(10, group.machine(slow).size());
        group.machine(slow).release();
        group.allApplied(40, leader, slow);
    }

    @Test
    @DisplayName("all three in a slow call at once: nobody is elected, nothing is lost, each command is applied once")
    @Tag("slow")
    void allAtOnce() throws InterruptedException {
        final int leader = group.leader();
        group.machines.forEach(machine -> machine.dwellOn(3));
        final long[] elections = elections();
        final long[] terms = terms();
        final Answers answers = group.offer(leader, 0, 10);
        for (final Recorder machine : group.machines) {
            machine.awaitEntered();
        }
        group.heartbeatsPass(leader, HEARTBEATS);
        group.machines.forEach(Recorder::release);
        group.allApplied(10, 1, 2, 3);
        group.until(() -> answers.all().size() == 10, "all are answered");
        assertEquals(committed(10), answers.counts());
        assertArrayEquals(terms, terms());
        assertArrayEquals(elections, elections());
        group.endsWith(10);
    }

    @Test
    @DisplayName("every command takes 10 ms: no election, every answer in order, and the loop is not held up for more")
    @Tag("slow")
    void everyCommandTakesTenMilliseconds() {
        final int leader = group.leader();
        final long[] terms = terms();
        group.machines.forEach(machine -> machine.slowDown(10_000_000));
        final Answers answers = group.offer(leader, 0, 150);
        group.until(() -> answers.all().size() == 150, "all are answered");
        assertEquals(committed(150), answers.counts());
        assertEquals(IntStream.range(0, 150).boxed().toList(), answers.replies());
        group.allApplied(150, 1, 2, 3);
        assertArrayEquals(terms, terms());
        group.endsWith(150);
    }

    @Test
    @DisplayName("sixteen threads that block on a slow state machine: none waits for ever, nobody is elected")
    @Tag("slow")
    void sixteenThreadsBlockOnASlowStateMachine() throws InterruptedException {
        final int leader = group.leader();
        final long[] terms = terms();
        group.machines.forEach(machine -> machine.slowDown(10_000_000));
        final Set<Integer> replies = ConcurrentHashMap.newKeySet();
        final List<Thread> clients = IntStream.range(0, 16).mapToObj(client -> Thread.ofVirtual().start(() -> {
            for (int number = 0; number < 10; number++) {
                if (group.propose(leader, number) instanceof Outcome.Committed<Integer> committed) {
                    replies.add(committed.reply());
                }
            }
        })).toList();
        for (final Thread client : clients) {
            client.join();
        }
        assertEquals(160, replies.size(), "each was applied at a place of its own, and answered");
        assertArrayEquals(terms, terms());
        group.allApplied(160, 1, 2, 3);
    }

    @Test
    @DisplayName("hundreds of handovers under load: in order, once, the same on all, with nothing but the node's order")
    @Tag("slow")
    void manyHandovers() {
        group.close();
        group = new NodeGroup(3, ELECTION, Duration.ofMillis(2));
        final int leader = group.leader();
        group.machines.forEach(machine -> machine.slowDown(1_500_000)); // about where the loop is taken
        final Answers answers = group.offer(leader, 0, 1_000);
        group.until(() -> answers.all().size() == 1_000, "all are answered");
        assertEquals(committed(1_000), answers.counts());
        group.allApplied(1_000, 1, 2, 3);
        final long slow = group.node(leader).status().slowApplies().count();
        assertTrue(slow > 500, slow + " of 1000");
        group.endsWith(1_000);
        assertEquals(2, group.machine(leader).threads());
    }

    @Test
    @DisplayName("closing answers all and frees the files at once, says what it waits for, waits for that alone")
    void closingWaitsForTheCallAlone() throws InterruptedException {
        final List<String> said = new CopyOnWriteArrayList<>();
        final Handler listener = new Handler() {
            @Override
            public void publish(LogRecord message) {
                said.add(message.getMessage());
            }

            @Override
            public void flush() {
            }

            @Override
            public void close() {
            }
        };
        // held here: loggers that nobody holds are collected, and their handlers with them
        final Logger logger = Logger.getLogger(RaftNode.class.getName());
        logger.addHandler(listener);
        try {
            final int leader = group.leader();
            group.machine(leader).dwellOn(5);
            final long before = group.node(leader).status().lastIndex();
            final Answers answers = group.offer(leader, 0, 10);
            group.machine(leader).awaitEntered();
            group.until(() -> group.node(leader).status().lastIndex() == before + 10, "the log has all of them");
            final Thread closer = Thread.ofPlatform().start(() -> group.node(leader).close(Poll.NEVER.toNanos()));
            group.until(() -> answers.all().size() == 10, "all are answered");
            assertEquals(Collections.nCopies(5, "committed"), answers.all().subList(0, 5));
            assertEquals(Collections.nCopies(5, "unknown STOPPED"), answers.all().subList(5, 10));
            group.until(() -> group.storage(leader).closed, "the files are closed");
            group.until(() -> said.stream().anyMatch(line -> line.endsWith("waits for the state machine, which is "
                + "still at entry " + (group.node(leader).status().appliedIndex() + 1))), "it says what it waits for");
            assertTrue(closer.isAlive());
            group.machine(leader).release();
            closer.join();
            assertEquals(6, group.machine(leader).applied().size());
            assertTrue(group.node(leader).status().failure().isEmpty());
            assertEquals(Set.of(), threadsOf(leader), "no thread stays behind");
        } finally {
            logger.removeHandler(listener);
        }
    }

    private static Set<String> threadsOf(int id) {
        final Set<String> names = ConcurrentHashMap.newKeySet();
        Thread.getAllStackTraces().keySet().stream().map(Thread::getName)
            .filter(name -> name.startsWith("balsa-" + id + "-")).forEach(names::add);
        return names;
    }

    @Test
    @DisplayName("a state machine that asks for the status, or closes the node, in a slow call waits for nobody")
    void theStateMachineMayAskAndClose() {
        final int leader = group.leader();
        final RaftNode<Integer> node = group.node(leader);
        final List<Long> seen = new ArrayList<>();
        final long lastIndex = node.status().lastIndex() + 10;
        group.machine(leader).dwellOn(5);
        group.machine(leader).meanwhile(() -> {
            Thread.currentThread().interrupt(); // and leaves the flag set
            seen.add(node.status().appliedIndex());
            final long before = group.network.port(leader).controlFrames.get(leader % 3);
            // Another thread polls, since the interrupt flag ends a poll; join keeps the flag.
            CompletableFuture.runAsync(() -> group.until(() -> node.status().lastIndex() == lastIndex
                && group.network.port(leader).controlFrames.get(leader % 3) > before + 3, "the loop goes on elsewhere"))
                .join();
            seen.add(node.status().appliedIndex());
            node.close();
            Thread.interrupted();
            group.machine(leader).release();
        });
        final Answers answers = group.offer(leader, 0, 10);
        group.until(() -> answers.all().size() == 10, "all are answered");
        node.close();
        assertEquals(2, seen.size());
        assertFalse(answers.all().toString().contains("rejected"), answers.all().toString());
    }
}
