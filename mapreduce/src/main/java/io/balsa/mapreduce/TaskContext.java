package io.balsa.mapreduce;

import java.nio.file.Path;
import java.util.concurrent.Callable;

import io.balsa.mapreduce.internal.JobSpec;

/** What a running task offers to the code of a job. For the thread that runs the task. */
public interface TaskContext {
    /** Returns the setting that the job was given under this name, or {@code otherwise}. */
    String option(String name, String otherwise);

    /**
     * Returns the task's copy of a side file, which it must only read.
     *
     * @throws IllegalArgumentException if {@link Job#file} has added none of this name
     */
    default Path file(String name) {
        final String copy = option(JobSpec.FILE + name, "");
        if (copy.isEmpty()) {
            throw new IllegalArgumentException("the job has no side file " + name + "; add it with --file or Job.file");
        }
        return Path.of(copy);
    }

    /** Returns whether the job runs by the rules of lab 1, see {@link Job#lab}. */
    default boolean isLab() {
        return false;
    }

    /**
     * Adds to a counter of the job. Names that begin with {@code mr.} are the engine's. A job with a command fails past
     * 120 names, or as many as its option {@code mapreduce.job.counters.max} allows.
     */
    void count(String name, long amount);

    /** Reports progress without reading or emitting, which restarts the task's timeout. */
    void progress();

    /**
     * Calls what may wait (sleep, network, a lock) and lets another task have this one's processor for that time.
     * No more tasks run than there are processors: one that waits without saying so keeps a processor idle.
     *
     * @return what {@code call} returns
     * @throws Exception what {@code call} throws
     */
    <T> T blocking(Callable<T> call) throws Exception;
}
