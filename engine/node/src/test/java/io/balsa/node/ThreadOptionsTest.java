package io.balsa.node;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;

import io.balsa.harness.Poll;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftNode;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.ThreadOptions;
import net.openhft.posix.PosixAPI;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.YieldingIdleStrategy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs real members on the program's threads and idle strategies. */
@Tag("system")
final class ThreadOptionsTest {
    private static final byte[] COMMAND = {1};
    private static final Path OWN_STATUS = Path.of("/proc/thread-self/status");
    private static final StateMachine<Thread> TELLS_ITS_THREAD =
        (index, term, command, offset, length) -> Thread.currentThread();

    @TempDir
    private Path dir;

    enum Place {
        LOOP(BalsaNode::loopThread), LOG(BalsaNode::logThread);

        @SuppressWarnings("ImmutableEnumChecker") // a reference to a method
        private final BiFunction<BalsaNode, ThreadOptions, BalsaNode> setter;

        Place(BiFunction<BalsaNode, ThreadOptions, BalsaNode> setter) {
            this.setter = setter;
        }
    }

    static ThreadFactory pinnedTo(int cpu) {
        return task -> new Thread(() -> {
            if (PosixAPI.posix().sched_setaffinity_as(0, cpu) != 0) {
                throw new IllegalStateException("cannot pin to CPU " + cpu);
            }
            task.run();
        });
    }

    static BalsaNode spinning(BalsaNode member, int loopCpu, int logCpu) {
        ThreadOptions spin = ThreadOptions.defaults().withIdleStrategy(BusySpinIdleStrategy::new);
        member.loopThread(spin.withFactory(pinnedTo(loopCpu))).logThread(spin.withFactory(pinnedTo(logCpu)));
        return member;
    }

    @Test
    @Tag("slow") // threads that never sleep starve the others on a busy computer
    void theManualsExamplePinsAndSpins() {
        assumeTrue(Files.exists(OWN_STATUS), "needs Linux");
        final String[] allowed = allowedCpus().split("[-,]", -1);
        final int cpu = Integer.parseInt(allowed[0]);
        try (RaftNode<String> node = spinning(BalsaNode.development(dir), cpu,
            Integer.parseInt(allowed[allowed.length - 1])).start((index, term, command, at, length) -> allowedCpus())) {
            assertEquals(Integer.toString(cpu), reply(node));
        }
    }

    private static String allowedCpus() {
        try {
            return Files.readAllLines(OWN_STATUS).stream().filter(line -> line.startsWith("Cpus_allowed_list:"))
                .map(line -> line.substring(line.indexOf(':') + 1).trim()).findFirst().orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    @Tag("slow") // threads that never sleep starve the others on a busy computer
    void aGroupThatNeverSleepsElectsCommitsAndStops() {
        final Set<Thread> made = ConcurrentHashMap.newKeySet();
        final ThreadOptions options = ThreadOptions.defaults().withIdleStrategy(YieldingIdleStrategy::new)
            .withFactory(task -> {
                final Thread thread = new Thread(task);
                made.add(thread);
                return thread;
            });
        try (LocalGroup<RaftNode<Thread>> group = LocalGroup.start(3, dir,
            member -> member.loopThread(options).logThread(options).start(TELLS_ITS_THREAD))) {
            assertEquals(9, made.size());
            assertEquals(3, made.stream().filter(thread -> thread.getName().matches("local-.-log")).count());
            group.stop(group.leaderId());
            // Only timers elect the next leader, and a busy computer may depose it again.
            final Outcome<Thread> outcome = Poll.awaitValue("the next leader commits",
                () -> Optional.of(group.leader().propose(COMMAND, PATIENCE))
                    .filter(Outcome.Committed.class::isInstance));
            assertTrue(made.contains(((Outcome.Committed<Thread>) outcome).reply()));
        }
        assertEquals(List.of(), made.stream().filter(Thread::isAlive).toList());
    }

    @Test
    void theFactorysSecondThreadTakesOverFromASlowCallWhichCannotWaitForItsNode() {
        final CompletableFuture<Throwable> refusal = new CompletableFuture<>();
        final CompletableFuture<Thread> goOn = new CompletableFuture<>();
        final AtomicReference<RaftNode<Thread>> self = new AtomicReference<>();
        final Set<Thread> idled = ConcurrentHashMap.newKeySet();
        final AtomicReference<Thread> applying = new AtomicReference<>();
        final ThreadOptions options = ThreadOptions.defaults().withFactory(Thread::new)
            .withIdleStrategy(() -> new Calling(() -> {
                idled.add(Thread.currentThread());
                if (applying.get() != null && applying.get() != Thread.currentThread()) {
                    goOn.complete(Thread.currentThread());
                }
            }));
        try (RaftNode<Thread> node = BalsaNode.development(dir).loopThread(options).start((index, term, c, at, n) -> {
            refusal.complete(assertThrows(RuntimeException.class, () -> self.get().propose(COMMAND, PATIENCE)));
            applying.set(Thread.currentThread());
            return goOn.join();
        })) {
            self.set(node);
            assertTrue(idled.contains(reply(node)));
            assertInstanceOf(IllegalStateException.class, refusal.join());
        }
    }

    @ParameterizedTest
    @EnumSource
    void aStartWithABrokenFactoryOrSupplierSaysSoInOneLineAndLeavesNothing(Place place) {
        final ThreadOptions plain = ThreadOptions.defaults();
        final Map<String, ThreadOptions> broken = new LinkedHashMap<>();
        broken.put("ThreadFactory returned null", plain.withFactory(task -> null));
        broken.put("threw java.lang.IllegalStateException: no core;", plain.withFactory(task -> {
            throw new IllegalStateException("no core\nat all");
        }));
        broken.put("IllegalStateException: no core before its task", plain.withFactory(task -> new Thread(() -> {
            throw new IllegalStateException("no core");
        })));
        broken.put("ended without running its task", plain.withFactory(task -> new Thread()));
        broken.put("a virtual thread", plain.withFactory(Thread.ofVirtual().factory()));
        broken.put("started before", plain.withFactory(task -> Thread.ofPlatform().start(task)));
        broken.put("IdleStrategy returned null", plain.withIdleStrategy(() -> null));
        broken.put("AssertionError: no thread", plain.withFactory(task -> {
            throw new AssertionError("no thread");
        }));
        broken.put("AssertionError: no strategy", plain.withIdleStrategy(() -> {
            throw new AssertionError("no strategy");
        }));
        if (place == Place.LOOP) {
            final AtomicInteger asked = new AtomicInteger();
            broken.put("-loop cannot start", plain.withFactory(task -> asked.incrementAndGet() == 1 ? new Thread(task)
                : null));
        }
        final BalsaNode member = BalsaNode.development(dir);
        broken.forEach((words, options) -> {
            final String message = assertThrows(RaftException.class,
                () -> place.setter.apply(member, options).start(TELLS_ITS_THREAD)).getMessage();
            assertTrue(message.startsWith("thread development-0-") && message.contains(words), message);
            assertEquals(1, message.lines().count(), message);
        });
        try (RaftNode<Thread> node = place.setter.apply(member, plain).start(TELLS_ITS_THREAD)) {
            assertTrue(reply(node).isAlive(), "directory and ports were free");
        }
    }

    @ParameterizedTest
    @CsvSource({"LOOP, false", "LOG, false", "LOOP, true", "LOG, true"})
    void aStrategyThatThrowsStopsTheMemberAndIsNamed(Place place, boolean isError) {
        final AtomicBoolean throwing = new AtomicBoolean();
        final ThreadOptions options = ThreadOptions.defaults().withIdleStrategy(() -> new Calling(() -> {
            if (throwing.get()) {
                if (isError) {
                    throw new AssertionError("tired");
                }
                throw new IllegalStateException("tired");
            }
            Thread.currentThread().interrupt(); // as Agrona's sleeping strategies may leave it
        }));
        try (RaftNode<Thread> node = place.setter.apply(BalsaNode.development(dir), options).start(TELLS_ITS_THREAD)) {
            reply(node);
            throwing.set(true);
            final String reason = node.ended().join().orElseThrow();
            assertTrue(reason.contains("IdleStrategy of thread development-0-") && reason.contains("tired"), reason);
            assertFalse(reason.contains("disk"), reason);
        }
    }

    private static <R> R reply(RaftNode<R> node) {
        final Outcome<R> outcome = node.propose(COMMAND, PATIENCE);
        assertInstanceOf(Outcome.Committed.class, outcome);
        return ((Outcome.Committed<R>) outcome).reply();
    }

    private record Calling(Runnable action) implements IdleStrategy {
        @Override
        public void idle(int workCount) {
            idle();
        }

        @Override
        @SuppressWarnings("ThreadPriorityCheck") // nothing relies on it: the other members may need this core
        public void idle() {
            action.run();
            Thread.yield();
        }

        @Override
        public void reset() {
            // it has no state
        }
    }
}
