package io.balsa.mapreduce;

/**
 * Says how many tasks of a job run at a time, and on which kind of thread. Of those, no more compute at once than there
 * are processors; the others wait, for a processor or in {@link TaskContext#blocking}.
 *
 * @param count     how many tasks run at a time, each with its {@link Job#taskMemory}
 * @param isVirtual whether their threads are virtual
 */
public record TaskThreads(int count, boolean isVirtual) {
    /**
     * Checks the count.
     *
     * @throws IllegalArgumentException if {@code count} is less than one
     */
    public TaskThreads {
        if (count < 1) {
            throw new IllegalArgumentException("at least one task must run at a time, not " + count);
        }
    }

    /** Returns platform threads, which leave the carriers of the program's virtual threads alone. */
    public static TaskThreads platform(int count) {
        return new TaskThreads(count, false);
    }

    /**
     * Returns virtual threads, for many tasks that wait. A task holds a carrier while it computes, and one that never
     * returns may hold it for good. So set {@code jdk.virtualThreadScheduler.parallelism} above the number of
     * processors; otherwise a task whose wait has ended can time out while others compute on every carrier. Once
     * abandoned tasks are as many as those spare carriers, or one where there is none, every job on virtual threads in
     * this JVM fails and names such a task.
     */
    public static TaskThreads virtual(int count) {
        return new TaskThreads(count, true);
    }
}
