package io.balsa.mapreduce.data;

import io.balsa.mapreduce.InvalidJobException;
import io.balsa.mapreduce.code.ContextLoader;
import io.balsa.mapreduce.code.HeldJars;
import io.balsa.mapreduce.data.input.InputFiles;
import io.balsa.mapreduce.data.map.MapRun;
import io.balsa.mapreduce.data.reduce.ReduceRun;
import io.balsa.mapreduce.internal.JobCode;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.streaming.Commands;
import io.balsa.mapreduce.task.MapResult;
import io.balsa.mapreduce.task.MapTask;
import io.balsa.mapreduce.task.ReduceResult;
import io.balsa.mapreduce.task.ReduceTask;
import io.balsa.mapreduce.task.TaskAborted;
import io.balsa.mapreduce.task.TaskControl;
import io.balsa.mapreduce.task.TaskException;
import io.balsa.mapreduce.task.TaskFailed;
import io.balsa.mapreduce.task.TaskRunner;

/** Runs tasks on files. All tasks of a job in this process share one class loader, which is their context loader. */
public final class Tasks implements TaskRunner {
    private final InputFiles files;

    /** Reads input from the file system of this computer. */
    public Tasks() {
        this(InputFiles.LOCAL);
    }

    public Tasks(InputFiles files) {
        this.files = files;
    }

    @FunctionalInterface
    private interface Work<R> {
        R run(JobCode code) throws TaskException;
    }

    @Override
    public MapResult runMap(MapTask task, TaskControl control) throws TaskException {
        try (Commands commands = Commands.ofMap(task, control)) {
            return run(task.jobId(), task.spec(),
                with(commands, code -> new MapRun(task, files, control).run(code, commands::placeBy)));
        }
    }

    @Override
    public ReduceResult runReduce(ReduceTask task, TaskControl control) throws TaskException {
        try (Commands commands = Commands.ofReduce(task, control)) {
            return run(task.jobId(), task.spec(), with(commands, code -> new ReduceRun(task, control).run(code)));
        }
    }

    private static <R> Work<R> with(Commands commands, Work<R> work) {
        return code -> {
            final R result = work.run(commands.addTo(code));
            commands.requireUnchangedSideFiles();
            return result;
        };
    }

    private static <R> R run(long job, JobSpec spec, Work<R> work) throws TaskException {
        try {
            if (spec.jars().isEmpty() || HeldJars.loaderOf(spec.jars()).isPresent()) {
                try (JobCode code = JobCode.load(spec)) {
                    return run(code, work);
                }
            }
            final KeptCode kept = KeptCode.acquire(job, spec);
            try {
                return run(kept.code(spec), work);
            } finally {
                kept.release();
            }
        } catch (final InvalidJobException e) {
            throw new TaskFailed(e.getMessage(), e);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new TaskAborted("a task of job " + spec.name() + " was told to stop");
        }
    }

    @SuppressWarnings("try") // the context is only to be closed
    private static <R> R run(JobCode code, Work<R> work) throws TaskException {
        try (ContextLoader context = new ContextLoader(code.loader())) {
            return work.run(code);
        }
    }
}
