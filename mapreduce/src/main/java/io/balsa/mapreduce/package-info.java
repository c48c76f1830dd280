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
 * <tr><th>setting of {@code Job} <th>meaning
 * <tr><td>{@code combiner} <td>merges values within a map task, any number of times; the result must be the same
 * without it
 * <tr><td>{@code reduces(0)}, {@code --reduces 0} <td>map-only: map N writes {@code mr-out-N}, unsorted and uncombined.
 * A pair is the line {@code key value}, or {@code key} if the value is empty; a command's lines stay as they are
 * <tr><td>{@code partitioner}, {@code oneReduce} <td>which reduce gets a key; by default 32-bit FNV-1a, without the
 * sign, modulo the reduces
 * <tr><td>{@code sortValues} <td>secondary sort, by the values' bytes
 * <tr><td>{@code format} <td>a record is a line ({@code LINES}), many whole lines ({@code BLOCKS}) or a file
 * ({@code WHOLE_FILES})
 * <tr><td>{@code skipRecords(n)} <td>each file, or split of one, may skip n records on which it throws, with their
 * pairs; all are reported
 * <tr><td>{@code taskMemory} <td>the buffers of one task, 48 MiB by default; under {@code mr}, tasks share three
 * eighths of {@code --memory}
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
 * <tr><th>subject <th>rule
 * <tr><td>copies <td>Jars, what their manifests' {@code Class-Path} names, and side files are copied to the job's
 * folder at submission, and removed with it. Rebuilding them changes no submitted job. A {@code Class-Path} folder that
 * holds the jar itself, such as {@code .}, is left out with a warning
 * <tr><td>class loader <td>A job has one in each process, so static state lasts across its tasks and must be safe for
 * threads. It is the context loader of the tasks and of threads that they start, so {@code ServiceLoader} works
 * <tr><td>libraries <td>The job's jars come first, except for classes of the JDK and of {@code io.balsa.mapreduce}
 * <tr><td>log <td>A job's own SLF4J binding is used. Without one, and for {@code java.util.logging}, {@code mr} writes
 * {@code INFO} and above to the stderr of the process that runs the task
 * </table>
 *
 * <h2>Threads and abandoned tasks</h2>
 * On JDK 21, a task that waits under {@code synchronized} keeps its carrier.
 *
 * <p>A task that ignores its interruption for 2 s is abandoned, and may keep its carrier for good. So {@code mr} has 32
 * more carriers than processors ({@code MR_OPTS=-Djdk.virtualThreadScheduler.parallelism=N} sets the total), and counts
 * abandoned tasks until they end.
 * <table class="striped">
 * <tr><th>where <th>after a task was abandoned <th>when abandoned tasks are as many as the spare carriers
 * <tr><td>{@code mr run} <td>a new thread takes its slot <td>the job fails, with the name and stack of such a task
 * <tr><td>{@code mr worker} <td>it finishes its other tasks and restarts <td>it delivers their reports and restarts;
 * its other tasks run again after {@code --lease}
 * </table>
 *
 * <p>{@code MapReduce.run(job)} replaces a platform thread that is abandoned. Before you give it
 * {@code TaskThreads.virtual(n)}, raise the property above: a JVM has no spare carriers by default.
 *
 * <h2>Input</h2>
 * File names must be text in the process's encoding ({@code LC_ALL}). A job never reads {@code _SUCCESS}, nor the
 * outputs and job folders in its own {@code --out} and {@code --work}, also through links. It reads other files there,
 * and refuses an input that holds only such outputs. When a job is done, {@code mr} and {@code JobResult} tell how many
 * files and bytes it read.
 *
 * <p><b>Files that change.</b> A job reads each file up to its length at submission, so a log may grow. If a file is
 * deleted, renamed, replaced, truncated, rewritten or touched before its map has read it, the job fails and names it. A
 * file that has grown is checked by its inode and by the first and last 64 KiB of what was submitted; an edit between
 * those goes unnoticed.
 *
 * <p><b>Small files.</b> In a job of up to 1,024 splits, each split has its own map. In a larger job, neighbouring
 * small files share maps: about 64 in all, or more to keep each within {@code --split}. A file counts as its length
 * plus 4 KiB, so {@code --split 4k} keeps them apart, which suits mappers that mostly wait; so does {@code --lab}. Each
 * file gets a new mapper in any case, and {@code record.name()} names it.
 */
@NullMarked
package io.balsa.mapreduce;

import org.jspecify.annotations.NullMarked;
