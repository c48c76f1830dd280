/**
 * Jobs in the manner of Dean and Ghemawat, "MapReduce: Simplified Data Processing on Large Clusters" (OSDI 2004): what
 * a user writes ({@link io.balsa.mapreduce.Mapper}, {@link io.balsa.mapreduce.Reducer}, or the same over bytes), how a
 * job is described ({@link io.balsa.mapreduce.Job}) and how it is run ({@link io.balsa.mapreduce.MapReduce}).
 *
 * <p>Programs use this package, {@code samples} and {@code spark}. The other packages are for this module alone.
 *
 * <h2>Settings</h2>
 * {@code ByteMapper} and {@code ByteReducer} avoid objects. {@code MapReduce.runInMemory} needs no intermediate files,
 * for jobs that combine numbers and whose keys fit in memory.
 * <table class="striped">
 * <caption>Settings of a job</caption>
 * <tr><th>setting of {@code Job} <th>meaning
 * <tr><td>{@code combiner} <td>merges values within a map task, any number of times; the result must be the same
 * without it
 * <tr><td>{@code reduces(0)} <td>makes the job map-only
 * <tr><td>{@code partitioner}, {@code oneReduce} <td>which reduce gets a key; by default 32-bit FNV-1a, without the
 * sign, modulo the reduces; Hadoop's hash between two commands
 * <tr><td>{@code sortValues} <td>secondary sort, by the values' bytes
 * <tr><td>{@code format} <td>a record is a line ({@code LINES}), many whole lines ({@code BLOCKS}) or a file
 * ({@code WHOLE_FILES})
 * <tr><td>{@code skipRecords(n)} <td>each file, or split of one, may skip n records on which it throws, with their
 * pairs; all are reported
 * <tr><td>{@code taskMemory} <td>the buffers of one task, 48 MiB by default
 * <tr><td>{@code maxAttempts}, {@code taskTimeout} <td>4 attempts; one fails after 10 minutes without a record or a
 * call of {@code progress()}
 * <tr><td>{@code backups} <td>runs late tasks twice near the end of a phase; the first to finish counts
 * </table>
 *
 * <p>A task's {@code output} also offers counters ({@code count}), further output files ({@code named}), side files
 * ({@code file}), and {@code blocking} for calls that wait.
 *
 * <h2>Jars</h2>
 * A job's jars follow these rules:
 * <table class="striped">
 * <caption>Rules for a job's jars</caption>
 * <tr><th>subject <th>rule
 * <tr><td>class loader <td>A job has one in each process, so static state lasts across its tasks and must be safe for
 * threads. It is the context loader of the tasks and of threads that they start, so {@code ServiceLoader} works
 * <tr><td>libraries <td>The job's jars come first, except for classes of the JDK and of {@code io.balsa.mapreduce}
 * <tr><td>log <td>A job's own SLF4J binding is used.
 * </table>
 *
 * <h2>Threads and abandoned tasks</h2>
 * On JDK 21, a task that waits under {@code synchronized} keeps its carrier.
 *
 * <p>{@code MapReduce.run(job)} abandons and replaces a platform thread that ignores its interruption for 2 s. An
 * abandoned virtual thread may keep its carrier for good, and a JVM has no spare carriers by default. So raise
 * {@code jdk.virtualThreadScheduler.parallelism} before you use {@code TaskThreads.virtual(n)}.
 *
 * <p>docs/mapreduce.md has the rules for input and for the command line.
 */
@NullMarked
package io.balsa.mapreduce;

import org.jspecify.annotations.NullMarked;
