/**
 * Holds the simulator behind {@link io.balsa.raft.testkit.Simulation} and {@link io.balsa.raft.testkit.SimLab}, and
 * small tools for Balsa's own tests. It is internal, as are its subpackages: any release may change them.
 *
 * <p>{@link SimWorld} runs real nodes over a {@link SimNetwork} and a {@link SimDisk} each, in the virtual time of a
 * {@link Schedule}, and checks safety after every event. {@link SimCluster} adds the clients and the faults that a seed
 * draws. Tests that extend the simulator lie in this package of their own module.
 *
 * <p>{@link LinkTrial} loads a {@link SimLink}, and checks the time, the bytes sent and the term. In the million seeds
 * from 40,000,000 on, the nodes also get true, late and false crash hints.
 */
package io.balsa.raft.testkit.internal;
