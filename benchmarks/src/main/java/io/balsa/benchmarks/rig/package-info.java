/**
 * Measures Balsa beside other engines in one run. {@code benchmarks/bin/rig} starts it from the modules' compiled
 * classes; docs/performance.md has the results.
 *
 * <pre>
 * option          meaning                                                         default
 * --systems       files, udp (the floors), balsa, sealed (with a cluster key),    all that are installed
 *                 jgroups, aeron, sofajraft, ratis, etcd, redis
 * --layout        jvm; processes; sockets (servers as users start them)           jvm
 * --durability    forced; memory                                                  forced
 * --outstanding   operations under way (closed loop); at sockets, connections     1,16,64,256,1024
 * --rates         operations a second (open loop)                                 none
 * --size          bytes of a command                                              64,1024
 * --reads         yes: linearizable reads too                                     no
 * --kills         how often the leader gets SIGKILL                               0
 * --repeats       fresh starts of each system                                     5
 * --seconds       for each figure                                                 3
 * --warmup        seconds at 64 outstanding; three times that for processes       4
 * --dir, --out    the nodes' data; the JSON and SVG files                         in benchmarks/target/rig
 * --jvm           more options for the measured JVMs, which have 1 GiB of heap
 * </pre>
 *
 * <h2>Method</h2>
 * <ul>
 * <li>Latency runs from just before an operation is submitted to its reply. In an open loop it runs from when the
 * operation was due, so a pause counts for every operation that it delays.
 * <li>With all operations under way, the caller sleeps until half are answered. Where replies must be polled, it backs
 * off to 50 us.
 * <li>The floor is a write and {@code fdatasync} on three files at once, plus a UDP round trip on loopback. For reads
 * and for memory durability it is the round trip alone.
 * <li>The report shows the kernel's count of disk flushes, as proof of forcing, and the cores that other processes and
 * the hypervisor took. Above 0.3 of a core, distrust the row.
 * <li>A start lasts until the first write is answered. A failover lasts from the kill until a later write is answered;
 * the caller tries every 5 ms, and the killed node returns before the next kill.
 * <li>At the sockets, each connection to the leader has one request under way, and one thread drives all of them. Idle
 * CPU is measured over eight seconds, from five seconds after the last request.
 * </ul>
 *
 * <h2>The peers</h2>
 * <ul>
 * <li>jgroups-raft 1.1.4: TCP, file log, {@code log_use_fsync}, no snapshots, FD_SOCK2 and FD_ALL3.
 * <li>Aeron Cluster 1.51.0: file sync level 1, shared threading, back-off to 50 us. In one JVM node 0 is the appointed
 * leader and the caller uses IPC; between processes it uses UDP.
 * <li>SOFAJRaft 1.4.1: segment log, {@code sync} and {@code syncMeta}, pipelined replication, ReadIndex, Netty 4.2.
 * <li>Ratis 3.3.0: Netty in one JVM and gRPC between processes, each the faster there; synchronous flush; one
 * asynchronous client. Its throughput hardly grows with the load here, for an unknown reason.
 * <li>etcd, from the PATH or {@code ETCD}: {@code Put} and linearizable {@code Range} over gRPC at the leader.
 * <li>redis-server: one process, {@code appendfsync always}, no snapshots.
 * </ul>
 *
 * <p>With memory durability the peers force nothing, while Balsa forces after replying. As processes, Balsa,
 * jgroups-raft and SOFAJRaft stand behind the same TCP {@code Gate}.
 *
 * <p>For failover, timeouts are 150 to 300 ms or the nearest that works: jgroups-raft has 300 for FD_ALL3 and 150 for
 * votes, Aeron Cluster 300, and etcd heartbeats of 30. All other runs use the default timeouts.
 */
package io.balsa.benchmarks.rig;
