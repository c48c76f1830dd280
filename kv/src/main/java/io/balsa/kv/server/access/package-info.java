/**
 * Decides who a client is and what it may do. {@code Permissions} checks the requests of one connection,
 * {@code PasswordChecks} paces logins, and {@code ReplicatedUsers} reads and changes the users by way of the leader.
 * Internal to the server.
 *
 * <h2>Without a leader</h2>
 * A restarted node goes by the users of its snapshot or its last clean stop, whichever is newer, once it has restored
 * that state. So an open store stays open. In two cases the node needs a leader first:
 * <ul>
 * <li>Its log holds a later change of users, as it may after a crash. {@code balsa snapshot take} after such a change
 * avoids this.
 * <li>It has a cluster key, and joins a group with an empty directory.
 * </ul>
 *
 * <p>Until then the node answers logins, stale reads and requests for snapshots with {@code -UNAVAILABLE}, and if it
 * has a cluster key it shows its status only to its own host. A node that knows its users to be outdated also refuses
 * logins until it has caught up.
 *
 * <p>Holders of the cluster key are always served, also after a lost majority.
 *
 * <h2>Passwords</h2>
 * The node that receives a password hashes it. Only the first login with a password at a node pays for the hash.
 * Balsa's own clients find the leader before they log in, so a call pays once.
 */
package io.balsa.kv.server.access;
