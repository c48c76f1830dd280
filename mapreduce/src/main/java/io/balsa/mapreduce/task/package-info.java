/**
 * Defines what coordinators and workers exchange: tasks, results and failures.
 */
package io.balsa.mapreduce.task;
