package io.balsa.mapreduce;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import io.balsa.harness.Poll;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.wire.Ended;
import io.balsa.mapreduce.wire.JobStatus;
import io.balsa.raft.shared.Threads;
import io.balsa.raft.testkit.internal.MemoryDir;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Which threads run the tasks of a job, in a JVM without spare carriers. */
@Isolated("it takes every carrier, and counts the JVM's threads")
final class TaskThreadsTest {
    private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();

    private static volatile Step step = context -> {};

    private final Set<Thread> used = ConcurrentHashMap.newKeySet();

    @TempDir(factory = MemoryDir.class)
    private Path dir;

    /** What a test's mapper does for each record. */
    @FunctionalInterface
    private interface Step {
        void take(TaskContext context) throws Exception;
    }

    /** Counts lines, after the test's step. */
    public static final class Stepping implements Mapper<String, Long> {
        @Override
        public void map(InputRecord record, MapOutput<String, Long> output) throws Exception {
            step.take(output);
            output.emit(record.text(), 1L);
        }
    }

    @Test
    void tasksRunOnPlatformThreadsUnlessTheCallerChooses() throws Exception {
        MapReduce.run(job(3, context -> {}));
        assertEquals(List.of(false), used.stream().map(Thread::isVirtual).distinct().toList());
    }

    @Test
    @Tag("slow")
    void aThousandTasksThatWaitShareAFewPlatformThreads() throws Exception {
        final int tasks = 1_000;
        final int before = platformThreads();
        final AtomicInteger during = new AtomicInteger();
        final CyclicBarrier allWait = new CyclicBarrier(tasks, () -> during.set(platformThreads()));
        final JobResult result =
            MapReduce.run(job(tasks, context -> context.blocking(allWait::await)), TaskThreads.virtual(tasks));
        assertEquals("line 1000\n", Files.readString(result.outputs().get(0)));
        assertTrue(during.get() - before < PROCESSORS + 50, () -> before + " platform threads became " + during);
    }

    @Test
    @Tag("system")
    void tasksThatWaitUnderAMonitorGetTheirProcessorBack() throws Exception {
        final int tasks = 8 * PROCESSORS;
        final JobResult result = MapReduce.run(job(tasks, context -> {
            synchronized (context) {
                context.blocking(() -> {
                    Thread.sleep(20);
                    return 0;
                });
            }
        }), TaskThreads.virtual(tasks));
        assertEquals(tasks, result.recordsIn());
    }

    @Test
    @Tag("system")
    void tasksThatTakeEveryCarrierFailTheJobAndLaterOnesUntilTheyEnd() throws Exception {
        final AtomicBoolean released = new AtomicBoolean();
        final Job job = job(PROCESSORS, context -> {
            while (!released.get()) {
                Thread.onSpinWait();
            }
        }).maxAttempts(100).taskTimeout(500, TimeUnit.MILLISECONDS);
        final TaskThreads threads = TaskThreads.virtual(PROCESSORS);
        try {
            final List<JobStatus> told = new CopyOnWriteArrayList<>();
            final String message =
                assertThrows(JobFailedException.class, () -> MapReduce.run(job, threads, told::add)).getMessage();
            assertTrue(message.matches("map \\d+ of job steps: .*/in\\d+: it does not end, .* no spare carrier; .*"),
                message);
            assertEquals(Ended.FAILED, told.getLast().ended());
            assertTrue(told.getLast().trace().contains("TaskThreadsTest"), told.getLast()::trace);
            assertFalse(Files.exists(dir.resolve("out/mr-out-0")));

            final String later = assertThrows(JobFailedException.class, () -> MapReduce.run(job, threads)).getMessage();
            assertTrue(later.contains("no spare carrier"), later);
        } finally {
            released.set(true);
            used.forEach(Threads::join);
        }
        assertEquals(PROCESSORS,
            MapReduce.run(job.taskTimeout(Poll.NEVER.toSeconds(), TimeUnit.SECONDS), threads).recordsIn());
    }

    @Test
    void aJobNeedsAThread() {
        assertThrows(IllegalArgumentException.class, () -> TaskThreads.virtual(0));
    }

    private Job job(int maps, Step each) throws IOException {
        final Path in = Files.createDirectories(dir.resolve("in"));
        for (int i = 0; i < maps; i++) {
            Files.writeString(in.resolve("in" + i), "line\n");
        }
        step = context -> {
            used.add(Thread.currentThread());
            each.take(context);
        };
        return Job.named("steps").mapper(Stepping.class).combiner(LongSum.class).reducer(SumReducer.class)
            .values(LongCodec.class).input(in.toString()).reduces(1).taskMemory(JobSpec.MIN_TASK_MEMORY)
            .output(dir.resolve("out"));
    }

    private static int platformThreads() {
        return ManagementFactory.getThreadMXBean().getThreadCount();
    }
}
