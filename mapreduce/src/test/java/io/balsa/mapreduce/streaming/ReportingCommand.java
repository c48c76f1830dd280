package io.balsa.mapreduce.streaming;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

import io.balsa.harness.Poll;
import io.balsa.mapreduce.Job;
import io.balsa.mapreduce.data.Tasks;
import io.balsa.mapreduce.task.MapResult;
import io.balsa.mapreduce.task.MapTask;
import io.balsa.mapreduce.task.ReduceResult;
import io.balsa.mapreduce.task.ReduceTask;
import io.balsa.mapreduce.task.TaskControl;
import io.balsa.mapreduce.task.TaskException;
import io.balsa.mapreduce.task.TaskRunner;
import io.balsa.mapreduce.wire.Ended;
import io.balsa.mapreduce.worker.LocalRun;
import io.balsa.mapreduce.worker.TaskClock;

/** Runs a mapper that writes only to stderr for twice its timeout. Each sign of progress moves the task's clock. */
final class ReportingCommand implements TaskRunner {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration STEP = TIMEOUT.dividedBy(4);

    private final TaskRunner tasks = new Tasks();
    private final TaskClock clock = new TaskClock();
    /** The mapper repeats its line while this file exists. */
    private final Path goOn;

    private ReportingCommand(Path goOn) {
        this.goOn = goOn;
    }

    /** Gives the job a mapper that repeats this line and then copies its input, and runs the job to a good end. */
    static void run(Job job, String line, Path dir) throws IOException, InterruptedException {
        final ReportingCommand command = new ReportingCommand(Files.createFile(dir.resolve("go-on")));
        final LocalRun.End end = TaskClock.run(job.option("go_on", command.goOn.toString())
            .mapperCommand("for i in $(seq " + 5 * Poll.PATIENCE.toSeconds() + "); do [ -e \"$go_on\" ] || exec cat; "
                + "echo " + line + " >&2; sleep 0.2; done; exit 1")
            .taskTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS), command, command.clock);
        assertEquals(Ended.DONE, end.status().ended(), end.status()::message);
    }

    @Override
    public MapResult runMap(MapTask task, TaskControl control) throws TaskException {
        return tasks.runMap(task, new TaskControl() {
            @Override
            public void progress() {
                control.progress();
                clock.pass(STEP);
                if (clock.nanoTime() > 2 * TIMEOUT.toNanos()) {
                    goOn.toFile().delete();
                }
            }

            @Override
            public long nanoTime() {
                return control.nanoTime();
            }

            @Override
            public boolean cancelled() {
                return control.cancelled();
            }

            @Override
            public <T> T blocking(Callable<T> call) throws Exception {
                return control.blocking(call);
            }
        });
    }

    @Override
    public ReduceResult runReduce(ReduceTask task, TaskControl control) throws TaskException {
        return tasks.runReduce(task, control);
    }
}
