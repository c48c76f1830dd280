/**
 * Simulates a whole group in one thread from one seed: real nodes over a simulated network, disk and clock.
 * {@link io.balsa.raft.testkit.Simulation} runs your state machine under random faults, and
 * {@link io.balsa.raft.testkit.SimLab} under steps that you script. docs/testing.md has a whole example.
 *
 * <p>The kit's API is this package, {@code checks}, {@code contract}, {@code linearizability} and {@code page}. The
 * packages {@code internal}, {@code fuzz}, {@code lab} and {@code mutants} serve Balsa's own tests, and may change in
 * any release.
 *
 * <p>The faults are lost, late, repeated and reordered frames; partitions, also one-way and bridged; crashes within a
 * call; torn writes; slow and failing forces; full, damaged and lost disks; failing snapshots; pauses; and clocks that
 * drift or jump. When they end, the group must elect, commit and agree in bounded time. After every event:
 * <ul>
 * <li>The safety properties of the paper's Figure 3 hold.
 * <li>Term, commit index and applied index only rise. A vote is cast once in a term, and forced before it is sent.
 * <li>Acknowledged entries are durable on a majority, and a durable snapshot covers what a log has dropped.
 * <li>Replicas have equal replies and state hashes. Without a hash, their views are compared at intervals and at the
 * end, and a restored state must write what it has read.
 * <li>Each call runs under the version of its index, on a state that has passed each migration once.
 * <li>Each operation is answered once, and a rejected command is never applied.
 * <li>With their {@link io.balsa.raft.testkit.Simulation.Feature features}: the commands applied from a stream are a
 * prefix of it, and a batch of the feed equals the calls of the state machines.
 * <li>A read shows all that was committed before it began.
 * <li>While a lease is valid, no later term has a leader, unless a clock has just jumped.
 * <li>While a timer runs, the time of a machine passes no faster than true time, whatever the wall clocks show. Once
 * they are corrected, the next timer fires by itself.
 * <li>No joint entry needs a member that was down before its change was asked for.
 * <li>A replaced directory never becomes a member again, and a second founding takes no part in the first, whether it
 * runs at a member's address or beside it. Once it has learnt that it is out, it stays out across a restart.
 * <li>A node concludes that it is out only after a committed removal or replacement of its directory.
 * <li>A node has no work due before the time until which it asked to sleep.
 * </ul>
 *
 * <p>One seed of four sends over a link with a rate, a queue and a long round trip.
 *
 * <p>{@code Simulation.withUpgradeFrom} mixes releases. Some seeds are founded by two releases or by the newer one,
 * and some roll servers back during the raise. A program must refuse exactly the directories whose versions it does not
 * know, and leave them unchanged. It may stop only for a committed version, or, while it has no membership, for that of
 * a second founding. It is sent no entry of a version that it lacks. The version rises only on a request that was not
 * refused.
 *
 * <p>The simulator takes a machine that lives in memory. With {@code Simulation.Feature.STATE_ON_DISK} it keeps that
 * state on a simulated disk, which loses unforced checkpoints, fails and may be wiped alone.
 * {@code Simulation.Feature.SLOW_VIEWS} has followers write snapshots for so long that a restore finds a view open.
 *
 * <p>{@code Simulation.Feature.OVERLOAD} adds periods of slow commands and looks, while the loop goes on as on a
 * node's standby thread, large replies under a small bound, and more callers than the group can serve, some of whom
 * leave. Every snapshot keeps to the bound, and the work for a request stays within a margin. The recovered group then
 * goes through three of these trials:
 * <ul>
 * <li>While slow calls follow each other, a new leader takes commands, timers fire, the feed delivers, looks run, and
 * a burst of commands overtakes a queue of looks.
 * <li>A remote query runs once, a command of a stream takes one entry, and the work of callers that have left is shed.
 * <li>A stream gets all its large replies, a closed one leaves no session, and an idle one outlives its session.
 * </ul>
 */
package io.balsa.raft.testkit;
