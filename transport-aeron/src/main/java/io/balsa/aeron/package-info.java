/**
 * Carries Raft frames over Aeron UDP, with an embedded media driver and without a thread of its own.
 *
 * <p>This package has the API. The other classes named here are below {@code io.balsa.aeron.internal}, whose page lists
 * the layers.
 *
 * <pre>
 *  node A, loop thread                                                      node B, loop thread
 *  +--------------------------------------------+                  +-----------------------------+
 *  | offer(B, CONTROL) -> publication 1001 -+   |                  |   +-> subscription 1001 -+  |
 *  |                                        +-> |  UDP to B:port   |   |                      +->| poll
 *  | offer(B, APPEND) --> publication 1002 -+   | ---------------> | >-+-> subscription 1002 -+  |
 *  |                                            |                  |  one socket, all peers      |
 *  |                                            | UDP to B:port+1  |                             |
 *  | offer(B, SNAPSHOT) > publication 1003 ---> | ---------------> | >---> subscription 1003 -->-| poll
 *  |                      (on demand)           |                  |  a socket of its own        |
 *  | offer(C, ...) -----> publications of its   |  UDP to C        +-----------------------------+
 *  |                      own, same streams     | ---------------->
 *  | doWork() = driver.invoke(), client.invoke()|
 *  +--------------------------------------------+
 * </pre>
 *
 * <p><b>Streams.</b> A node subscribes once to each stream on its own address; every peer that sends appears there as
 * an image. Towards each peer it holds one exclusive publication for each stream, so each pair (peer, stream) has a
 * log and a flow-control window of its own: a stopped peer fills only its own window, and bulk never queues in front
 * of a vote. Snapshots can take minutes, so they go to the next port. That publication is made when the first snapshot
 * frame is offered, which is refused, and closed some seconds after the last, since an open one costs a system call in
 * every turn. Session ids are random, so that a restarted peer need not wait for its former image to time out.
 *
 * <p><b>Between hosts.</b> Aeron keeps the logs, the framing, the order and the connections. Balsa decides when a
 * datagram leaves and which ones go again, through Aeron's {@code FlowControl} and {@code CongestionControl}. Aeron's
 * own Cubic works at the receiver: it cannot pace, takes every loss for congestion, and its NAKs repair one gap in a
 * round trip. On one host, and with a peer that knows no reports, Aeron's static window and NAKs remain;
 * between hosts, {@code NakPace} limits those NAKs.
 *
 * <pre>
 *  publication -> SendingSocket ------- numbered datagrams ------> ListeningSocket -> image
 *                 SendFlow {@literal <}---- status messages with a Report ---- ReceiveFlow
 *                   LossRepair         which datagrams go again, and when
 *                   CongestionWindow   how many are in flight, and at what pace; control frames have their own
 *                   RoundTrip          what both follow
 *                 TermChange           a longer log while the path needs one
 * </pre>
 *
 * <p><b>Threads.</b> None. The driver runs in invoker mode with its executor off; the thread that calls
 * {@link io.balsa.aeron.AeronTransport#doWork} is sender, receiver and conductor in turn. On few cores a wake-up costs
 * more than all of Aeron's work. Nothing here may block, so names are looked up
 * before the loop starts, and later on short-lived threads.
 *
 * <p><b>Members that come, move and go.</b> A new peer gets its publications when it is located, and loses them when it
 * is forgotten. One that is located elsewhere gets new ones once its new address is known, and only if that differs;
 * frames on their way to the former one are lost. A node says where it is to be found as its configuration does:
 * {@link io.balsa.aeron.AeronConfig.Builder#advertised}, by default where its members say that it is. Datagrams are
 * chosen for each peer: long ones on this host, and within {@link io.balsa.aeron.AeronConfig#mtu} to any other, also
 * where the group began on one host.
 *
 * <p><b>Addresses.</b> A peer's name is looked up again when its connection ends, and while the engine does not hear
 * it; the publications are reopened if the name leads elsewhere. The sender also renews an unanswered publication,
 * because a receiver that once had no memory for a session ignores it permanently.
 *
 * <p><b>Memory.</b> The driver's buffers are files in shared memory, allocated in full before they are used: a full
 * file system is an error when a buffer is made, which is logged, and never a bus error while it is
 * written. How large they are is chosen at start, see {@link io.balsa.aeron.Profile}; the choice counts the buffers for
 * snapshots to and from every peer, though they are there only while snapshots are. It leaves room for two peers more
 * than there are at the start. A peer without room is logged, and retried every second. Under load on a long
 * path, terms grow up to 32 MiB, as far as both ends have memory to spare. Only a client's driver leaves out pages,
 * those that it has no use for ({@code SparseDriver}). A port admits clients while {@code ClientRoom} allows it.
 *
 * <p><b>Trust.</b> Aeron neither encrypts nor authenticates. With a {@link io.balsa.aeron.ClusterKey}, a gate between
 * each socket and the driver seals whole datagrams, Aeron's own included, so the driver reads only what a holder of the
 * key has sent. A dropped datagram is a lost one to Aeron. Without a key, every host that reaches a port is trusted.
 * The gates and their handshake are in {@code io.balsa.aeron.internal.seal}.
 *
 * <p><b>Clients.</b> A {@link io.balsa.aeron.RequestLink} carries requests outside Raft, on its own driver and thread.
 * As a client port it has one subscription for each {@link io.balsa.aeron.ClientKey}, whose stream id is derived from
 * the key. The gate drops a datagram whose stream is another key's, so the subscription tells who asks.
 *
 * <p><b>Garbage.</b> The JDK allocates an address for a datagram whose sender differs from the last one, which mostly
 * happens at a leader. A socket for each peer would avoid that, at a system call for each in every turn.
 *
 * <h2>A newer Aeron</h2>
 * {@link io.balsa.aeron.LibraryVersions} admits one minor release, since Balsa builds on parts of
 * {@code io.aeron.driver} that change between them:
 * <table class="striped">
 * <caption>Parts of Aeron's driver that Balsa builds on</caption>
 * <tr><th>class <th>builds on <th>assumes
 * <tr><td>{@code SendingSocket}, {@code ListeningSocket} <td>{@code SendChannelEndpoint},
 * {@code ReceiveChannelEndpoint} <td>every datagram passes the overridden methods; <b>any other way bypasses the
 * seal</b>
 * <tr><td>{@code SendFlow}, {@code ReceiveFlow} <td>{@code UnicastFlowControl}, {@code CongestionControl},
 * {@code NetworkPublication} <td>the driver calls them on the loop
 * <tr><td>{@code SocketBell} <td>{@code FeedbackDelayGenerator} <td>a retry's delay is asked for with each NAK
 * <tr><td>{@code LogAllocator} <td>the names of log files <td>an image's log exists before its congestion control
 * <tr><td>{@code EmbeddedAeron}, {@code AeronDefaults} <td>{@code MediaDriver.Context} <td>no thread is started, an
 * idle turn counts no work, and every property has a setter
 * </table>
 *
 * <p>The sources of Aeron 1.52 show what a port needs; it has not been run. Drop the call of
 * {@code asyncExecutorEnabled}, which is gone: its successor runs on the invoker's thread by itself. Logs are made by
 * that agent, in a later turn than the request, so check {@code Shortage} and {@code TermChange}. Begin at 1.52.2,
 * since the sender of 1.52.0 and 1.52.1 counts work while it is idle, which keeps the loop from sleeping.
 *
 * <h2>Loss and congestion</h2>
 * One layer repairs loss. The transport numbers its datagrams, the receiver reports which have arrived, and the sender
 * repeats all gaps of a window together. Raft sends an entry again only after a rejection, a broken connection, or when
 * the transport has let go of it and the answer is overdue. Its timers add the measured round trip.
 *
 * <p>The sender paces its datagrams within a congestion window. The window falls on a loss beside a queue, on heavy
 * loss, and when the queue exceeds 25 ms; so heartbeats, which have a window of their own, pass a full link.
 */
package io.balsa.aeron;
