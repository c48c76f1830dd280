package io.balsa.mapreduce.labs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;

import io.balsa.harness.Child;
import io.balsa.mapreduce.cli.Main;
import io.balsa.raft.testkit.internal.MemoryDir;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Workers that are stopped for longer than a lease and go on where they were: nothing they do may be seen. */
@Tag("processes")
@Execution(ExecutionMode.CONCURRENT)
final class ZombiesIT {
    @TempDir(factory = MemoryDir.class)
    private Path dir;

    @Test
    void aWorkerStoppedForLongerThanALeaseComesTooLate() throws Exception {
        try (LabService service = new LabService(dir, 1, Main.class, "--lab")) {
            service.startCoordinators();
            final Child zombie = service.startWorker("10s");
            service.submit(LabApps.jobCount(service.marks()));
            service.await(() -> service.marks().toFile().list().length > 0, "it has begun no map");
            zombie.signal("STOP");
            service.startWorkers(2);
            final List<String> atEnd = finish(service); // not before the lease of the zombie's map has run out
            zombie.signal("CONT");
            service.awaitWorkers();
            assertEquals(List.of("a 9"), atEnd, "its map was run once more, and nothing else");
            assertEquals(atEnd, service.lines());
            assertEquals(3, zombie.status(), "nobody was left to tell it");
            assertTrue(service.messages().contains("has answered for 10 s"), service::messages);
        }
    }

    /** {@code TasksTest} has what keeps them apart: all that a task writes bears job, task and attempt. */
    @Test
    void aZombieOfAnEarlierJobDoesNotTouchALaterOnesOutput() throws Exception {
        try (LabService service = new LabService(dir, 1, Main.class, "--lab")) {
            service.startCoordinators();
            final Child zombie = service.startWorker("10s");
            final long job = service.submit(LabApps.earlyExit());
            service.await(() -> service.look(job).reduce().running() > 0, "it has no reduce");
            zombie.signal("STOP");
            service.startWorkers(1);
            finish(service);
            try (LabService later = new LabService(dir, 1)) { // same folders, another service, another job
                later.startCoordinators();
                later.startWorkers(2);
                later.submit(LabApps.wc());
                later.awaitCoordinators();
                final List<String> atEnd = later.lines();
                zombie.signal("CONT");
                service.awaitWorkers(); // it ends its task, and asks whoever is there
                assertEquals(later.sequentially(LabApps.wc()), atEnd);
                assertEquals(atEnd, later.lines());
            }
        }
    }

    private static List<String> finish(LabService service) throws InterruptedException {
        service.awaitCoordinators();
        return service.lines();
    }
}
