/**
 * Decides who a client is and what it may do. {@code Permissions} checks the requests of one connection,
 * {@code PasswordChecks} paces logins, and {@code ReplicatedUsers} reads and changes the users by way of the leader.
 * Internal to the server.
 */
package io.balsa.kv.server.access;
