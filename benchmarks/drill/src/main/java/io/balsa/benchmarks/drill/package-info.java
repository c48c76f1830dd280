/**
 * Puts two groups of real processes under load and faults, and judges what their clients saw.
 *
 * <p>{@code Drill} prepares a folder, starts {@code Run} in namespaces of its own, and cleans up after it. A run has a
 * {@code Site} and on it two {@code Group}s: the store, and a typed service whose machine is {@code Ledger}. For each
 * group, {@code Faults} injects what a {@code Schedule} draws, one fault at a time. {@code Rounds}, {@code Tenures} and
 * {@code FeedCopy} judge the load and report to the {@code Journal}, from which {@code Page} is written.
 *
 * <p>Padding keeps the logs moving through segments of 16 MiB, snapshots and compaction. A planted bug hits up to one
 * write or read in seven. It lies in the service's state machine, in each shard, and between the store's clients and
 * their sockets.
 *
 * <h2>Unknown outcomes</h2>
 * One connection to each node of the store swaps a key: plainly, in transactions and in scripts. The store's
 * {@code cut-pair} lasts 8 s, so a forwarded write ends as {@code -UNKNOWN} and arrives seconds after the partition has
 * healed. The summary counts such writes. Broken connections are exempt from the check.
 *
 * <h2>Broken paths</h2>
 * {@code no-route} leaves no route at all ({@code throw}), or one of the type {@code unreachable}, {@code blackhole} or
 * {@code prohibit}. {@code forwarder} imitates a NAT that still sends its tracked flows to a container that is gone.
 * The node keeps its address, but its host drops every UDP flow that began before the restart, from peers and clients
 * alike, and the first flow that brings a snapshot. Only a sender with a new source port gets through.
 *
 * <p>Once the path works, a group is <i>whole</i> when every member answers a status request, votes and has caught up.
 * In the store, every node must also accept a write, and a {@code KvClient} from before the fault must write and read.
 * In the service, the load's client must read, write and get new entries from the feed, in every shard.
 *
 * <p>The limit is 25 s: Balsa promises 15 s, and the rest is for the checks and a busy host. {@code forwarder} gets
 * 50 s, since a JVM starts and the snapshot's flow heals after the others. If a {@code narrow} or {@code lossy} fault
 * overlaps, only the usual limit of 90 s applies.
 *
 * <h2>Slow and hung members</h2>
 * A library that is preloaded into the nodes delays their fsyncs. Each fault lasts 1 to 7 s, and then until its check
 * passes. That may take 30 s, of which Balsa promises 10.
 * <ul>
 * <li>{@code slow-disk}: the leader's disk delays writes for at most 10 s in all, which usually takes a leadership
 * transfer. The log is padded meanwhile, since followers hide a slow disk under a light load. On a host that is too
 * busy to fill the log's tail, the fault is not judged; {@code --shards 2} has a smaller tail.
 * <li>{@code hung-disk}: another member leads, the node has logged its warning, and a client from before the fault
 * writes.
 * <li>{@code hung-machine}: another member leads, and a remote stream from before the fault writes.
 * </ul>
 *
 * <p>A failed check is ignored if a {@code narrow} or {@code lossy} fault overlaps, which with all faults on is nearly
 * always so. A member backs off after each leadership transfer that it starts itself. So for 10 s after it had one of
 * these faults, {@code full-disk} or {@code overload}, it may keep leading with a slow disk or a hung state machine.
 * That time doubles with each such fault, up to five minutes, until the node restarts.
 *
 * <h2>Overload</h2>
 * {@code ServiceFlood} asks for large replies, and sends waves of slow commands and queries whose callers give up.
 * {@code StoreFlood} sends deep pipelines of writes, slow scripts and large reads, whose connections close midway. The
 * usual load and its checks go on meanwhile. A flood's calls are not part of the checked history, but its streams must
 * stay in order and without a gap. Within 20 s after its callers have left, a write and a read must together take less
 * than 1 s, three times in a row. If a {@code narrow} or {@code lossy} fault overlaps, any answer within 90 s will do.
 *
 * <h2>A throttled client</h2>
 * The client sends commands, queries the leader, and reads the feed in calls of 1 MiB, all on one link. Its calls are
 * not part of the checked history, and {@code drill.log} has those that failed. With shards, it calls the first one.
 *
 * <h2>Shards</h2>
 * Each host has one {@code ClientPort}, and a key belongs to the shard of its number modulo the number of shards.
 * Each shard has two callers, padding and a consumer of the feed, all on one client's link. Above seven shards they
 * pause longer between calls. A shard that never shows a write fails the drill, and the service is healthy when every
 * shard is. Each fault names a shard, which decides who counts as the leader. {@code hand-over}, {@code overload},
 * {@code hung-machine} and the padding of a fault go to that shard. The other faults hit whole hosts.
 *
 * <h2>Steady load</h2>
 * The first third of the run is for warming up. A figure <i>grows</i> if both its minimum and its maximum in the last
 * third exceed those of the middle third by more than this:
 * <ul>
 * <li>1 MiB of heap in use after a full GC, which the drill triggers;
 * <li>8 MiB of native memory, on Linux only: what is resident off the heap after the C library has released its free
 * memory, plus the full size of the shared buffers;
 * <li>2 open files and sockets, or 2 live platform threads of Java;
 * <li>8 MiB of files in the node's directory.
 * </ul>
 */
package io.balsa.benchmarks.drill;
