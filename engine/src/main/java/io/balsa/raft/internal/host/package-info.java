/**
 * Lets the members of many groups share one transport and one loop. Nothing here starts a thread or reads a clock of
 * its own, so the simulator runs it as it is; {@code HostRunner} adds the threads.
 *
 * <pre>
 *                 +--&gt; FrameQueue --&gt; member --&gt; Lane.Queue --+
 *   Transport --&gt; +--&gt; FrameQueue --&gt; member --&gt; Lane.Queue --+--&gt; Lane --&gt; Transport
 *          by cluster id                                 one frame of each group in turn
 * </pre>
 *
 * <p>Only the loop calls the shared transport. A member reaches it through the bounded queues of its
 * {@code GroupTransport}, so any thread can run a {@linkplain io.balsa.raft.internal.host.Visits visit}. A visit that
 * waits keeps its thread and its member, and another thread goes on with the loop. So a member still forces its vote
 * within its cycle, before any message of that term. A member whose visits are slow again and again runs on other
 * threads until they are quick. Forces, snapshots and futures run on the {@code HostPools}, which grow while their
 * queues stand still; {@code PoolShare} keeps one group's futures from crowding out another's.
 *
 * <p>{@code HostLoop} visits the members that are due, as their {@code Visits} say. {@code PeerHosts} decides where the
 * other hosts are, and {@code LeaderSpread} evens out the leaderships. {@code GroupNotices} tells a member that
 * another host has deleted its group, or runs that name under another cluster id.
 *
 * <p>{@code HostMemory} holds the budgets for all that grows in the members, and {@code DirectMemory} fits those of
 * all hosts into the JVM's limit. {@code CommandWindow} holds commands back while CPU is short.
 */
@NullMarked
package io.balsa.raft.internal.host;

import org.jspecify.annotations.NullMarked;
