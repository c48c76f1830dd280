package io.balsa.mapreduce.task;

import java.nio.file.Path;

import io.balsa.mapreduce.internal.JobSpec;

/**
 * One attempt of a map task.
 *
 * @param jobId   unique among all jobs that share directories
 * @param map     0 to M - 1
 * @param attempt unique for this task: the names of all files it writes carry it
 * @param indexed whether it writes one indexed file, or one file for each reduce
 * @param maps    M, or 0 if the task's process does not know it
 */
public record MapTask(long jobId, int map, int attempt, MapInput input, JobSpec spec, boolean indexed, int maps) {
    /** Makes a task that does not know the number of maps. */
    public MapTask(long jobId, int map, int attempt, MapInput input, JobSpec spec, boolean indexed) {
        this(jobId, map, attempt, input, spec, indexed, 0);
    }

    /** Makes a task that writes one file for each reduce, and does not know the number of maps. */
    public MapTask(long jobId, int map, int attempt, MapInput input, JobSpec spec) {
        this(jobId, map, attempt, input, spec, false);
    }

    /** Where this attempt writes its run for a reduce task, or its output if the job has no reduces. */
    public Path run(int reduce) {
        if (spec.reduces() == 0) {
            return Path.of(spec.outDir(), JobFiles.temporary(JobFiles.output(map), jobId, attempt));
        }
        return JobFiles.workDir(spec, jobId)
            .resolve(indexed ? JobFiles.indexedRuns(map, attempt) : JobFiles.run(map, reduce, attempt));
    }
}
