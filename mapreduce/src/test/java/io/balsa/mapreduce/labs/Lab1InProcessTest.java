package io.balsa.mapreduce.labs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

import io.balsa.harness.Poll;
import io.balsa.harness.RealPart;
import io.balsa.mapreduce.Job;
import io.balsa.mapreduce.MapReduce;
import io.balsa.mapreduce.TaskThreads;
import io.balsa.mapreduce.data.Tasks;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.task.MapResult;
import io.balsa.mapreduce.task.MapTask;
import io.balsa.mapreduce.task.ReduceResult;
import io.balsa.mapreduce.task.ReduceTask;
import io.balsa.mapreduce.task.TaskControl;
import io.balsa.mapreduce.task.TaskException;
import io.balsa.mapreduce.task.TaskRunner;
import io.balsa.mapreduce.wire.Ended;
import io.balsa.mapreduce.wire.JobStatus;
import io.balsa.mapreduce.worker.LocalRun;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Those of the seven tests that need no process to die or to be told from another, with workers in this one. (Map
 * parallelism counts processes, and the crash test ends them.)
 */
@RealPart("lab 1")
final class Lab1InProcessTest {
    @TempDir
    private Path dir;

    @BeforeEach
    void writeBooks() throws IOException {
        LabService.writeBooks(dir);
        Files.createDirectories(dir.resolve("marks"));
    }

    @Test
    void wordCount() throws Exception {
        assertEquals(sequentially(LabApps.wc()), run(LabApps.wc(), 3));
    }

    @Test
    void indexer() throws Exception {
        assertEquals(sequentially(LabApps.indexer()), run(LabApps.indexer(), 2));
    }

    @Test
    void noMapRunsTwice() throws Exception {
        assertEquals(List.of("a 8"), run(LabApps.jobCount(dir.resolve("marks")), 8));
    }

    @Test
    void progressIsToldAndComesToItsEnd() throws Exception {
        final List<JobStatus> told = new CopyOnWriteArrayList<>();
        final BooleanSupplier toldOfAReduce =
            () -> told.stream().anyMatch(status -> status.ended() == Ended.RUNNING && status.reduce().running() > 0);
        final JobStatus end = LocalRun.run(spec(LabApps.earlyExit()), reducingOnce(toldOfAReduce),
            TaskThreads.virtual(2), told::add).status();
        assertEquals(Ended.DONE, end.ended());
        assertEquals(8, end.map().done());
        assertEquals(8, end.map().attempts());
        assertEquals(10, end.reduce().done());
        assertTrue(toldOfAReduce.getAsBoolean(), told::toString);
        assertEquals(Ended.DONE, told.get(told.size() - 1).ended());
        try (Stream<Path> left = Files.list(dir.resolve("out"))) {
            assertEquals(11, left.count(), "the outputs, their marker and nothing else");
        }
    }

    /** Returns tasks whose reduces wait until the condition holds. */
    private static TaskRunner reducingOnce(BooleanSupplier condition) {
        final TaskRunner tasks = new Tasks();
        return new TaskRunner() {
            @Override
            public MapResult runMap(MapTask task, TaskControl control) throws TaskException {
                return tasks.runMap(task, control);
            }

            @Override
            public ReduceResult runReduce(ReduceTask task, TaskControl control) throws TaskException {
                Poll.await("the reduce may begin", condition::getAsBoolean);
                return tasks.runReduce(task, control);
            }
        };
    }

    private List<String> run(Job job, int slots) throws InterruptedException {
        final JobStatus end = LocalRun.run(spec(job), new Tasks(), TaskThreads.virtual(slots), status -> {}).status();
        assertEquals(Ended.DONE, end.ended(), end.message());
        return LabService.lines(dir.resolve("out"));
    }

    private JobSpec spec(Job job) {
        return job.input(dir + "/pg-*.txt").output(dir.resolve("out")).spec();
    }

    private List<String> sequentially(Job job) throws Exception {
        MapReduce.runSequentially(job.input(dir + "/pg-*.txt").output(dir.resolve("expected")));
        return LabService.lines(dir.resolve("expected"));
    }
}
