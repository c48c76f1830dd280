package io.balsa.raft;

import static io.balsa.harness.Poll.NEVER;
import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

import io.balsa.harness.Poll;
import io.balsa.raft.internal.NodeRunner;
import io.balsa.raft.internal.host.Visits;
import io.balsa.raft.internal.session.Submission;
import io.balsa.raft.internal.thread.LoopIdle;
import io.balsa.raft.internal.thread.LoopOwner;
import io.balsa.raft.internal.thread.Mailbox;
import io.balsa.raft.shared.member.RaftHost;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.Transport;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Searches the hand-offs between the engine's threads for races, with {@link Pauses}. Every call must end, a command is
 * applied at most once, its caller gets its own reply, a rejected one is never applied, and no member fails.
 */
@Tag("system")
@ExtendWith(PausingClasses.class)
class InjectedPausesTest {
    private static final int TIMES = Integer.getInteger("pauses.times", 1);
    /** With this interval a pause is long enough for the watcher to take the loop. */
    private static final Duration QUICK_HEARTBEAT = Duration.ofMillis(1);

    private final PauselessClock clock = new PauselessClock();
    private final List<RaftNode<Long>> nodes = new ArrayList<>();
    private final List<Machine> machines = new ArrayList<>();
    private final AtomicInteger numbers = new AtomicInteger();
    private final Map<Integer, Long> replies = new ConcurrentHashMap<>();
    private final Set<Integer> rejected = ConcurrentHashMap.newKeySet();

    /** There is one caller and hardly a heartbeat, since any later wake-up would make up for a lost one. */
    @Test
    void aSleepingLoopMissesNoCall() {
        final MemoryStorage storage = storage(1);
        final RaftNode<Long> node = start(config(1, 1, Duration.ofMinutes(3)).electionTimeout(Duration.ofMinutes(9)),
            answering(Storage.class, storage, "log", answering(RaftLog.class, storage.log, "onProgress", true)),
            answering(Transport.class, network(1).port(1), "bell", Optional.of(new Bell())));
        Poll.await("the heartbeats have founded the group", () -> {
            clock.skip(node.config().heartbeatInterval());
            return node.status().commitIndex() > 0 && node.leadership().level() == Levels.newest();
        });
        play(LoopIdle.class, 80, () -> inParallel(() -> callPatiently(node)));
    }

    @Test
    void theLoopHasOneOwner() {
        final MemoryStorage storage = storage(1);
        storage.log.isQuick = true;
        storage.log.force = InjectedPausesTest::dawdleAtTimes;
        final RaftNode<Long> node = start(config(1, 1, QUICK_HEARTBEAT), storage, network(1).port(1));
        play(LoopOwner.class, 100,
            () -> inParallel(() -> callPatiently(node), () -> callPatiently(node), () -> callPatiently(node)));
    }

    @Test
    void aCallerThatGivesUpLearnsTheTruth() {
        final RaftNode<Long> node = start(config(1, 1, Duration.ofMillis(50)), storage(1), network(1).port(1));
        play(Submission.class, 150, () -> inParallel(() -> callHastily(node), () -> callHastily(node)));
    }

    @Test
    void aHostServesItsMember() {
        final RaftHost host = RaftHost.open(1, List.of(), network(1).port(1), UnaryOperator.identity());
        try {
            final RaftNode<Long> node =
                host.start(config(1, 1, QUICK_HEARTBEAT).build(), storage(1), Map.of(), newMachine());
            nodes.add(node);
            play(Visits.class, 40,
                () -> inParallel(() -> callPatiently(node), () -> callPatiently(node), () -> callHastily(node)));
        } finally {
            host.stop(PATIENCE);
        }
    }

    @Test
    void callsOutliveLeadershipTransfers() {
        final Loopback network = network(3);
        for (int id = 1; id <= 3; id++) {
            start(config(id, 3, Duration.ofMillis(10)), storage(id), network.port(id));
        }
        play(Mailbox.class, 30, () -> inParallel(
            () -> callPatiently(nodes.get(0)), () -> callPatiently(nodes.get(1)),
            () -> callHastily(nodes.get(2)), () -> nodes.forEach(node -> node.handOver(OptionalInt.empty(), NEVER))));
    }

    @Test
    @SuppressWarnings("ThreadPriorityCheck") // the yield only shares a carrier
    void closingAnswersEveryCaller() {
        play(NodeRunner.class, 30, () -> {
            nodes.clear();
            machines.clear();
            rejected.clear();
            final RaftNode<Long> node = start(config(1, 1, QUICK_HEARTBEAT), storage(1), network(1).port(1));
            final Runnable caller = () -> {
                while (!node.ended().isDone()) {
                    submit(node, NEVER);
                    propose(node, NEVER);
                    Thread.yield(); // refused calls return at once, and would keep the carrier from other callers
                }
            };
            inParallel(caller, caller, () -> {
                try (node) {
                    submit(node, NEVER).orElseThrow();
                }
            });
        });
    }

    private static RaftConfig.Builder config(int id, int members, Duration heartbeat) {
        return RaftConfig.builder(id, IntStream.rangeClosed(1, members).boxed().toList()).heartbeatInterval(heartbeat)
            .diskStallTimeout(NEVER).maxCommandBytes(256).windowBytes(1 << 16).proposalBytes(1 << 16).maxPending(1024);
    }

    private static MemoryStorage storage(int id) {
        return new MemoryStorage(id, new RingLog(1 << 14, 256)).foundedToday();
    }

    private static Loopback network(int members) {
        return new Loopback(members, 8 << 10, 1 << 17);
    }

    private static <T> T answering(Class<T> port, T real, String name, Object answer) {
        return port.cast(Proxy.newProxyInstance(port.getClassLoader(), new Class<?>[] {port},
            (self, method, args) -> method.getName().equals(name) ? answer : method.invoke(real, args)));
    }

    private StateMachine<Long> newMachine() {
        machines.add(new Machine());
        return ExactlyOnce.of(machines.getLast(), Codec.LONG);
    }

    private RaftNode<Long> start(RaftConfig.Builder config, Storage storage, Transport transport) {
        nodes.add(clock.start(config.build(), storage, transport, newMachine()));
        return nodes.getLast();
    }

    private void play(Class<?> subject, int rounds, Runnable round) {
        final long pauses = Pauses.count();
        try {
            for (int i = 0; i < rounds * TIMES; i++) {
                Pauses.chooseSites(subject, ThreadLocalRandom.current());
                round.run();
                inParallel(this::checkOutcomes);
            }
        } finally {
            Pauses.clearSites();
            inParallel(() -> nodes.forEach(RaftNode::close));
        }
        assertTrue(Pauses.count() > pauses, "the engine's classes have no pauses");
    }

    private void checkOutcomes() {
        assertEquals(List.of(), failures());
        final Map<Integer, Long> answered = Map.copyOf(replies);
        replies.clear();
        // A member that has answered one more command has applied all that were answered before it.
        nodes.stream().filter(node -> !node.ended().isDone()).forEach(node -> submit(node, NEVER).orElseThrow());
        for (final Machine machine : machines) {
            answered.forEach((number, reply) -> assertEquals(machine.places.get(number), reply, "a wrong reply"));
            assertFalse(rejected.stream().anyMatch(machine.places::containsKey), "a rejected command was applied");
        }
    }

    private List<String> failures() {
        return nodes.stream().flatMap(node -> node.ended().getNow(Optional.empty()).stream()).toList();
    }

    /** Runs each task on a new thread, platform or virtual, and waits for all. */
    private void inParallel(Runnable... tasks) {
        final List<Thread> threads = new ArrayList<>();
        final List<CompletableFuture<Void>> ends = new ArrayList<>();
        for (final Runnable task : tasks) {
            final Thread.Builder kind = oneIn(2) ? Thread.ofVirtual() : Thread.ofPlatform().daemon();
            ends.add(CompletableFuture.runAsync(task, body -> threads.add(kind.start(body))));
        }
        try {
            for (final CompletableFuture<Void> end : ends) {
                end.get(PATIENCE.toNanos(), TimeUnit.NANOSECONDS);
            }
        } catch (ExecutionException e) {
            throw new AssertionError(e.getCause() + "; failures of members: " + failures(), e);
        } catch (TimeoutException | InterruptedException e) {
            threads.stream().filter(Thread::isAlive).findFirst().map(Thread::getStackTrace).ifPresent(e::setStackTrace);
            throw new AssertionError("a call did not end; failures of members: " + failures(), e);
        }
    }

    private void callPatiently(RaftNode<Long> node) {
        final Machine machine = machines.get(nodes.indexOf(node));
        for (int i = 0; i < 3; i++) {
            final long place = submit(node, NEVER).orElseThrow();
            dawdle(200_000);
            if (node.look(machine::size, Reading.ANYWHERE, NEVER) instanceof LookOutcome.Seen<Long> seen) {
                assertTrue(seen.value() > place, "a read misses an acknowledged command");
            }
            dawdle(200_000);
            propose(node, NEVER);
        }
    }

    private void callHastily(RaftNode<Long> node) {
        for (int i = 0; i < 8; i++) {
            final Duration timeout = Duration.ofNanos(ThreadLocalRandom.current().nextLong(1, 1_500_000));
            if (oneIn(8)) {
                Thread.ofVirtual().start(Thread.currentThread()::interrupt);
            }
            if (oneIn(4)) {
                propose(node, timeout);
            } else {
                submit(node, timeout);
            }
            Thread.interrupted();
        }
    }

    private SubmitOutcome<Long> submit(RaftNode<Long> node, Duration timeout) {
        final int number = numbers.incrementAndGet();
        final SubmitOutcome<Long> outcome =
            oneIn(4) ? node.submitAsync(command(number), timeout).join() : node.submit(command(number), timeout);
        if (outcome instanceof SubmitOutcome.Applied<Long> applied) {
            replies.put(number, applied.reply());
        } else if (outcome instanceof SubmitOutcome.Rejected) {
            rejected.add(number);
        }
        return outcome;
    }

    private void propose(RaftNode<Long> node, Duration timeout) {
        final int number = numbers.incrementAndGet();
        final Outcome<Long> outcome =
            oneIn(4) ? node.proposeAsync(command(number)).join() : node.propose(command(number), timeout);
        if (outcome instanceof Outcome.Committed<Long> committed) {
            replies.put(number, committed.reply());
        } else if (outcome instanceof Outcome.Rejected) {
            rejected.add(number);
        }
    }

    private static byte[] command(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    private static boolean oneIn(int cases) {
        return ThreadLocalRandom.current().nextInt(cases) == 0;
    }

    private static void dawdle(long maxNs) {
        LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(maxNs));
    }

    /** Makes some calls end at about the time when the watcher takes the loop. */
    private static void dawdleAtTimes() {
        if (oneIn(8)) {
            dawdle(2 * QUICK_HEARTBEAT.toNanos());
        }
    }

    /** Replies with a command's place among those applied. A failed assertion in {@code apply} ends the member. */
    private static final class Machine implements StateMachine<Long> {
        private final Map<Integer, Long> places = new ConcurrentHashMap<>();
        private final AtomicBoolean isApplying = new AtomicBoolean();

        @Override
        public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
            assertFalse(isApplying.getAndSet(true), "two threads apply at once");
            final long place = places.size();
            assertNull(places.put(command.getInt(offset, ByteOrder.BIG_ENDIAN), place), "a command is applied twice");
            dawdleAtTimes();
            isApplying.set(false);
            return place;
        }

        long size() {
            assertFalse(isApplying.get(), "a read runs beside a command");
            return places.size();
        }
    }

    private static final class Bell implements Transport.Bell {
        private final Semaphore rings = new Semaphore(0);

        @Override
        public void await(long timeoutNs) {
            try {
                if (rings.tryAcquire(timeoutNs, TimeUnit.NANOSECONDS)) {
                    rings.drainPermits();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void ring() {
            rings.release();
        }
    }
}
