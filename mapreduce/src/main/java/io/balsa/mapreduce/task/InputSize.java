package io.balsa.mapreduce.task;

/**
 * Says how much input a job has.
 *
 * @param files 0 where the coordinator is too old to tell
 * @param bytes their lengths at submission, as they are stored
 */
public record InputSize(int files, long bytes) {
    /** The size that an older coordinator reports. */
    public static final InputSize UNKNOWN = new InputSize(0, 0);
}
