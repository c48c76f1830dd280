package io.balsa.mapreduce.task;

import java.nio.file.Path;
import java.util.List;

import io.balsa.mapreduce.internal.JobSpec;

/**
 * One attempt of a reduce task.
 *
 * @param jobId   unique among all jobs that share directories
 * @param reduce  0 to R - 1
 * @param attempt unique for this task: the names of all files it writes carry it
 * @param runs    of each map task, in their order, what its accepted attempt wrote for this reduce task
 * @param indexed whether each of those is an indexed file for all reduces
 * @param maps    the number of the job's maps; it differs from that of the runs where Spark has merged them
 */
public record ReduceTask(long jobId, int reduce, int attempt, List<Run> runs, JobSpec spec, boolean indexed, int maps) {
    public ReduceTask {
        runs = List.copyOf(runs);
    }

    /** Makes a task whose runs are files of their own, one of each map. */
    public ReduceTask(long jobId, int reduce, int attempt, List<Run> runs, JobSpec spec) {
        this(jobId, reduce, attempt, runs, spec, false, runs.size());
    }

    /** Where the run lies that a map task has for this one. */
    public Path run(int map) {
        final int writer = runs.get(map).attempt();
        return JobFiles.workDir(spec, jobId)
            .resolve(indexed ? JobFiles.indexedRuns(map, writer) : JobFiles.run(map, reduce, writer));
    }
}
