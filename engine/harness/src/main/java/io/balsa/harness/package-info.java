/**
 * Starts, watches and ends the processes of this repository's tests and benchmarks.
 *
 * <p>A {@link io.balsa.harness.Launch} describes a process, and {@link io.balsa.harness.Jvm} makes one for a main
 * class. It either runs to its end, which gives an {@link io.balsa.harness.Exit}, or starts a
 * {@link io.balsa.harness.Child}. {@link io.balsa.harness.Children} holds the processes of a group and their logs,
 * and a {@link io.balsa.harness.Poll} waits for what they, or the threads of the test's own JVM, do.
 * {@link io.balsa.harness.EmulatedDisks} slow, stall or hang the forces of single members.
 * {@link io.balsa.harness.LastRelease} builds the release that this version must work with.
 *
 * <p>Ports come from the test kit's {@code FreePorts}, which users' tests need as well.
 */
package io.balsa.harness;
