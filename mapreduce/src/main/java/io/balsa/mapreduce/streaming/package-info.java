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
 * <li>The JDK closes a process's pipes when it exits, which cuts off its children. So {@code Pipes} opens them anew
 * through /proc. A named pipe would not do: a command that opens /dev/stdin after the input's end would wait for ever.
 * <li>Dash has no {@code pipefail}, and bash would change outputs: its {@code echo} keeps backslashes, and
 * {@code pipefail} changes what {@code if} and {@code &&} see. So {@code Pipelines} finds the stages in a command's
 * text, and {@code Script} puts a check around each, which leaves all statuses as they are.
 * <li>An environment is fixed when a process starts, so a map starts its command anew for each of its files.
 * <li>A combiner's line need not show which pairs it came from, so each reduce has its own run of the combiner. A key
 * then has one reduce with and without a combiner, and workers that pass over the combiner can share the job.
 * </ul>
 */
package io.balsa.mapreduce.streaming;
