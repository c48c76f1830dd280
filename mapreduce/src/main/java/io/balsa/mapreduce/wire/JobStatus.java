package io.balsa.mapreduce.wire;

import java.util.List;

import io.balsa.mapreduce.Counters;
import io.balsa.mapreduce.task.InputSize;

/**
 * Describes a job's progress, as its coordinator sees it.
 *
 * @param name    as its specification says
 * @param message why it failed, or why it waits for a worker, one line; else empty
 * @param losses  how often a finished map's output was found missing or damaged, and the map run again
 * @param workers how many slots of workers have a task of this job now
 * @param ageMs   since this leader first saw it, and for an ended one until it ended
 * @param skipped some of the records that were skipped, a line each
 * @param etaMs   how long it may last yet, judged by what is done; -1 if nothing can be said
 * @param warnings what may be wrong with the input, a line for each file, of some files
 * @param trace   where the job's code failed, several lines; else empty
 * @param input   what the job reads
 */
public record JobStatus(long job, String name, Ended ended, String message, Phase map, Phase reduce, int losses,
                        int workers, long ageMs, long etaMs, List<String> skipped, Counters counters,
                        List<String> warnings, String trace, InputSize input) {
    /**
     * Describes the map or the reduce phase of a job.
     *
     * @param attempts    how many were handed out
     * @param failures    how many of those ended with an error
     * @param bytes       written by the attempts that won
     * @param slowestTask the task that has been running for longest, -1 if none runs
     * @param slowestMs   for how long
     */
    public record Phase(int tasks, int done, int running, int attempts, int failures, long bytes, long recordsIn,
                        long recordsOut, long skipped, int slowestTask, long slowestMs) {
        /** Returns whether all tasks of this phase are done. */
        public boolean isDone() {
            return done == tasks;
        }
    }

    /** Returns whether all tasks are done and the outputs are being given their names. */
    public boolean isPublishing() {
        return ended == Ended.RUNNING && map.isDone() && reduce.isDone();
    }
}
