/**
 * Keeps track of the other members and writes messages to them.
 *
 * <p>{@code Links} holds the known incarnation of each peer, {@code PeerAddresses} where it is, and {@code Credentials}
 * whether its word counts. {@code Seats} shuts out directories that have had their time.
 * {@code HandshakeTimers} sends handshakes and {@code HandshakeReceiver} reads them.
 * {@code Outbox} encodes all messages, and {@code Window} bounds the entries under way.
 *
 * <h2>Reasons</h2>
 * <ul>
 * <li>A handshake names the leader and its address, so a new or wiped server needs to reach only one member. The answer
 * to a refused handshake names no incarnation; otherwise two servers misled by late ones would refuse each other for
 * ever.
 * <li>Only peers can detect an older copy of a directory. A start does not wait for all of them, because one dead node
 * would then keep another from voting.
 * </ul>
 */
package io.balsa.raft.internal.peer;
