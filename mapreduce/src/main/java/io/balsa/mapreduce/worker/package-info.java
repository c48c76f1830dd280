/**
 * Runs tasks: each on a thread, as many at a time as there are permits to compute, while a platform thread times
 * them out and tells the coordinator that the worker lives.
 *
 * <h2>Threads</h2>
 * Tasks and the threads that watch them must not compete for the carriers of virtual threads.
 * <table class="striped">
 * <tr><th>work <th>thread <th>why
 * <tr><td>tasks of {@code mr run} and {@code mr worker} <td>virtual <td>1,000 tasks in {@code blocking} share a few
 * carriers
 * <tr><td>tasks of {@code MapReduce.run} <td>platform, or as the caller chooses <td>the carriers belong to the
 * embedding program
 * <tr><td>tasks of {@code MapReduce.runInMemory} <td>virtual, at most one for each processor <td>they have no lease or
 * timeout that could wait for a carrier
 * <tr><td>a worker's watch, its requests, the coordinator <td>platform <td>timeouts and leases must work while tasks
 * hold every carrier
 * </table>
 */
package io.balsa.mapreduce.worker;
