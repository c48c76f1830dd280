package io.balsa.mapreduce.task;

/**
 * Says how much input a job has.
 *
 * @param files 0 if the size is unknown
 * @param bytes their lengths at submission, as they are stored
 */
public record InputSize(int files, long bytes) {
    /** The size in a status that names none. */
    public static final InputSize UNKNOWN = new InputSize(0, 0);
}
