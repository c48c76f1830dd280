/**
 * Serves RESP clients beside a Raft node. For other packages of this module.
 *
 * <p>{@link io.balsa.kv.server.RespServer} accepts connections and wires the packages below. Each of those uses only
 * the ones listed before it, and {@code Replica}, {@code Protection} and {@code StatusText}.
 * <pre>
 * net         sockets, TLS and the threads that serve them
 * route       brings requests to the node that can answer them, exactly once and in order
 * access      logins, users and rights
 * admin       members, snapshots, Sentinel and WAIT
 * pubsub      channels and their subscribers
 * connection  one client's requests, from its bytes to its replies
 * </pre>
 */
package io.balsa.kv.server;
