/**
 * Runs shell commands as mappers, combiners and reducers, with the line protocol of Hadoop Streaming.
 * {@code Commands} gives a task the mapper and the reducer, each of which feeds a {@code Command}.
 *
 * <h2>Reasons</h2>
 * <ul>
 * <li>A call on a pipe keeps its carrier and ignores interruption. So platform threads serve the pipes, and the task's
 * thread waits for them on a queue, where it can be cancelled.
 * <li>The task's thread takes a command's output while it waits to hand over input. Neither pipe can stall the other,
 * and only that thread emits.
 * <li>A worker may be killed, or replace its own process. So a separate shell, the {@code Warden}, ends a task's
 * processes when its pipe from the worker closes.
 * <li>An environment is fixed when a process starts, so a map starts its command anew for each of its files.
 * </ul>
 *
 * <h2>What a command can rely on</h2>
 * Each kind of command reads and writes lines:
 * <table class="striped">
 * <tr><th>command <th>runs <th>reads <th>writes
 * <tr><td>{@code --mapper}, by default {@code cat} <td>for each file, or split of one, that has a line <td>its lines,
 * each ended by {@code \n} <td>pairs; the key ends at the first tab, or with the line
 * <tr><td>{@code --combiner}, optional <td>once for each run of the mapper, behind the system's {@code sort}, which
 * spills to the job's folder <td>that run's pairs, as a reducer does <td>pairs
 * <tr><td>{@code --reducer}, by default {@code cat} <td>for each reduce <td>{@code key}, tab, {@code value}, sorted by
 * key; the tab is there for an empty value too <td>the output, as it is; a last line gets its {@code \n}
 * </table>
 * <table class="striped">
 * <tr><th>subject <th>rule
 * <tr><td>working folder <td>Temporary, and last on the {@code PATH}. It holds each {@code --file} (a file or a folder;
 * {@code FILE#NAME} renames it), executable and only to be read
 * <tr><td>environment <td>{@code mapreduce_map_input_file} ({@code file:/path}), {@code mapreduce_task_partition},
 * {@code mapreduce_task_ismap}, {@code mapreduce_job_name}, {@code mapreduce_job_reduces}, and each {@code -D}, with
 * {@code _} for all but letters and digits in its name
 * <tr><td>Hadoop's settings <td>Those that change keys or their order are refused: {@code stream.*},
 * {@code mapreduce.partition.*}, and the separators, comparators and partitioners
 * <tr><td>stderr <td>{@code reporter:counter:GROUP,NAME,N} adds to the counter {@code GROUP.NAME}, of which a command
 * may have 120. Those lines and {@code reporter:status:TEXT} restart the task timeout. Other lines go to the worker's
 * stderr
 * <tr><td>failure <td>Any status but 0, also that of {@code grep} without a match; a pipeline has the status of its
 * last command. The report shows the last ten lines of stderr, as does that of a timeout. A command may stop reading
 * early
 * <tr><td>end <td>When the command exits, its task is stopped or its worker dies, the command's processes are killed.
 * That misses daemons in sessions of their own, and on a system without {@code setsid} and {@code pgrep} it may miss
 * others
 * <tr><td>memory <td>A mapper's line must fit in a quarter of {@code taskMemory}. {@code --memory} does not limit the
 * commands
 * </table>
 */
package io.balsa.mapreduce.streaming;
