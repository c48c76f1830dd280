/**
 * Carries Raft frames over Aeron UDP, with an embedded media driver and without a thread of its own.
 *
 * <p>This package has the API. The other classes named here are below {@code io.balsa.aeron.internal}, or in
 * {@code io.balsa.aeron.shared}.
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
 * round trip. A sender to a loopback address keeps Aeron's static window and NAKs. If a forwarder takes its datagrams
 * to another host, {@code NakPace} limits those NAKs.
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
 * <p>The receiver reports which datagrams have arrived, and the sender repeats all gaps of a window together. The
 * window falls on a loss beside a queue, on heavy loss, and on a long queue. Raft sends an entry again only after a
 * rejection, a broken connection, or when the transport has let go of it and the answer is overdue. Its timers add the
 * measured round trip.
 *
 * <p>A member's {@code RunWriter} gathers the datagrams that window and pace have admitted and the gate has sealed, and
 * sends each run by one system call. A run waits at most until the end of the same {@code doWork()}, unless the socket
 * is full. Its {@code RunReader} reads a run by one call, and {@code RunCuts} finds the datagrams in it.
 * {@code CarriedReports} puts reports in front of the data that goes the same way. {@code StatusPace} thins out the
 * status messages of idle members.
 *
 * <p><b>Offload.</b> A run has up to 64 datagrams or 65,507 bytes ({@code UDP_SEGMENT}, {@code UDP_GRO}). If a peer
 * falls silent or misses many datagrams, it gets single ones for a while. Only when that has helped three times in a
 * row does the offload pause for long, so a peer that was down causes no warning. A peer that stalls for about a second
 * three times in quick succession looks like a path that drops runs.
 *
 * <p><b>Acknowledgements.</b> A receiver reports within about a millisecond. A report takes its own datagram if Raft's
 * answer is slow, a datagram is missing, or the peer takes no carried reports. A status message also leaves every 50
 * ms, and keeps the sender connected for a second. After an idle second, members send it about every 100 ms for control
 * frames and every 200 ms for entries. Traffic, a gap, a silent sender or a new source address restores the 50 ms.
 *
 * <p><b>Threads.</b> None. The driver runs in invoker mode with its executor off; the thread that calls
 * {@link io.balsa.aeron.AeronTransport#doWork} is sender, receiver and conductor in turn. On few cores a wake-up costs
 * more than all of Aeron's work. Nothing here may block, so names are looked up before the loop starts, and later on
 * short-lived threads. After a sleep, a {@code ShortTurn} serves what has woken the loop before Aeron's timers.
 *
 * <p><b>Addresses.</b> A peer's publications are opened when it is located, and closed when it is forgotten. They are
 * reopened when its address changes, and the frames on their way are lost. Its name is looked up again while it is
 * unconnected, and while the engine does not hear it. A socket without replies is replaced beneath its publications
 * ({@code SocketRenewal}). The sender also renews an unanswered publication, because a receiver that once had no memory
 * for a session ignores it permanently. Datagrams are long for a peer on this host, and within
 * {@link io.balsa.aeron.AeronConfig#mtu} for any other.
 *
 * <p><b>Crashes.</b> Sending sockets are connected, so the system tells them of ICMP's "port unreachable".
 * {@code PortWatch} confirms that by a probe, and so gives members and clients their crash hints.
 *
 * <p><b>Memory.</b> The driver's buffers are files in shared memory, allocated in full before they are used, so a full
 * file system gives an error instead of a bus error. A driver or a later log that finds no room goes to a private
 * folder on disk. The {@link io.balsa.aeron.Profile} counts the buffers for snapshots to and from every peer, though
 * they exist only during a transfer. Under load on a long path, terms grow up to 32 MiB.
 * Only a client's driver leaves out unused pages ({@code SparseDriver}). A port admits clients by {@code ClientRoom}.
 *
 * <p><b>Trust.</b> Aeron neither encrypts nor authenticates. With a {@link io.balsa.aeron.ClusterKey}, a gate between
 * each socket and the driver seals whole datagrams, Aeron's own included, so the driver reads only what a holder of the
 * key has sent. A dropped datagram is a lost one to Aeron. {@code internal.seal} has the gates and their handshake.
 *
 * <p><b>Clients.</b> A {@code RequestLink} carries requests outside Raft, on its own driver and thread.
 * As a client port it has one subscription for each {@link io.balsa.aeron.ClientKey}, whose stream id is derived from
 * the key. The gate drops a datagram whose stream is another key's, so the subscription tells who asks.
 *
 * <p><b>Garbage.</b> The JDK allocates an address for a datagram whose sender differs from the last one, which mostly
 * happens at a leader. A socket for each peer would avoid that, at a system call for each in every turn.
 *
 * <h2>A newer Aeron</h2>
 * {@code LibraryVersions} admits one minor release, since Balsa builds on parts of
 * {@code io.aeron.driver} that change between them:
 * <table class="striped">
 * <caption>Parts of Aeron's driver that Balsa builds on</caption>
 * <tr><th>class <th>builds on <th>assumes
 * <tr><td>{@code SendingSocket}, {@code ListeningSocket} <td>{@code SendChannelEndpoint},
 * {@code ReceiveChannelEndpoint} <td>every datagram passes the overridden methods; <b>any other way bypasses the
 * seal</b>
 * <tr><td>{@code SendingSocket}, {@code DriverParts} <td>{@code ControlTransportPoller}, its package-private getter
 * <td>an endpoint can open its channel again between two turns
 * <tr><td>{@code SendingSocket} <td>{@code RttMeasurementFlyweight} <td>a receiver answers it for a known session
 * <tr><td>{@code SendFlow}, {@code ReceiveFlow} <td>{@code UnicastFlowControl}, {@code CongestionControl},
 * {@code NetworkPublication} <td>the driver calls them on the loop
 * <tr><td>{@code Backlogs} <td>the package-private {@code NetworkPublication.send}, if it is there <td>it may be called
 * between two turns
 * <tr><td>{@code ShortTurn} <td>{@code DataTransportPoller}, by its package-private getter, if that is there <td>it may
 * be called between two turns, and a subscriber can read its frames at once
 * <tr><td>{@code RunCuts} <td>the frames on the wire <td>a datagram holds one control frame, or adjacent frames of a
 * term; padding travels as its header
 * <tr><td>{@code SocketBell} <td>{@code FeedbackDelayGenerator} <td>a retry's delay is asked for with each NAK
 * <tr><td>{@code LogAllocator}, {@code MappedLog} <td>{@code LogFactory}, its package-private setter, {@code RawLog}
 * <td>the layout of a log; an image's log exists before its congestion control
 * <tr><td>{@code DriverStart} <td>the context's package-private getters of its two pollers <td>a failed launch leaves
 * only their selectors open
 * <tr><td>{@code EmbeddedAeron}, {@code AeronDefaults} <td>{@code MediaDriver.Context} <td>no thread is started, an
 * idle turn counts no work, and every property has a setter
 * </table>
 *
 * <p>The sources of Aeron 1.52 show what a port needs. Drop the call of
 * {@code asyncExecutorEnabled}, which is gone: its successor runs on the invoker's thread by itself. Logs are made by
 * that agent, in a later turn than the request, so check {@code Shortage} and {@code TermChange}. Begin at 1.52.2,
 * since the sender of 1.52.0 and 1.52.1 counts work while it is idle, which keeps the loop from sleeping. On 1.54.4,
 * dropping that call is not enough: client links get no answers, and {@code AeronDefaults} lacks new properties.
 */
package io.balsa.aeron;
