/**
 * Specifies each port as abstract test classes, which an adapter's own test extends.
 *
 * <h2>State on disk</h2>
 * {@code OnDiskContract} reopens, clears and restores a machine's database, and compares it with a machine that ran
 * through. The simulator instead takes a machine that lives in memory. With {@code Simulation.Feature.STATE_ON_DISK} it
 * keeps that state on a simulated disk, which loses unforced checkpoints, fails and may be wiped alone.
 */
package io.balsa.raft.testkit.contract;
