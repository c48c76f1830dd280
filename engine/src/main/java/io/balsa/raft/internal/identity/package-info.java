/**
 * Decides which directory is which member, by the handshake. docs/glossary.md defines the terms.
 *
 * <p>{@code HandshakeTimers} sends handshakes, {@code Introduction} fills them, and {@code HandshakeReceiver} reads
 * them. {@code PeerAddresses} keeps each peer's address, and {@code Credentials} decides whether its votes and
 * acknowledgements count. {@code StorageFence} fences storage that was removed or replaced. On the leader,
 * {@code Registrar} records storage ids and addresses in the membership, and {@code Upgrades} decides on the level.
 * {@code MembershipReplay} keeps a follower that catches up from connecting to former members.
 * {@code MissingVotes} reports voters that never vote, and {@code Reinstatement} restores their right to vote.
 * {@code RecoveryAdvice} names the steps to an unsafe recovery.
 *
 * <h2>Reasons</h2>
 * <ul>
 * <li>A handshake names the leader and its address, so a new or wiped server needs to reach only one member. The answer
 * to a refused handshake names no incarnation; otherwise two servers misled by late ones would refuse each other for
 * ever.
 * <li>Only peers can detect an older copy of a directory. A start does not wait for all of them, because one dead
 * member would then keep another from voting.
 * </ul>
 *
 * <h2>Directories that are out</h2>
 * A directory gets a random <i>storage id</i> when it is formatted. Its <i>naming</i> is the membership entry that
 * first lists that id. It is <i>out</i> once a committed membership, at least as new as its own, lacks its member or
 * lists another storage id for it. Each member judges that from handshakes; one that lags fences no peer.
 * <ul>
 * <li>A removed directory is ignored as candidate and as leader.
 * <li>A replaced directory is ignored altogether. It is sent no entries, so its log proves that it is out at every
 * start.
 * <li>A rebuilt directory stores a flag once its naming is committed. The flag survives a crash in either durability
 * mode, and is cleared when the directory's own log lists another storage id.
 * </ul>
 *
 * <p>A crash or a compaction can destroy the proof. No member is stopped then:
 * <ul>
 * <li>A directory whose naming may have been truncated can be the successor of the listed one. It is ignored while the
 * listed one is active. Otherwise it is sent the log or a snapshot, and its storage id is listed after six election
 * timeouts without a handshake from the listed one to the leader.
 * <li>A founder is the first directory of its member. If a log, committed or not, lists only other storage ids for
 * that member, the founder is ignored as candidate and as leader. The exception is one that a listed member with a
 * newer membership follows.
 * </ul>
 *
 * <h2>Second foundings</h2>
 * {@code FoundingId} refuses a node that states another id of the founding, and {@code OtherGroups} answers and reports
 * it. Neither side stops, unless it is a sole founder at the address of the other's member. The rules below are for
 * peers that state no id: empty directories, and groups without one, as below level 8.
 *
 * <p>A member learns that it is out from its own log, or from a directory that its log lists. A founding whose log
 * lists no other directory has not <i>grown</i>. It accepts a removal notice from any member, and then follows no
 * leader: two foundings reuse terms and indexes, so Log Matching fails between them. For the same reason such a sole
 * voter stops when another leader sends it entries. Its log cannot show any of this, so the storage keeps a flag.
 *
 * <p>A compacted log counts as grown, unless its directory founded the group alone or it still begins with the
 * membership of a restore, which lists no storage id. Two grown foundings cannot tell which was first, and ignore each
 * other's notices. If an operator adds a member of one to the other, it may follow that leader, and then stops at the
 * first conflict with a committed entry.
 *
 * <p>Hosted members also compare their founders: {@code FoundingFence} keeps foundings on different hosts apart, grown
 * or not. {@code MissingFounders} names the founders for which any new group waits.
 *
 * <p>docs/members.md lists the cases in which a member that is out is not told.
 */
package io.balsa.raft.internal.identity;
