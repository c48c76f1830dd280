/**
 * Decides who a client is and what it may do. {@code Permissions} checks the requests of one connection,
 * {@code PasswordChecks} paces logins, and {@code ReplicatedUsers} reads and changes the users by way of the leader.
 * Internal to the server.
 *
 * <h2>Passwords</h2>
 * The node that receives a password hashes it. Only the first login with a password at a node pays for the hash.
 * Balsa's own clients find the leader before they log in, so a call pays once.
 */
package io.balsa.kv.server.access;
