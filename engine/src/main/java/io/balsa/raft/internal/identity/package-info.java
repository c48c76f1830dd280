/**
 * Decides which directory is which member.
 *
 * <p>{@code PeerAddresses} holds where each peer is, and {@code Credentials}
 * whether its word counts. {@code StorageFence} shuts out directories that have had their time.
 * {@code HandshakeTimers} sends handshakes and {@code HandshakeReceiver} reads them.
 *
 * <h2>Reasons</h2>
 * <ul>
 * <li>A handshake names the leader and its address, so a new or wiped server needs to reach only one member. The answer
 * to a refused handshake names no incarnation; otherwise two servers misled by late ones would refuse each other for
 * ever.
 * <li>Only peers can detect an older copy of a directory. A start does not wait for all of them, because one dead node
 * would then keep another from voting.
 * </ul>
 *
 * <h2>Directories that are out</h2>
 * A directory is <i>out</i> once a committed membership, no older than its own, lacks its id or gives the id to another
 * directory. Each member judges that from handshakes, and a member that lags judges nobody out. It hears a removed
 * directory neither as candidate nor as leader. It drops all messages of a replaced one and sends it no entries, so
 * that log stays the evidence at every start. A rebuilt directory keeps a mark once its naming is committed. The mark
 * outlasts a crash in either durability mode, and goes when the directory's own log gives the id to another one.
 *
 * <p>Where a crash or a compaction has taken the proof, no node is stopped:
 * <ul>
 * <li>A directory whose naming may have been truncated can be the successor of the one that is listed. It is not heard
 * while that one serves. Otherwise it is sent the log or a snapshot, and gets the seat after six election timeouts in
 * which the listed directory has not greeted the leader.
 * <li>A founder is the first directory with its id. A member whose log, committed or not, lists only others for that id
 * does not hear it as candidate or leader, unless a listed member with a newer membership follows it.
 * </ul>
 *
 * <p>A node takes itself for out by its own log, or on the word of a directory that its log names. A founding whose log
 * names no other directory believes any member, and then follows nobody: two foundings reuse terms and indexes, so Log
 * Matching fails between them. For the same reason such a sole voter stops when another leader calls it. Its log holds
 * no evidence, so the storage keeps this verdict.
 *
 * <p>A compacted log counts as grown unless its directory founded the group alone, or it still begins with the
 * membership of a restore, which names no directory. Two foundings that have both grown cannot tell which was first,
 * and neither believes the other's verdict. They are not kept apart if an operator adds a member of one to the other:
 * it may follow that leader, and then stops at the first conflict with a committed entry.
 *
 * <p>docs/operations.md lists the cases in which a node that is out is not told.
 */
package io.balsa.raft.internal.identity;
