package io.balsa.mapreduce.labs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;

import io.balsa.harness.Child;
import io.balsa.mapreduce.cli.Main;
import io.balsa.raft.testkit.internal.MemoryDir;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * The seven tests of MIT 6.824's lab 1: one coordinator, workers in processes, by the lab's rules. Five of them share
 * their processes, one job after the other.
 */
@Execution(ExecutionMode.CONCURRENT)
final class Lab1IT {
    @TempDir(factory = MemoryDir.class)
    private Path dir;

    @Nested
    @Tag("processes")
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    @Execution(ExecutionMode.SAME_THREAD)
    final class OfOneService {
        private LabService service;

        @BeforeAll
        void start(@TempDir(factory = MemoryDir.class) Path shared) throws Exception {
            service = new LabService(shared, 1, Main.class, LabService.LONG_LEASE);
            service.startCoordinators();
            service.startWorkers(2);
        }

        @AfterAll
        void close() {
            service.close();
        }

        @Test
        void wordCount() throws Exception {
            assertEquals(service.sequentially(LabApps.wc()), service.run(LabApps.wc()));
        }

        @Test
        void indexer() throws Exception {
            assertEquals(service.sequentially(LabApps.indexer()), service.run(LabApps.indexer()));
        }

        @Test
        void mapsRunAtTheSameTime() throws Exception {
            final List<String> lines = service.run(LabApps.mapParallelism(service.marks()));
            assertEquals(2, lines.stream().filter(line -> line.startsWith("times-")).count(), lines::toString);
            assertTrue(lines.stream().anyMatch(line -> line.matches("parallel-.* (.* )?2")), lines::toString);
        }

        @Test
        void reducesRunAtTheSameTime() throws Exception {
            final List<String> lines = service.run(LabApps.reduceParallelism(service.marks()));
            assertEquals(10, lines.size(), lines::toString);
            assertTrue(lines.stream().filter(line -> line.endsWith(" 2")).count() >= 2, lines::toString);
        }

        @Test
        void noMapRunsTwiceWithoutAFailure() throws Exception {
            assertEquals(List.of("a 8"), service.run(LabApps.jobCount(service.marks())));
        }
    }

    @Test
    @Tag("processes")
    void whenAnyProcessEndsTheOutputIsFinal() throws Exception {
        try (LabService service = new LabService(dir, 1)) {
            service.startCoordinators();
            final List<Child> workers = service.startWorkers(3);
            service.submit(LabApps.earlyExit());
            service.await(() -> service.coordinatorsLeft() == 0 || workers.stream().anyMatch(each -> !each.isAlive()),
                "nobody has ended");
            final List<String> atFirstEnd = service.lines();
            service.awaitCoordinators();
            service.awaitWorkers();
            assertEquals(service.lines(), atFirstEnd);
            assertEquals(service.sequentially(LabApps.earlyExit()), atFirstEnd);
        }
    }

    @Test
    @Tag("system")
    void workersThatCrashAndDawdleCostTimeAndNothingElse() throws Exception {
        assertEquals(LabApps.CRASHING.size(), crashesInAJob(LabApps.Crashes.FIXED));
    }

    @Test
    @Tag("processes")
    void aThirdOfAllCallsMayCrashAndAThirdDawdle() throws Exception {
        crashesInAJob(LabApps.Crashes.DICE);
    }

    /** Runs the crash test on four workers, each replaced when it crashes, and returns how many did. */
    private long crashesInAJob(LabApps.Crashes crashes) throws Exception {
        try (LabService service = new LabService(dir, 1, Main.class, "--lab", "--lease", "2s")) {
            service.startCoordinators();
            service.submit(LabApps.crash(crashes, service.marks()));
            final BooleanSupplier lacksAWorker = () -> service.workers().size() - crashed(service) < 4;
            while (service.coordinatorsLeft() > 0) {
                service.startWorker();
                service.await(() -> service.coordinatorsLeft() == 0 || lacksAWorker.getAsBoolean(),
                    "the job has not ended");
            }
            assertEquals(service.sequentially(LabApps.crash(LabApps.Crashes.NONE, service.marks())), service.lines());
            return crashed(service);
        }
    }

    private static long crashed(LabService service) {
        return service.workers().stream().filter(worker -> !worker.isAlive() && worker.status() != 0).count();
    }
}
