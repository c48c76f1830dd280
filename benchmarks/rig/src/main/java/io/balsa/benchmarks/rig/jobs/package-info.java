/**
 * Runs measuring processes in turns, each with fresh directories, and collects the figures that they print.
 */
package io.balsa.benchmarks.rig.jobs;
