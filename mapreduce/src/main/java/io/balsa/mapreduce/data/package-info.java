/**
 * Runs tasks: {@code Tasks} one map or reduce for a worker, {@code MemoryRun} and {@code SequentialRun} a whole job.
 * A task goes from left to right, and every package below this one knows only those to its right in the second line.
 * <pre>
 *   split -> input: records -> map: pairs, sorted -> segment: runs in files -> reduce: groups, lines -> outputs
 *
 *   map, reduce -> segment, input -> scope
 * </pre>
 * A task's memory is bounded: what does not fit goes to sorted runs, each block of which has a checksum.
 *
 * <h2>Reasons</h2>
 * <ul>
 * <li>Pairs are bytes from mapper to reducer. Byte order is the same in every process, and both APIs share one engine.
 * <li>A key's first eight bytes are kept as a number, where most comparisons end. Sorts and merges are stable, which
 * makes outputs reproducible. At most 128 files are merged at once.
 * <li>The combining table has its own fast hash; the partitioner runs once for each distinct key. Where most keys are
 * new, a radix sort replaces the table and its cache misses.
 * <li>A job that may skip records stages each record's pairs, so skipping never repeats a task.
 * <li>A line belongs to the split in which it begins. Input is read by calls, so a truncated file is an error instead
 * of a fatal signal.
 * <li>A map writes one file, whose index lets each reduce check its part against the map's one checksum. Jobs of the
 * lab and those without a plan have a file for each map and reduce.
 * <li>Runs are not forced. Checksums expose a lost run, and its map runs again.
 * <li>A job in memory fails when it does not fit. Spilling would hide the wrong estimate behind a slow job.
 * </ul>
 */
package io.balsa.mapreduce.data;
