package io.balsa.mapreduce;

/**
 * Makes pairs out of records. One instance serves one file, or one split of a large file, on one thread. Equal records
 * must give equal pairs: a task may run more than once.
 *
 * @param <K> see {@link Job#keys}
 * @param <V> see {@link Job#values}
 */
public interface Mapper<K, V> {
    /** Prepares a task; called once, before its first record. */
    default void open(TaskContext context) throws Exception {
    }

    /**
     * Maps one record to any number of pairs.
     *
     * @param record only valid during the call
     * @throws Exception fails the attempt, or leaves out the record with all its pairs, see {@link Job#skipRecords}
     */
    void map(InputRecord record, MapOutput<K, V> output) throws Exception;

    /** Ends a task, and may emit; called once, after its last record. */
    default void close(MapOutput<K, V> output) throws Exception {
    }
}
