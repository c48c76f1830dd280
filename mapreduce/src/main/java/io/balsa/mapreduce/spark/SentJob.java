package io.balsa.mapreduce.spark;

import java.io.Serializable;

/**
 * Holds all that a task needs to know of its job.
 *
 * @param spec the encoded job, with the locations that the user gave
 * @param maps how many maps the job has
 */
record SentJob(long id, byte[] spec, int maps, Bundle bundle, Storage storage) implements Serializable {
}
