/**
 * Serves RESP clients beside a Raft node. For other packages of this module.
 *
 * <p>{@link io.balsa.kv.server.RespServer} accepts connections and wires the packages below. Each of those uses only
 * the ones listed before it, and {@code Replica}, {@code Protection} and {@code StatusText}.
 * <pre>
 * net         sockets, TLS and the threads that serve them
 * route       the route of a call, the route to this member, and the limits of level and memory
 * forward     the routes from a follower to the leader
 * script      runs scripts at the leader; does not use forward
 * pipeline    chooses routes and retries, so that requests take effect exactly once and in order
 * access      logins, users and rights
 * admin       members, snapshots, Sentinel and WAIT
 * pubsub      channels and their subscribers
 * connection  one client's requests, from its bytes to its replies
 * </pre>
 *
 * <h2>Threads</h2>
 * Virtual threads share a few carriers, and one gives its carrier up only when it waits.
 * <table class="striped">
 * <tr><th>work <th>thread <th>why
 * <tr><td>the store's sockets <td>platform, in selector loops <td>a virtual thread for each connection costs several
 * wake-ups a command
 * <tr><td>the store's requests that wait: retries, long forwarded requests, blocking commands, handshakes, slow clients
 * <td>virtual <td>thousands may wait at once
 * <tr><td>the leader's scripts <td>one virtual thread, while scripts come <td>each builds on the one before
 * <tr><td>a follower's senders to the leader <td>platform, and virtual beyond 16 <td>few carry the short requests of
 * all clients
 * <tr><td>the store's long computations, such as password hashes <td>platform <td>they would keep a carrier
 * </table>
 *
 * <p>A node has one socket loop for every four processors, from one to four.
 */
package io.balsa.kv.server;
