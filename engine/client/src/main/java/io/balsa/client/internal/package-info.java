/**
 * Holds the threadless cores of the client and the port, and their messages. No API: any part may change.
 *
 * <p>A package uses only those in the rows below it, which {@code ArchitectureTest} checks:
 * <pre>
 *   admin          administration, built on both ends
 *   caller, port   the two ends of the protocol, which share only the rows below
 *   message        requests, answers and their bodies
 *   this package   quotas, a pool of threads, and the cancellation of futures
 * </pre>
 *
 * <p>To add an operation, name a {@link io.balsa.client.internal.message.PortOperation}, give each
 * {@link io.balsa.client.internal.port.ServedGroup} a handler for it, and ask it through
 * {@link io.balsa.client.internal.caller.Requester}. Groups, rights, the cluster id and failover are handled for it.
 *
 * <h2>Repetitions</h2>
 * A request has a {@link io.balsa.client.internal.message.Ticket}. {@code WatchedRequests} joins its copies at the
 * port, and cancels the handler's future when the caller has left; {@code KeepAliveSender} is the client's side. Jobs
 * of administration go without tickets, since a job outlives its caller and keeps its outcome for later requests.
 *
 * <p>A keep-alive tells the port which requests are still wanted, and the client which are under way. The client
 * repeats none of those while the member is in touch with a leader. Each request carries the highest index that the
 * client has seen, and a member that is behind it refuses.
 *
 * <p>The link may lose a message and keep its connection: at its bounds, when a peer takes nothing for too long, and
 * when it renews a publication. So each request has its own timer, and a live connection proves nothing of one.
 *
 * <h2>Threads</h2>
 * A lone call wakes four threads: the port's link, the member's loop, the client's link and the caller. The caller and
 * the loop send their short messages themselves, while the links sleep. Under load the links send, in fewer datagrams.
 * A query also passes the member's pool if it or the one before it runs beside another, or if its answer is long. That
 * spares the loop a wake-up or a copy. So does a long or waiting query, since code of the program may follow its look.
 *
 * <h2>Streams and keys</h2>
 * A remote client runs the {@code StreamAgent} of the members, and a port keeps nothing of a stream, so any member can
 * take any batch. Up to four batches are under way: a command leaves at once on a quiet stream, and in the next batch
 * on a busy one. The client's core has no thread to wake. A caller or the link's thread runs it, or leaves its task to
 * the thread that runs it already. A port takes as many commands of a stream as have replies of 8 MiB together, and
 * {@code AnswerRoom} holds batches back while the answers of all streams would exceed its memory.
 *
 * <p>Aeron finds a connection by the ids in a datagram and ignores its sender. So each client key has a stream id of
 * its own, the seal drops every other id under that key, and the subscription tells the port who asks.
 */
@NullMarked
package io.balsa.client.internal;

import org.jspecify.annotations.NullMarked;
