package io.balsa.raft.internal.thread;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

import io.balsa.harness.FullHeap;
import io.balsa.harness.Jvm;
import io.balsa.harness.Poll;
import io.balsa.raft.shared.ThreadGuard;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks in a full heap the parts that pass work between threads. */
@Tag("system")
final class FullHeapPartsTest {
    @Test
    void noReportResultOrRequestIsLost() throws Exception {
        // On JDK 25, G1's limit on its overhead can refuse an allocation after the test has freed the heap.
        Jvm.withFlags(Parts.class, "-Xmx8m", "-XX:+UseG1GC", "-XX:-UseGCOverheadLimit", Jvm.QUICK_START)
            .run().expect(0);
    }

    static final class Parts {
        private Parts() {
        }

        public static void main(String[] args) throws InterruptedException {
            aGuardReportsOnceMemoryIsBack();
            aLaneGoesOn();
            eachRequestIsMovedOrRefused();
            aVirtualCallerCostsNoOtherItsAnswer();
        }

        private static void aVirtualCallerCostsNoOtherItsAnswer() throws InterruptedException {
            final Thread caller = Thread.startVirtualThread(LockSupport::park);
            Poll.await("the caller waits", () -> caller.getState() == Thread.State.WAITING);
            final AtomicInteger poolCalls = new AtomicInteger();
            final Runnable callPool = poolCalls::incrementAndGet;
            final Wakeups wakeups = new Wakeups();
            wakeups.add(Thread.currentThread());
            wakeups.add(callPool);
            wakeups.flush(); // links the calls
            wakeups.add(caller);
            wakeups.add(callPool);
            final FullHeap.Trap trap = new FullHeap.Trap();
            final Thread loop = Thread.ofPlatform().start(() -> {
                try {
                    trap.spring();
                } catch (OutOfMemoryError expected) {
                    wakeups.flush();
                }
            });
            trap.awaitHandling();
            FullHeap.free();
            loop.join();
            assertEquals(2, poolCalls.get());
        }

        private static void aGuardReportsOnceMemoryIsBack() throws InterruptedException {
            final FullHeap.Trap trap = new FullHeap.Trap();
            final List<String> reports = new ArrayList<>();
            final Thread thread =
                Thread.ofPlatform().start(ThreadGuard.ending(trap::spring, thrown -> reports.add(thrown.toString())));
            trap.awaitHandling();
            FullHeap.free();
            thread.join();
            assertEquals(List.of("java.lang.OutOfMemoryError: Java heap space"), reports);
        }

        private static void aLaneGoesOn() {
            final FullHeap.Trap trap = new FullHeap.Trap();
            final List<Object> results = new ArrayList<>();
            final OffLoop offLoop = new OffLoop(new FutureThreads(Thread.ofPlatform().daemon().factory()));
            final OffLoop.Lane lane = offLoop.new Lane();
            lane.run(Executors.callable(trap::spring), results::add, results::add);
            lane.run(() -> "next", results::add, results::add);
            trap.awaitHandling();
            FullHeap.free();
            Poll.await("both tasks have ended", () -> offLoop.deliver() > 0 && results.size() == 2);
            assertInstanceOf(OutOfMemoryError.class, results.getFirst());
            assertEquals("next", results.getLast());
        }

        private static void eachRequestIsMovedOrRefused() {
            final List<Integer> requests = IntStream.range(0, 10_000).boxed().toList();
            final Queue<Integer> found = new WholeQueue<>();
            final Mailbox<Integer> mailbox = new Mailbox<>(found::add);
            mailbox.post(-1);
            mailbox.drainTo(found); // links the calls
            found.clear();
            requests.forEach(mailbox::post);
            FullHeap.fill();
            try {
                mailbox.drainTo(found);
            } catch (OutOfMemoryError expected) {
                FullHeap.free();
            }
            assertTrue(found.size() < requests.size());
            mailbox.close();
            assertEquals(requests, List.copyOf(found));
        }
    }
}
