package io.balsa.raft;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;

import io.balsa.harness.OwnThread;
import io.balsa.harness.Poll;
import io.balsa.raft.core.Role;
import io.balsa.raft.shared.MemberLacks;
import io.balsa.raft.spi.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The program's code does what it likes; its node goes on, or ends as it should. */
@OwnThread
@Tag("system")
class UserCodeTest {
    private static final long SHORT_NS = 20_000_000;

    private final MemoryStorage storage = new MemoryStorage(1, new RingLog(1024, 256));
    private final Loopback.Port transport = new Loopback(1, 1 << 12).port(1);
    private final Machine machine = new Machine();
    private final CountDownLatch released = new CountDownLatch(1);
    private RaftNode<Integer> node;

    /** Counts commands, and does in each of its methods what a test tells it. */
    private static final class Machine implements StateMachine<Integer> {
        volatile Runnable inApply = () -> {};
        volatile Runnable elsewhere = () -> {};
        int count;

        @Override
        public Integer apply(long index, long term, DirectBuffer command, int offset, int length) {
            count++;
            inApply.run();
            return count;
        }

        @Override
        public long stateHash() {
            elsewhere.run();
            return 1L + count;
        }

        @Override
        public Optional<View> freeze() {
            elsewhere.run();
            final int frozen = count;
            return Optional.of(out -> {
                elsewhere.run();
                out.write(frozen);
                elsewhere.run();
            });
        }

        @Override
        public void restore(InputStream state) throws IOException {
            elsewhere.run();
            count = state.read();
            elsewhere.run();
        }
    }

    /** The node leads when this returns. */
    private void start() {
        node = RaftNode.start(RaftConfig.builder(1, List.of(1)).maxCommandBytes(256).windowBytes(1 << 16)
            .proposalBytes(1 << 16).maxPending(64).stateHashEvery(2)
            .electionTimeout(Duration.ofMillis(100)).heartbeatInterval(Duration.ofMillis(10)).build(), storage,
            transport, machine);
        Poll.await("the node leads",
            () -> node.awaitReadable(Reading.LEADER, PATIENCE) instanceof ReadOutcome.Readable);
    }

    @AfterEach
    void close() {
        released.countDown();
        if (node != null) {
            node.close();
        }
    }

    private Outcome<Integer> propose() {
        return node.propose(new byte[] {1}, PATIENCE);
    }

    /** Blocks until the test is over, and heeds no interrupt. */
    private void blockForGood() {
        boolean over = false;
        while (!over) {
            try {
                released.await();
                over = true;
            } catch (InterruptedException e) {
                over = false;
            }
        }
    }

    /** Blocks as most code does: an interrupt ends it. */
    private void blockUntilInterrupted() {
        try {
            released.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private String failure() {
        final Optional<String> why = node.ended().join();
        final RaftStatus status = node.status();
        assertEquals(why, status.failure());
        assertEquals(Role.FOLLOWER, status.role());
        assertEquals(Outcome.Rejected.NO_LEADER, status.leaderId());
        assertTrue(storage.closed);
        assertTrue(transport.closed);
        return why.orElse("none");
    }

    // ---- interrupts ------------------------------------------------------------------------------------------------

    @Test
    void anInterruptFlagThatTheStateMachineLeavesDoesNoHarm() {
        machine.inApply = () -> Thread.currentThread().interrupt();
        machine.elsewhere = () -> Thread.currentThread().interrupt();
        start();
        for (int i = 1; i <= 10; i++) {
            assertEquals(new Outcome.Committed<>(1L + i, i), propose());
        }
        assertEquals(11, node.takeSnapshot().exceptionally(refused -> 0L).join());
        assertEquals(new LookOutcome.Seen<>(11, 10), node.look(() -> {
            Thread.currentThread().interrupt();
            return machine.count;
        }, Reading.LEADER, PATIENCE));
        assertInstanceOf(Outcome.Committed.class, propose());
    }

    @Test
    void anInterruptFlagThatACompletionLeavesDoesNoHarm() {
        start();
        final Interrupting interrupting = new Interrupting();
        for (int i = 0; i < 10; i++) {
            node.offer(new UnsafeBuffer(new byte[1]), 0, 1, interrupting);
            node.offerRead(Reading.LEADER, interrupting);
            assertInstanceOf(Outcome.Committed.class, propose());
        }
        assertEquals(20, interrupting.told.get());
    }

    private static final class Interrupting implements Completion<Integer>, ReadCompletion {
        private final AtomicInteger told = new AtomicInteger();

        private void interrupt() {
            told.incrementAndGet();
            Thread.currentThread().interrupt();
        }

        @Override
        public void onCommitted(long index, Integer reply) {
            interrupt();
        }

        @Override
        public void onRejected(Outcome.Reason reason, int leaderHint) {
            interrupt();
        }

        @Override
        public void onIndeterminate(Outcome.Cause cause) {
            interrupt();
        }

        @Override
        public void onReadable(long readIndex) {
            interrupt();
        }

        @Override
        public void onNotReadable(Outcome.Reason reason, int leaderHint) {
            interrupt();
        }
    }

    @Test
    void anInterruptThatComesTooLateDoesNoHarm() {
        final CompletableFuture<Thread> caught = new CompletableFuture<>();
        machine.inApply = () -> caught.complete(Thread.currentThread());
        start();
        for (int i = 0; i < 1_000; i++) {
            assertInstanceOf(Outcome.Committed.class, propose());
            caught.join().interrupt(); // while it tells the caller, or just after
        }
    }

    // ---- what is thrown --------------------------------------------------------------------------------------------

    private static final class Unspeakable extends RuntimeException {
        private static final long serialVersionUID = 1L;

        @Override
        public String getMessage() {
            throw new IllegalStateException("cannot say it");
        }
    }

    static Stream<Throwable> throwables() {
        return Stream.of(new IllegalStateException("one line\nand another"), new IOException("checked"),
            new AssertionError("an error"), new StackOverflowError(), new NoClassDefFoundError("io/balsa/Gone"),
            new OutOfMemoryError("Java heap space"), new Unspeakable());
    }

    @ParameterizedTest
    @MethodSource("throwables")
    void whateverTheStateMachineThrowsEndsTheNodeAndAnswersItsCallers(Throwable thrown) {
        machine.inApply = () -> LangUtil.rethrowUnchecked(thrown);
        start();
        assertEquals(new Outcome.Indeterminate<>(Outcome.Cause.STOPPED), propose());
        final String why = failure();
        final String event = thrown instanceof OutOfMemoryError ? "memory ran out" : "the state machine threw";
        assertTrue(why.startsWith(event + " at entry 2 of term 1 (" + thrown.getClass().getName()), why);
        assertTrue(why.endsWith((thrown instanceof OutOfMemoryError ? "give it more heap (-Xmx)"
            : thrown instanceof LinkageError ? "or class path" : "fix the state machine") + " and start it again"),
            why);
        assertFalse(why.contains("\n"), why);
        node.close();
    }

    static Stream<Arguments> lacksOfTheJvm() {
        final String jdk = ": mend this member's JDK (" + Runtime.version() + ") or class path";
        final Throwable currency = new MemberLacks("no currency XCG", new IllegalArgumentException());
        final Throwable initializer = new ExceptionInInitializerError(new IllegalStateException("no RATES_FILE"));
        final String mendClass = "(no RATES_FILE): mend that class or what it needs on this member";
        return Stream.of(Arguments.of(currency, "lacks something" + jdk),
            Arguments.of(new IllegalArgumentException("unreadable", currency), "(no currency XCG)" + jdk),
            Arguments.of(new NoSuchFieldError("CLEAR"), "lacks something" + jdk),
            Arguments.of(new IllegalStateException("outer", new IOException("inner", new NoSuchMethodError("m"))),
                "(java.lang.NoSuchMethodError: m)" + jdk),
            Arguments.of(initializer, mendClass),
            Arguments.of(new NoClassDefFoundError("Could not initialize class Rates").initCause(initializer),
                mendClass));
    }

    @ParameterizedTest
    @MethodSource("lacksOfTheJvm")
    void whatOnlyThisJvmLacksIsNoReasonToPassOverAnEntry(Throwable thrown, String advice) {
        machine.inApply = () -> LangUtil.rethrowUnchecked(thrown);
        start();
        assertEquals(new Outcome.Indeterminate<>(Outcome.Cause.STOPPED), propose());
        final String why = failure();
        assertTrue(why.endsWith(advice + " and start it again"), why);
        assertFalse(why.contains("passOver"), why);
        node.close();
    }

    @ParameterizedTest
    @MethodSource("throwables")
    void whateverAPortThrowsEndsTheNodeAndAnswersItsCallers(Throwable thrown) {
        start();
        storage.log.stalled = true;
        final CompletableFuture<Outcome<Integer>> command = node.proposeAsync(new byte[1]);
        final long before = transport.cycles.get();
        Poll.await("the command is in the log", () -> transport.cycles.get() >= before + 2);
        transport.onWork = () -> LangUtil.rethrowUnchecked(thrown);
        assertEquals(new Outcome.Indeterminate<>(Outcome.Cause.STOPPED), command.join());
        final String why = failure();
        assertTrue(why.contains(thrown.getClass().getName()), why);
        assertFalse(why.contains("\n"), why);
        node.close();
    }

    @Test
    void aCompletionThatThrowsIsItsCallersTroubleAlone() {
        start();
        for (final Throwable thrown : throwables().filter(one -> !(one instanceof OutOfMemoryError)).toList()) {
            node.offerRead(Reading.LEADER, new InRead(() -> LangUtil.rethrowUnchecked(thrown)));
            assertInstanceOf(Outcome.Committed.class, propose());
        }
        assertTrue(node.status().failure().isEmpty());
    }

    @Test
    void aCompletionThatFindsNoMemoryEndsTheNode() {
        start();
        node.offerRead(Reading.LEADER, new InRead(() -> {
            throw new OutOfMemoryError("Java heap space");
        }));
        assertTrue(failure().startsWith("this process is out of memory (java.lang.OutOfMemoryError: Java heap space)"),
            failure());
    }

    /** Does something in a completion. */
    private record InRead(Runnable action) implements ReadCompletion {
        @Override
        public void onReadable(long readIndex) {
            action.run();
        }

        @Override
        public void onNotReadable(Outcome.Reason reason, int leaderHint) {
            action.run();
        }
    }

    // ---- what does not return --------------------------------------------------------------------------------------

    @Test
    void closingInterruptsACallThatDoesNotReturn() {
        final CountDownLatch entered = new CountDownLatch(1);
        machine.inApply = () -> {
            entered.countDown();
            blockUntilInterrupted();
        };
        start();
        final CompletableFuture<Outcome<Integer>> command = node.proposeAsync(new byte[1]);
        awaitUninterrupted(entered);
        final List<String> said = saidWhile(() -> node.close(SHORT_NS));
        assertTrue(threads().isEmpty() || said.stream().anyMatch(line -> line.contains("has not come back")),
            "a close waits for the threads, or names the one that is late");
        assertEquals(new Outcome.Indeterminate<>(Outcome.Cause.STOPPED), command.join());
        assertEquals("none", failure());
        Poll.await("all threads of the node end", () -> threads().isEmpty());
    }

    @Test
    void closingReturnsWithoutACallThatHeedsNoInterrupt() {
        final CountDownLatch entered = new CountDownLatch(1);
        machine.inApply = () -> {
            entered.countDown();
            blockForGood();
        };
        start();
        final CompletableFuture<Outcome<Integer>> command = node.proposeAsync(new byte[1]);
        awaitUninterrupted(entered);
        final CompletableFuture<LookOutcome<Integer>> look = node.lookAsync(() -> machine.count, Reading.LEADER);
        node.close(SHORT_NS);
        assertEquals(new Outcome.Indeterminate<>(Outcome.Cause.STOPPED), command.join());
        assertEquals(new LookOutcome.NotReadable<>(Outcome.Reason.STOPPED, -1), look.join());
        assertEquals("none", failure());
        // A close names the loop for as long as that is still ending.
        Poll.await("a close names the call", () -> saidWhile(() -> node.close(SHORT_NS)).stream()
            .anyMatch(line -> line.contains("which has not come back from io.balsa.raft.UserCodeTest")));
    }

    @Test
    void closingInterruptsACompletionThatDoesNotReturn() {
        start();
        final CountDownLatch entered = new CountDownLatch(1);
        node.offerRead(Reading.LEADER, new InRead(() -> {
            entered.countDown();
            blockUntilInterrupted();
        }));
        awaitUninterrupted(entered);
        node.close(SHORT_NS);
        assertEquals("none", failure());
    }

    @Test
    void aCallThatDoesNotReturnIsReportedWhileItLasts() {
        start();
        final Told told = new Told(() -> {});
        saidWhile(() -> {
            machine.inApply = this::blockForGood;
            final CompletableFuture<Outcome<Integer>> unused = node.proposeAsync(new byte[1]);
            told.await("balsa-1: the state machine has taken \\d+ ms to apply entry 2 and has not returned\\. .*");
            released.countDown();
        }, told);
    }

    @Test
    void aCompletionThatBlocksIsReportedWhileItLasts() {
        start();
        final Told told = new Told(() -> {});
        saidWhile(() -> {
            node.offerRead(Reading.LEADER, new InRead(this::blockForGood));
            told.await("balsa-1: a completion has kept the loop for a second, .* at io\\.balsa\\.raft\\.UserCode.*");
            released.countDown();
        }, told);
    }

    private static void awaitUninterrupted(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static List<String> threads() {
        return Thread.getAllStackTraces().keySet().stream().filter(Thread::isAlive).map(Thread::getName)
            .filter(name -> name.startsWith("balsa-1")).toList();
    }

    // ---- log handlers ----------------------------------------------------------------------------------------------

    private static final class Told extends Handler {
        private final Runnable action;
        private final List<String> said = new CopyOnWriteArrayList<>();

        Told(Runnable action) {
            this.action = action;
        }

        @Override
        public void publish(LogRecord message) {
            said.add(message.getMessage());
            action.run();
        }

        @Override
        public void flush() {
        }

        @Override
        public void close() {
        }

        void await(String line) {
            Poll.await("a line matches " + line, () -> said.stream().anyMatch(one -> one.matches(line)));
        }
    }

    /** What was logged while this ran. */
    private static List<String> saidWhile(Runnable action, Told told) {
        final Logger logger = Logger.getLogger(RaftNode.class.getName()); // held: loggers of nobody are collected
        logger.addHandler(told);
        try {
            action.run();
        } finally {
            logger.removeHandler(told);
        }
        return List.copyOf(told.said);
    }

    private static List<String> saidWhile(Runnable action) {
        return saidWhile(action, new Told(() -> {}));
    }

    private void failsWhileTheHandler(Runnable inHandler) {
        machine.inApply = () -> {
            throw new IllegalStateException("cannot go on");
        };
        start();
        final Told told = new Told(inHandler);
        final List<String> said = saidWhile(() -> {
            assertEquals(new Outcome.Indeterminate<>(Outcome.Cause.STOPPED), propose());
            assertTrue(failure().startsWith("the state machine threw at entry 2"), failure());
            node.close();
            told.await(".*");
        }, told);
        assertTrue(said.getFirst().startsWith("node 1 stops: the state machine threw at entry 2 of term 1"),
            said.toString());
    }

    @Test
    void aLogHandlerMayThrow() {
        failsWhileTheHandler(() -> {
            throw new IllegalStateException("no space left for the log file");
        });
    }

    @Test
    void aLogHandlerMayBlock() {
        failsWhileTheHandler(this::blockForGood);
    }

    @Test
    void aLogHandlerMayCloseTheNode() {
        failsWhileTheHandler(() -> node.close());
    }

    // ---- calls of the own node -------------------------------------------------------------------------------------

    @Test
    void aCallThatWouldWaitForItselfIsRefused() {
        final List<String> refused = Collections.synchronizedList(new ArrayList<>());
        final Runnable calls = () -> {
            for (final Supplier<?> call : List.<Supplier<?>>of(() -> node.propose(new byte[1], PATIENCE),
                () -> node.awaitReadable(Reading.LEADER, PATIENCE),
                () -> node.look(() -> 1, Reading.LEADER, PATIENCE))) {
                refused.add(assertThrows(IllegalStateException.class, call::get).getMessage());
            }
            node.status();
        };
        start();
        machine.inApply = calls;
        assertInstanceOf(Outcome.Committed.class, propose());
        assertEquals(3, refused.size());
        assertTrue(refused.getFirst().startsWith("propose was called by the state machine or a completion of this "
            + "node, and would wait for itself: use proposeAsync"), refused.getFirst());
        machine.inApply = () -> {};
        node.offerRead(Reading.LEADER, new InRead(calls));
        assertInstanceOf(LookOutcome.Seen.class, node.look(() -> {
            calls.run();
            return 0;
        }, Reading.LEADER, PATIENCE));
        assertEquals(9, refused.size());
    }

    @Test
    void aFollowUpMayBeProposedWithoutWaiting() {
        final CompletableFuture<Outcome<Integer>> followUp = new CompletableFuture<>();
        start();
        machine.inApply = () -> {
            machine.inApply = () -> {};
            final CompletableFuture<Void> unused = node.proposeAsync(new byte[1]).thenAccept(followUp::complete);
        };
        assertEquals(new Outcome.Committed<>(2, 1), propose());
        assertEquals(new Outcome.Committed<>(3, 2), followUp.join());
    }

    // ---- buffers ---------------------------------------------------------------------------------------------------

    @Test
    void aBufferThatChangesDuringAnOfferIsItsCallersTroubleAlone() {
        start();
        final UnsafeBuffer changing = new UnsafeBuffer(new byte[8]) {
            private int checks;

            @Override
            public void boundsCheck(int index, int length) {
                if (++checks > 1) {
                    throw new IndexOutOfBoundsException("another thread has wrapped something else");
                }
            }
        };
        assertThrows(IndexOutOfBoundsException.class, () -> node.propose(changing, 0, 8, PATIENCE));
        assertInstanceOf(Outcome.Committed.class, propose());
    }
}
