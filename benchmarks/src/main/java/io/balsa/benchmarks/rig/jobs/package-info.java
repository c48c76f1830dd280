/**
 * Runs measuring processes one at a time, each with fresh directories, and collects the figures that they print.
 */
package io.balsa.benchmarks.rig.jobs;
