/**
 * Moves the bytes of clients, and knows nothing of their commands. A {@code SocketLoop} watches many
 * {@code ClientSocket}s on one thread; {@code TlsLayer} encrypts for one of them. A
 * {@code ClientBudget} shares memory among them. Internal to the server.
 *
 * <h2>Reasons</h2>
 * <ul>
 * <li>One thread serves many connections, since a virtual thread for each costs several wake-ups for every command. A
 * connection moves to a virtual thread only while it waits for another node or a slow client.
 * </ul>
 *
 * <h2>Stalled clients</h2>
 * When memory is short, the client that has been stalled longest loses its connection. A client is stalled when it
 * <ul>
 * <li>has left a reply unread for 1 s, or for up to 6 s while it goes on sending;
 * <li>has been silent for 5 s in the middle of a request or a transaction; or
 * <li>holds memory in or behind a blocking command.
 * </ul>
 *
 * <p>Writes and transactions take the memory for their replies before they go into the log, and a pipeline goes there
 * in parts whose replies fit. A reply can still be longer than expected, as that of a script is. Once such replies
 * reach 1.25 times the bound on waiting replies (40 MiB with the default heap), a client that stops reading for 50 ms
 * counts as stalled. Above 1.75 times the bound (56 MiB), the client that holds the most bytes loses its connection
 * although it reads.
 */
package io.balsa.kv.server.net;
