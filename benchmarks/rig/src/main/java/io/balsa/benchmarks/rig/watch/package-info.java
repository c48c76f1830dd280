/**
 * Observes the computer during a measurement: CPU time, disk writes, pauses, safepoints and changes of files. An
 * {@link io.balsa.benchmarks.rig.watch.Incident} is an observation that may explain a stall.
 */
package io.balsa.benchmarks.rig.watch;
