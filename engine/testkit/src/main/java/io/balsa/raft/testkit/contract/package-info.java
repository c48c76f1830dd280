/**
 * Specifies each port as abstract test classes, which an adapter's own test extends.
 *
 * <h2>State on disk</h2>
 * {@code OnDiskContract} reopens, clears and restores a machine's database, and compares it with a machine that ran
 * through.
 */
package io.balsa.raft.testkit.contract;
