/**
 * Measures Balsa beside other engines in one run. {@code benchmarks/bin/rig} starts it from the modules' compiled
 * classes, and {@code rig --help} lists its options and commands. docs/performance.md has the results.
 *
 * <h2>Packages</h2>
 * Each package uses only those before it in this list.
 * <ul>
 * <li>{@link io.balsa.benchmarks.rig.load} puts closed and open loops on a system, and times each operation.
 * <li>{@link io.balsa.benchmarks.rig.peers} starts and calls Balsa and each engine that it is compared with.
 * <li>{@link io.balsa.benchmarks.rig.watch} observes the computer during a measurement.
 * <li>{@link io.balsa.benchmarks.rig.plan} turns options into the plan of a comparison.
 * <li>{@link io.balsa.benchmarks.rig.reports} holds the figures, and writes tables, JSON and charts.
 * <li>{@link io.balsa.benchmarks.rig.jobs} runs the measuring processes, and gives them their turns.
 * <li>{@link io.balsa.benchmarks.rig.scenarios} has the comparison and the other benchmarks.
 * </ul>
 *
 * <h2>Turns</h2>
 * A shared computer's speed drifts by more than the systems differ. So warm JVMs take short turns, and only
 * neighbouring turns are compared.
 *
 * <pre>
 * rig --mtu 1500 --trim 1 --systems stream,jgroupsstream --outstanding 1024 --repeats 1 --rounds 9 --baseline ../former
 * </pre>
 *
 * <ul>
 * <li>The systems with the same work, layout and durability form a set: raw bytes, typed streams, or typed blocking
 * calls. They start and warm up one after the other, each in one JVM for all sizes and widths, with its heap touched.
 * A set is split where it would take over two thirds of the memory. Without {@code --trim}, the disk must hold all
 * logs of a set.
 * <li>Each load has {@code --rounds} rounds. In a round each system has one turn, in shuffled order: its load settles
 * for 0.1 s, and is then sampled for {@code --seconds}.
 * <li>A ratio divides the samples of one round. The report gives the median of all rounds, and the quartiles. Two JVMs
 * of one build differ too, which only {@code --repeats} evens out. A ratio without quartiles is of two medians: floors,
 * kills, hosts and {@code ratisclient} run alone.
 * <li>A sample counts only when all three members have applied its commands. The rig's state machines report their
 * counts, and the store and etcd their applied indexes. One further write tells the followers of the last commit. If a
 * member is still behind, the wait counts as time of the sample, {@code lagMs} in the JSON. After 20 s the start fails.
 * <li>A turn lasts until the system's processes and the disk have been idle for 25 ms, or for two more seconds at most.
 * That time is {@code deferredMs}. Its CPU and written bytes count for the sample, while the rate leaves it out. A log
 * that is neither forced nor trimmed is then written back, which counts for no system.
 * <li>Before each sample the rig touches as many free pages as one member has logged in the last. A virtual machine
 * may have returned them to its host during the wait, which would slow the systems that write new files.
 * <li>A waiting system only keeps its heartbeats. Aeron Cluster's agents then sleep for 20 ms between polls, and the
 * caller leaves the {@code Gate}. What remains shows as the CPU of others.
 * <li>{@code --baseline} measures each of Balsa's systems in other checkouts too, as rows such as
 * {@code stream@former}. They run this rig's classes and JVM flags on their own engine and libraries, and at the
 * sockets their own packaged store. A baseline is 2.0.0 or later, and reports no stages. With this checkout as the
 * baseline, the ratios show the method's error.
 * </ul>
 *
 * <h2>Method</h2>
 * <ul>
 * <li>Each start warms up in steps of a second, which run all closed loops of all sizes. It is steady when the median
 * rate of three steps is at most 5 % above that of the three before, and the compilers of the caller and of all
 * servers together worked, or waited for a core, for at most 15 % of the time. As root, the rig favours the optimising
 * compilers meanwhile. Reads and PING warm up again. The last column gives the length, and counts the samples taken
 * after the cap was reached first: they may be too low.
 * <li>Latency runs from just before an operation is submitted to its reply. In an open loop it runs from when the
 * operation was due, so a pause counts for every operation that it delays.
 * <li>With all operations under way, the caller sleeps until half are answered. Where replies must be polled, it backs
 * off to 50 us; for Aeron Cluster it sleeps as the agents do.
 * <li>The floor is a store into a mapping and {@code msync} on three files at once, plus a UDP round trip on loopback.
 * Without the system {@code mapped} it is a write and {@code fdatasync}. For reads and for memory durability it is the
 * round trip alone.
 * <li>The system {@code typed} blocks in {@code TypedNode.submit}, with a record of a key and a string. In a closed
 * loop in one JVM each outstanding command is a virtual thread that repeats the call. Elsewhere each command starts a
 * virtual thread. It keeps the default snapshots, while {@code balsa} takes them only on request.
 * {@code typedcalls} is the same with the log writer {@code CALLS}, and {@code typedzgc} with generational ZGC.
 * <li>The system {@code stream} has the same records and snapshots. One thread calls {@code submitAsync} of one
 * {@code TypedNode.stream()} at the leader, and for {@code followerstream} at a follower.
 * <li>{@code jgroupstyped} and {@code jgroupsstream} give jgroups-raft the records, codec, state machine and way of
 * waiting of those two. It is spared sessions and timeouts, and its replies are eight plain bytes. The column "same
 * work" compares these pairs, and {@code balsa} with {@code jgroups}. {@code jgroupszgc} is {@code jgroupstyped} with
 * generational ZGC.
 * <li>With {@code --keys}, each member of a typed system starts with a sum for each of so many names, and each command
 * adds to one at random. {@code --map} says how the sums are kept; each of its names gets its own start of each system,
 * and they take turns as far as the memory allows. Such a run draws only its percentiles. With {@code --records}, each
 * sum lies in an {@link io.balsa.benchmarks.Account}. Only {@code state-map} keeps a hash, also under jgroups-raft. It
 * is filled in a random order. As processes, each member reports its used heap after all loads and a full collection.
 * Snapshots are taken only for {@code --snapshots}, so each member freezes its state when it writes. Collections are
 * rare, so give an open loop a minute or more, and check the report's safepoints. As processes, the gate and the caller
 * sleep instead of spinning, which leaves the cores room and adds up to 0.4 ms to a call. {@code --burst} leaves more.
 * <li>The system {@code batched} is {@code balsa} with the {@code batchInterval} of {@code --batch-ms}. Compare their
 * flushes and p99 with {@code rig --systems balsa,batched --rates 10000}.
 * <li>The system {@code client} calls {@code submitAsync} of one stream, with a client key. After each loop with one
 * write outstanding, a thread in the leader's process times {@code RaftNode.submit} for equally long.
 * <li>The report shows the kernel's count of disk flushes, as proof of forcing, and the cores that other processes and
 * the hypervisor took. Where both together exceed 0.3 of a core during a sample, it is distrusted. The rig repeats it
 * at once, up to {@code --retries} times and for every system alike, and keeps the least disturbed attempt whatever its
 * rates. For a floor or a young JVM it repeats the whole set. A row counts the samples that stayed distrusted. Kills,
 * hosts and the rig's commands are not repeated.
 * <li>UDP reads are those that returned data, as the kernel counts them for a namespace. They need {@code --mtu}.
 * With {@code --syscalls}, {@code perf} counts the system calls of nodes and caller. That slows them, so it has a turn
 * of its own, which gives no other figure.
 * <li>The bytes written, {@code writtenBytesPerOp} in the JSON, are the sectors that the block device under
 * {@code --dir} took during a closed loop, divided by members and operations. The file system's journal and other
 * processes count too. What a system leaves unforced counts only when the kernel writes it back. Without such a
 * device, as on tmpfs, an overlay or btrfs, the column says "not available".
 * <li>A start lasts until the first write is answered. Except at the sockets, Balsa's group rises to the newest level
 * before that. A failover lasts from the kill until a later write is answered; the caller tries every 5 ms. The
 * next kill comes at least three seconds after the killed node has returned and applied that write. It follows a
 * further write by 0.3 to 1.3 s, which differs from kill to kill.
 * <li>At the sockets, each connection to the leader has one request under way, and one thread drives all of them. Idle
 * CPU is measured over eight seconds, from five seconds after the last request.
 * </ul>
 *
 * <h2>Off loopback</h2>
 * On a loopback address Balsa sends longer datagrams than a network carries. With {@code --mtu 1500} each start gets a
 * network namespace, whose only device has that MTU and the nodes' address, 198.18.0.1. This needs {@code unshare},
 * {@code ip}, and root or user namespaces; otherwise the rig exits with status 69.
 *
 * <p>The device is the namespace's {@code lo}, so it has no delay, loss or limit of rate. It passes a run of TCP or UDP
 * segments on as one, like cards that offload segmentation. Aeron Cluster keeps its datagrams of 8 KiB, which IP
 * splits. The UDP floor and RESP clients use the same device at 127.0.0.1.
 *
 * <h2>Trimmed logs</h2>
 * <pre>
 * rig --trim 1 --size 64 --outstanding 1024
 * </pre>
 *
 * <ul>
 * <li>Each node takes a snapshot at that interval and drops its log, from the start to the last write. Between
 * samples the interval's clock stands still. Make {@code --seconds} a multiple of the interval: a shorter turn misses
 * the leader's snapshot in some rounds, and a median then hides its cost. The cells have {@code trimSeconds}. A
 * snapshot that fails ends the start of that system.
 * <li>Before its warm-up, each system takes 320 MiB in commands of 1 KiB, which is five of Balsa's segments. The rig
 * says so if a minute was too short for that.
 * <li>Balsa keeps 16 MiB behind its snapshot. jgroups-raft cuts its one file at the commit index. SOFAJRaft keeps the
 * log since its last snapshot but one, and RocksDB frees the files at its own pace. Ratis purges the segments that all
 * members have committed. For Aeron Cluster the rig calls {@code AeronArchive.purgeSegments} at each node.
 * <li>etcd cannot keep the pace, and the tables say so. It takes a snapshot every 10,000 entries, and deletes files of
 * its log every 30 s. It compacts the history of its keys at the given interval.
 * </ul>
 *
 * <h2>Fixed rates</h2>
 * <ul>
 * <li>An open loop follows the closed ones, which {@code --outstanding ''} leaves out, and a full collection in the
 * caller's JVM. {@code --rate-seconds} is divided into {@code --rounds} turns, each of which settles for 0.15 s or
 * more. A floor or a young JVM has one turn.
 * <li>The tables of tails pool the turns of a start, and give the median of the starts, for baselines too. Ratios are
 * of neighbouring turns, so their p99.9 needs some thousand commands in each turn.
 * <li>With {@code --warmup-cap 0} the open loops come first instead. They begin 0.3 s after the system's first answer,
 * since the caller waits that long for the answers to its other tries.
 * <li>The caller sleeps until a command is due. The kernel wakes it up to 50 us late, which counts for every system.
 * At most 8,192 commands are under way. A system that is still behind two seconds after the end gets no more; the rest
 * counts as "never sent", and as waiting until then.
 * <li>With {@code --snapshots} the nodes alternate. The members of Aeron Cluster take theirs together, and Ratis keeps
 * its own pace. The names of files prove snapshots, new segments and deletions. jgroups-raft has a single log file,
 * which a snapshot cuts; Aeron Cluster deletes nothing.
 * <li>The floor forces whatever is due on each of three files and adds a round trip; the second of the three counts.
 * <li>The rig's own process watches meanwhile. On each core a thread with real-time priority sleeps for 2 ms, and a
 * delay above 0.5 ms is a pause of the computer. Every 20 ms it reads the stolen time, which has steps of 10 ms, and
 * forces a small file; above 3 ms the disk counts as busy, whoever made it so. The measured JVMs log their safepoints.
 * <li>A net latency is the measured one less the time in which any core was paused. The queue that a pause leaves
 * behind, shorter pauses and a slow disk still count against the system.
 * </ul>
 *
 * <h2>Emulated disks and state machines</h2>
 * Three members on one disk all stall together, and the rig's state machine takes no time. These options emulate what
 * a deployment has instead, for Balsa, its baselines and jgroups-raft, in one JVM or as processes.
 *
 * <pre>
 * rig --mtu 1500 --size 64 --disk-us 100 --stalls leader,follower --rates 1000 --outstanding ''
 * rig --mtu 1500 --size 64 --disk-us 100 --apply-ms 0,2 --outstanding 1
 * </pre>
 *
 * <ul>
 * <li>With {@code --disk-us} the members' files lie in {@code /dev/shm}, and {@link io.balsa.harness.EmulatedDisks}
 * makes each force sleep. That needs {@code cc}; otherwise the rig exits with status 69. A start fails unless lone
 * writes are seen to force a majority of the disks.
 * <li>A force takes the same time whatever its size and system call, and forces overlap. So these disks cannot compare
 * log writers, or give a rate in bytes. The column of flushes still counts those of the computer's real disks.
 * <li>With {@code --stalls}, one force of each {@code --stall-every} stops its disk for {@code --stall-ms}. The seed
 * and the round pick it. A system that forces more often meets more stalls.
 * <li>An open loop counts the stalls within its turns. One is felt if a call waited through half of it, for whatever
 * reason. The net count leaves out the computer's pauses, and stalls at a follower show the remaining noise.
 * <li>With {@code --apply-ms} each member's state machine sleeps for each command, and wakes about 0.1 ms late.
 * jgroups-raft keeps {@code send_commits_immediately} off, its default.
 * With 0 among the values, a table gives the difference of the medians, also as a number of applies.
 * <li>Each combination of {@code --stalls} and {@code --apply-ms} has all its turns in a row, in the same JVMs. Starts,
 * warm-ups and reads have neither.
 * <li>Each emulation has its own tables and charts, with a line that begins "emulated:". Its cells have
 * {@code emulated} in the JSON, and {@code --from} keeps them apart from real figures.
 * </ul>
 *
 * <h2>Overload</h2>
 * <ul>
 * <li>Each call is a virtual thread, so one that waits for room in a stream delays no arrival. Its time runs from when
 * it was due.
 * <li>Rates count what happened in the measured seconds. Refused and unknown are shares of the calls that were due in
 * them; a late answer counts as unknown, and a query that fails with {@code OVERLOADED} as refused.
 * <li>The probe makes one call at a time, 5 ms apart, and at the ports has a client of its own. A latency is usual up
 * to twice the median of the idle group, or 5 ms above it. Recovery ends where six usual calls in a row begin. A group
 * that reaches the cap is replaced.
 * <li>With {@code --link} or {@code --throttle}, the clients share one process and the members another. The link lies
 * between these two, and has its rate in each direction. The best rate is measured under the same condition.
 * <li>Elections are new terms, from the start of a load until its recovery.
 * <li>With {@code --call-us 0} the processors set the best rate, and the callers share them: raise
 * {@code --outstanding}, and see whether the load was really offered.
 * </ul>
 *
 * <h2>Many groups</h2>
 * <ul>
 * <li>{@code rig groups} runs three hosts and the caller in one JVM with a heap of 2 GiB, so its threads are those of
 * all three. The load begins when the leaders are even and have stopped moving. One thread replaces each answered
 * command at once; {@code typed} has a virtual thread for each. An election under load fails that start.
 * <li>Only the builds of one system take turns, {@code --rounds} times, since the peers' threads are never idle.
 * <li>Balsa has a host's defaults, snapshots included. The peers have one RPC server for each host, election timeouts
 * of 4 s or more, and the settings below. SOFAJRaft shares all its timers and a pool with a queue, and has rings of
 * 2,048 slots. Ratis has write buffers of 512 KB. Neither shares a log between groups.
 * <li>The compilers' threads get a high priority, which needs the rights of root. Without them the peers warm up far
 * more slowly: raise {@code --warmup} until their rates stay the same.
 * <li>{@code rig group-costs} runs three host processes with a cluster key. Disk and {@code /dev/shm} are the mean of
 * their allocated blocks; all other figures are those of the worst host.
 * <li>A further member's cost is the growth from one group to all, after nine commands in each and a full collection.
 * Resident memory includes spare heap, compiled code, and the touched pages of logs and network buffers.
 * <li>Under load, each leader has one {@code submitAsync} under way. The rate and the failures are sums of all hosts.
 * <li>Transfers are the terms that a leader asked for, as in balancing. Elections are all other new terms.
 * <li>After the kill, both other hosts submit a command to every group, and the last answer counts.
 * <li>A disturbance is caused at its group's leader. Meanwhile, and for a second more, each host writes one quiet group
 * and reads another, with pauses of 5 ms. The reads wait for no disk, which all hosts share here. The flood offers
 * commands of 1 KiB as fast as they are taken. New terms count in all groups that are never disturbed.
 * </ul>
 *
 * <h2>The delay at a follower</h2>
 * <pre>
 * rig followers --mtu 1500 --baseline ../former
 * </pre>
 *
 * <ul>
 * <li>Each build runs three single members, and then three hosts with {@code --groups} groups, which get commands in
 * rotation. The members have sessions and their defaults. They share one JVM, and so one clock.
 * <li>One thread calls {@code submit} at the leader. The delay runs from the leader's apply to that of the last
 * follower. It includes that follower's force where the other follower made the majority.
 * <li>The next command waits until all members have applied, since it would carry the commit index. It then waits for
 * 10 ms and a random part of the heartbeat interval, so that commands fall evenly between heartbeats.
 * <li>The builds take turns, after a closed loop of {@code --warmup} seconds. The tables pool the commands of all turns
 * and starts.
 * </ul>
 *
 * <h2>The peers</h2>
 * Each has the settings, among those that it offers, that measured best on two cores. None weakens durability. Balsa
 * has its defaults, and its calls are {@code RaftNode.offer} and {@code offerRead}. Each table names its calls.
 * <ul>
 * <li>jgroups-raft 1.1.6, {@code RaftHandle.setAsync} and {@code getAsync}: TCP with {@code tcp_nodelay},
 * {@code no-bundler} and no thread pool; credits of 10 MB; file log with {@code log_use_fsync} and a cache of 16,384
 * entries; snapshots on request only; FD_SOCK2 and FD_ALL3. The bundlers {@code transfer-queue} and
 * {@code sender-sends} are slower.
 * Its members join one after the other, and the load waits for the last: only an idle leader resends missed entries.
 * For failover it keeps its default bundler and thread pool, without which it takes no write after a kill.
 * Without the pool its start is slower. Without writes, it answers a read before any follower has replied: the table of
 * reads shows it, and never takes it for the best peer.
 * <li>Aeron Cluster 1.51.0, {@code AeronCluster.offer}: file sync level 1; shared threading;
 * sleeps of 1 us for all agents and the caller; MTU of 8 KiB; window and socket buffers of 2 MiB,
 * or what the kernel grants; terms of 8 MiB; {@code fc=min}, without which a follower can drop out under a flood.
 * Backing off and a dedicated archive are slower on two cores; with a core for each agent, spinning
 * may be faster. In one JVM node 0 is the appointed leader and the caller uses IPC; between processes it uses UDP.
 * <li>SOFAJRaft 1.4.1, {@code Node.apply} and {@code readIndex}: timers shared by the members of a JVM,
 * RocksDB log, {@code sync} and {@code syncMeta},
 * pipelined replication, Netty 4.2. The segment log and a larger {@code applyBatch} gain nothing up to 1 KiB.
 * <li>Ratis 3.3.1, {@code submitClientRequestAsync} of the group's division: Netty, which is faster than gRPC here;
 * synchronous flush with {@code force.sync.num} 1,024; no log entries for the commit index; segments of 8 MB, two of
 * them cached; a retry cache of 1 s; a snapshot every 100,000 entries, which frees the log's index in the heap.
 * The rig calls it in the leader's process, because
 * {@code NettyRpcService} waits for the reply to one request before it reads the connection's next. Through one
 * {@code RaftClient}, the rate is therefore that of one command at a time, whatever the load. Its reads are
 * {@code LINEARIZABLE}, but {@code ReadIndexHeartbeats} asks the followers only once for each commit index: the table
 * of reads shows it, and never takes it for the best peer.
 * <li>{@code ratisclient}, {@code RaftClient.async().send}: the same settings over gRPC, which the asynchronous client
 * needs, and a window above the load in the place of 100. Each load has its own start, with twice the warm-up and a
 * {@code wait-time.min} of 1 ms for each 50 outstanding commands. One append is under way, and the pools for requests
 * have one thread. The servers take other settings as in {@code --jvm -Draft.server.log.appender.wait-time.min=5ms}.
 * <li>etcd, from the PATH or {@code ETCD}: {@code Put} and linearizable {@code Range} over gRPC at the leader.
 * <li>redis-server: one process, {@code appendfsync always}, no snapshots.
 * </ul>
 *
 * <p>With memory durability Balsa and Ratis force after replying, and the others force nothing. As processes, Balsa,
 * jgroups-raft, SOFAJRaft and Ratis stand behind the same TCP {@code Gate}.
 *
 * <p>For failover, {@code --kill-timeouts default} leaves each system its own timeouts.
 * Otherwise timeouts are 150 to 300 ms or the nearest that works: jgroups-raft has 300 for FD_ALL3 and 150 for
 * votes, Aeron Cluster 300, and etcd heartbeats of 30. All other runs use the default timeouts, except that Ratis
 * gets 1 to 2 s.
 *
 * <h2>Between hosts</h2>
 * {@code rig --layout hosts} puts each node into a network namespace. {@link io.balsa.benchmarks.hosts} describes the
 * link and what the computer needs; where something is missing, the rig names it and exits with status 69.
 *
 * <pre>
 * rig --layout hosts --rmem-max machine,212992
 * rig --layout hosts --link narrow+1% --systems tcp,sealed --measures pipelined
 * </pre>
 *
 * <ul>
 * <li>The JVMs of a system start and warm up once. Each link gets an empty group with new connections inside them, and
 * each load settles before it is measured. The caller reaches the leader past the link, and sleeps while it waits.
 * <li><b>small</b>, <b>large</b> and <b>down</b> write one value at a time; for down, a follower is stopped. The round
 * trip is one byte over TCP and back. For the row "loopback" the kernel alone joins the same hosts.
 * <li><b>pipelined</b> keeps enough values of 64 KB under way to fill the link. The payload counts once for each
 * follower, and the time runs until both have applied it. Bytes sent are all IP packets of the leader, dropped ones
 * included. The TCP stream runs equally long, until its last byte is answered. Linux's usual {@code tcp_wmem}
 * of 4 MiB bounds each TCP connection at 80 ms.
 * <li><b>snapshot</b> stops a follower, has the leader drop its log, and starts the follower again. The rate is taken
 * between 5 and 95 % of the bytes that arrive; "back after" includes the start and the restore. Bytes sent are those
 * addressed to that follower. TCP sends the same amount on a new connection. etcd's payload is its database file.
 * <li>Elections are summed over settling and repeats: Balsa's new terms, SOFAJRaft's up to its last leader, and etcd's
 * changes of leader. A leader that has stepped down counts as one at least.
 * <li>A repeat fails with a refused write, 20 s without an answer, or a follower that stays behind for 30 s. The table
 * gives the reason, and a new group goes on. The second failure ends that measure on that link.
 * <li>Where the cores of nodes, link and caller add up to the computer's, they set the limit. All nodes also share one
 * disk, which {@code --dir /dev/shm/rig} takes out.
 * <li>Balsa has its defaults. etcd gets {@code --pre-vote}; SOFAJRaft gets its segment log, write buffers of 64 MiB and
 * snapshot pieces of 8 MiB.
 * <li>Only the groups of the measure snapshot are set to take snapshots and to drop their logs.
 * </ul>
 */
package io.balsa.benchmarks.rig;
