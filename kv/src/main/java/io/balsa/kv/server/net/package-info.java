/**
 * Moves the bytes of clients, and knows nothing of their commands. A {@code SocketLoop} watches many
 * {@code ClientSocket}s on one thread; {@code TlsLayer} encrypts for one of them. A
 * {@code ClientBudget} shares memory among them. Internal to the server.
 *
 * <h2>Reasons</h2>
 * <ul>
 * <li>One thread serves many connections, since a virtual thread for each costs several wake-ups for every command. A
 * connection moves to a virtual thread only while it waits for another node or a slow client.
 * <li>Writes and transactions take the memory for their replies before they go into the log, and a pipeline goes there
 * in parts whose replies fit. docs/clients.md says which client loses its connection when memory is short.
 * </ul>
 */
package io.balsa.kv.server.net;
