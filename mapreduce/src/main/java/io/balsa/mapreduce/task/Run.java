package io.balsa.mapreduce.task;

/**
 * A file that one map wrote: sorted pairs for one reduce, or for all of them with an index. In a job without reduces
 * it is the map's output, which exists even if it is empty.
 *
 * @param attempt of the map; part of the file's name, see {@link JobFiles#run}
 * @param bytes   its length without the index; 0 if there is nothing, and no file then
 * @param crc     CRC32C over its bytes' own checksums
 */
public record Run(int attempt, long bytes, int crc) {
    /** Returns the output that this run stands for in a job without reduces. */
    public OutputFile asOutput(long jobId, int map) {
        final String name = JobFiles.output(map);
        return new OutputFile(name, JobFiles.temporary(name, jobId, attempt), bytes);
    }
}
