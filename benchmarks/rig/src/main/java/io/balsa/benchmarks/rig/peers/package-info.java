/**
 * Starts and calls Balsa and its peers, the engines that it is compared with.
 * {@link io.balsa.benchmarks.rig.peers.Contender} lists the systems, and a new system is added there. A
 * {@link io.balsa.benchmarks.rig.peers.Member} takes operations in its own process, and a {@code Gate} passes on those
 * of a caller in another process. The other systems are called through their own client or protocol, each by a
 * {@code Subject} of its name.
 */
package io.balsa.benchmarks.rig.peers;
