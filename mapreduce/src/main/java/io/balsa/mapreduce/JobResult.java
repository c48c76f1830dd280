package io.balsa.mapreduce;

import java.nio.file.Path;
import java.util.List;

import io.balsa.mapreduce.task.SkippedRecord;

/**
 * Holds the result of a job.
 *
 * @param outputs    the published files, {@code mr-out-0} first, then named ones
 * @param recordsIn  records that mappers were given
 * @param recordsOut pairs that mappers emitted
 * @param skipped    records that were left out, see {@link Job#skipRecords}
 * @param warnings   what the job's status warns of, a line each
 * @param inputFiles how many files the job read
 * @param inputBytes their lengths at submission, as they are stored
 */
public record JobResult(List<Path> outputs, Counters counters, long recordsIn, long recordsOut,
                        List<SkippedRecord> skipped, List<String> warnings, int inputFiles, long inputBytes) {
    /** Copies the lists. */
    public JobResult {
        outputs = List.copyOf(outputs);
        skipped = List.copyOf(skipped);
        warnings = List.copyOf(warnings);
    }
}
