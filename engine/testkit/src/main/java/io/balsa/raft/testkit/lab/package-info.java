/**
 * Plays the Raft scenarios of the MIT 6.824 labs on any {@link io.balsa.raft.testkit.LabGroup}, simulated or real.
 * Steps, network and bounds are those of the course, with these differences.
 *
 * <p>This package is internal: any release may change it.
 *
 * <h2>Lab 2</h2>
 * <ul>
 * <li>A crash loses all that was not forced; a force takes 0.1 to 1 ms. The simulator's own checks apply too.
 * <li>Election timeouts are 300 to 600 ms and heartbeats 100 ms. Leaders append no no-op, since the tests fix each
 * index.
 * <li>A bound fails the test even where the course only warns. Handshakes do not count as RPCs.
 * <li>PreVote costs one more request to each peer. {@code -Plabs} also plays everything without PreVote and
 * CheckQuorum.
 * <li>In 2D the service calls {@code takeSnapshot()} while applying every tenth entry. The size of Raft's state counts
 * term, vote and the records as the real log would store them.
 * <li>On real nodes a filter above the transport drops and delays frames, since Aeron repairs its own losses.
 * </ul>
 *
 * <h2>Lab 3, in the tests of kv</h2>
 * <ul>
 * <li>Leaders append their no-op, and reads use ReadIndex. {@code maxraftstate} is {@code snapshotEveryBytes}.
 * <li>Every history must be linearizable; an undecided one fails.
 * <li>In the default build a client pauses up to 16 ms before each operation; {@code -Dpause=0} removes that.
 * <li>3B-01 also demands that a snapshot was sent. 3B-10 repeats lab 3A with a snapshot after every command.
 * </ul>
 *
 * <h2>Lab 1, in the tests of mapreduce</h2>
 * The books are generated, and the coordinator runs on a Raft log. Leases last 10 s without renewal, and 2 s in the
 * crash test. {@code CoordinatorLossIT} and {@code ZombiesIT} add killed coordinators and paused workers.
 */
package io.balsa.raft.testkit.lab;
