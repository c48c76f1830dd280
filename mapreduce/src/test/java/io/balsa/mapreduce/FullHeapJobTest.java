package io.balsa.mapreduce;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

import io.balsa.harness.FullHeap;
import io.balsa.harness.Jvm;
import io.balsa.harness.Poll;
import io.balsa.mapreduce.cli.Main;
import io.balsa.mapreduce.coordinator.Coordinator;
import io.balsa.mapreduce.wire.AccountKey;
import io.balsa.node.shared.ExitStatus;
import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fills the heap of a child JVM beside a job, and beside a coordinator. */
@Tag("system")
public final class FullHeapJobTest {
    private static final String[] SMALL_HEAP = {"-Xmx48m", "-XX:+UseSerialGC"};

    @TempDir
    private Path dir;

    @Test
    void aJobEndsWithTheReasonAndTheNextOneRuns() throws Exception {
        Files.writeString(dir.resolve("in"), "line\n");
        Jvm.withFlags(Service.class, SMALL_HEAP).with(dir).run().expect(0);
    }

    @Test
    void aCoordinatorEndsWithoutTheOptionsOfItsLauncher() throws Exception {
        final int port = FreePorts.neighbours(3);
        final String said = Jvm.withFlags(CrowdedCoordinator.class, SMALL_HEAP).with("coordinator", "--bootstrap",
            "--dir", dir.resolve("c0"), "--members", "0=127.0.0.1:" + port, "--listen", "127.0.0.1:" + (port + 2))
            .variable(AccountKey.VARIABLE, dir.resolve("keys")).run()
            .expect(ExitStatus.UNAVAILABLE).output();
        assertTrue(said.contains("mr: the heap is full"), said);
    }

    private static Thread coordinatorThread() {
        return Poll.awaitValue("the coordinator runs", () -> Thread.getAllStackTraces().keySet().stream()
            .filter(thread -> LockSupport.getBlocker(thread) instanceof Coordinator).findAny());
    }

    /** Keeps the heap full until the coordinator's thread has died, or pauses outside its loop. */
    public static final class Greedy implements Mapper<String, Long> {
        private static final AtomicBoolean FILLS = new AtomicBoolean();

        @Override
        public void map(InputRecord record, MapOutput<String, Long> output) {
            if (FILLS.get()) {
                final Thread coordinator = coordinatorThread();
                try {
                    while (!hasFailed(coordinator)) {
                        LockSupport.parkNanos(1_000_000);
                        FullHeap.fill();
                    }
                } finally {
                    FullHeap.free();
                    FILLS.set(false);
                }
            }
            output.emit(record.text(), 1L);
        }

        private static boolean hasFailed(Thread thread) {
            return !thread.isAlive()
                || (thread.getState() == Thread.State.TIMED_WAITING && LockSupport.getBlocker(thread) == null
                    && thread.getState() == Thread.State.TIMED_WAITING); // it may have woken between the two reads
        }
    }

    static final class Service {
        private Service() {
        }

        public static void main(String[] arguments) throws Exception {
            final Path dir = Path.of(arguments[0]);
            run(dir, "before");
            Greedy.FILLS.set(true);
            final String why = assertThrows(Throwable.class, () -> {
                try {
                    run(dir, "full");
                } finally {
                    while (Greedy.FILLS.get()) {
                        LockSupport.parkNanos(1_000_000); // Poll would allocate
                    }
                }
            }).toString();
            assertTrue(why.contains("heap"), why);
            assertEquals(1, run(dir, "after").outputs().size());
        }

        private static JobResult run(Path dir, String out) throws JobFailedException, InterruptedException {
            return MapReduce.run(Job.named(out).mapper(Greedy.class).reducer(SumReducer.class).values(LongCodec.class)
                .reduces(1).taskMemory(4 << 20).input(dir.resolve("in").toString()).output(dir.resolve(out)),
                TaskThreads.platform(2));
        }
    }

    static final class CrowdedCoordinator {
        private CrowdedCoordinator() {
        }

        public static void main(String[] arguments) {
            final Thread main = Thread.currentThread();
            Thread.ofPlatform().daemon().start(() -> {
                Poll.await("the coordinator has started", () -> Stream.of(main.getStackTrace())
                    .anyMatch(frame -> frame.getMethodName().equals("awaitEnd")));
                final Error full = new OutOfMemoryError("Java heap space");
                FullHeap.fill();
                throw full;
            });
            Main.main(arguments);
        }
    }
}
