/**
 * Runs tasks: each on a thread, as many at a time as there are permits to compute, while a platform thread times
 * them out and tells the coordinator that the worker lives.
 */
package io.balsa.mapreduce.worker;
