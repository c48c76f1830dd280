package io.balsa.raft.internal.identity;

import java.util.Arrays;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.internal.status.VersionRange;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.wire.Wish;

/**
 * Decides whose votes and acknowledgements count, from the peers' handshakes and the newest membership.
 *
 * <p>A peer must have the listed storage id: a directory that was wiped, or restored from a copy, has forgotten its
 * promises. It must also know the group's {@linkplain Levels level} and {@linkplain PeerVersions version}, or it could
 * acknowledge entries that it cannot read.
 */
public final class Credentials implements Rows.Table {
    /** Handshake flag, in the envelope's reserved field: the sender has sessions. */
    public static final long HAS_SESSIONS = 1;
    /** Handshake flag: the sender buffers {@link #MAX_BUFFERED} bytes of a snapshot. */
    public static final long HAS_SNAPSHOT_ROOM = 2;
    /**
     * Handshake flag: the sender's directory was formatted to found the group, and has replaced no other; see
     * {@link io.balsa.raft.spi.Storage#upgradesByItself}.
     */
    public static final long IS_FOUNDER = 4;
    /** Handshake flag: the sender takes a DigestQuestion and a DigestAnswer. */
    public static final long COMPARES_STATES = 1 << 20;
    /**
     * Handshake flag: the sender also stops, or refuses calls, for what a round finds. Only a leader of 2.0.0 reads it:
     * below level 10, its rounds bind only if all voters have the flag.
     */
    public static final long OBEYS_RULINGS = 1 << 21;
    /** The second byte of the flags is the level that the sender knows to be committed. */
    static final int LEVEL_SHIFT = 8;
    /** The most snapshot bytes that a receiver buffers. They pile up only if its disk stalls on a long, fast path. */
    public static final int MAX_BUFFERED = 16 << 20;
    /** A receiver without {@link #HAS_SNAPSHOT_ROOM} buffers this much. */
    static final int MIN_BUFFERED = 2 << 20;

    private final Links links;
    private final Configurations configurations;
    private final int ownLevel;
    private final VersionRange ownVersions;
    private final PeerVersions versions;
    private final FirstStates firstStates;
    private final int[] speaks = new int[Rows.MAX];
    private final boolean[] recovers = new boolean[Rows.MAX];
    private final boolean[] lacksSessions = new boolean[Rows.MAX];
    private final boolean[] hasSnapshotRoom = new boolean[Rows.MAX];
    private final boolean[] comparesStates = new boolean[Rows.MAX];
    private final int[] committedLevel = new int[Rows.MAX];
    private final short[] wish = new short[Rows.MAX];
    private final String[] address = new String[Rows.MAX];
    /** The storage id that the newest membership lists for each peer, by {@linkplain Rows row}. */
    private final long[] namedStoreId = new long[Rows.MAX];
    private int level = Levels.FIRST;
    private int version;
    private boolean hasChanged = true;

    /** {@code ownLevel} is the newest level that this member's program and storage know. */
    public Credentials(Links links, Configurations configurations, int ownLevel, VersionRange ownVersions) {
        this.ownLevel = ownLevel;
        this.ownVersions = ownVersions;
        versions = new PeerVersions(links.rows());
        firstStates = new FirstStates(links, configurations);
        this.links = links;
        this.configurations = configurations;
        links.rows().register(this);
    }

    @Override
    public void clear(int row) {
        speaks[row] = 0;
        recovers[row] = false;
        lacksSessions[row] = false;
        hasSnapshotRoom[row] = false;
        comparesStates[row] = false;
        committedLevel[row] = 0;
        wish[row] = Wish.NOTHING.value();
        address[row] = "";
        namedStoreId[row] = Membership.ANY_STORE;
    }

    /** Adopts the newest membership, and throws if this member is too old for its level or version. */
    public void configured(Members members) {
        Levels.requireKnown(members.level(), ownLevel);
        ownVersions.requireNotTooOld(members.version());
        hasChanged = true;
        level = members.level();
        version = members.version();
        Arrays.fill(namedStoreId, Membership.ANY_STORE);
        for (final Membership.Member member : members.membership().members()) {
            final int row = links.rowOf(member.id());
            if (row >= 0) {
                namedStoreId[row] = member.store();
            }
        }
    }

    /** Records the handshake of a peer's present incarnation. */
    void onHello(int row, int itsLevel, boolean itRecovers, Wish itsWish, String at) {
        hasChanged = true;
        speaks[row] = itsLevel;
        recovers[row] = itRecovers;
        wish[row] = itsWish.value();
        address[row] = at;
    }

    void onFlags(int row, long flags) {
        lacksSessions[row] = (flags & HAS_SESSIONS) == 0;
        hasSnapshotRoom[row] = (flags & HAS_SNAPSHOT_ROOM) != 0;
        comparesStates[row] = (flags & COMPARES_STATES) != 0;
        committedLevel[row] = (int) (flags >>> LEVEL_SHIFT) & 0xFF;
        if (isLevelCredible(row)) { // no leader sends this node the entry of a level that it does not know
            Levels.requireKnown(committedLevel[row], ownLevel);
        }
    }

    /** Records the versions of a peer's present incarnation, and throws if the group has left this program behind. */
    void onVersions(int row, PeerVersions.Claim claim) {
        versions.onHello(row, claim);
        if (isLevelCredible(row)) {
            ownVersions.requireNotTooOld(claim.committed());
        }
    }

    public PeerVersions versions() {
        return versions;
    }

    public FirstStates firstStates() {
        return firstStates;
    }

    VersionRange ownVersions() {
        return ownVersions;
    }

    /**
     * Returns whether to believe the level that this peer reports. An unlisted directory may belong to a second
     * founding.
     */
    private boolean isLevelCredible(int row) {
        final Members newest = (Members) configurations.newest();
        return newest.isEmpty()
            || newest.isMember(links.id(row)) && newest.isStoreOf(links.id(row), links.storeId(row));
    }

    /** Returns whether this peer's last handshake had {@link #COMPARES_STATES}. */
    public boolean comparesStates(int row) {
        return comparesStates[row];
    }

    /** Returns the level that this peer knows to be committed; 0 if it does not say. */
    int committedLevel(int row) {
        return committedLevel[row];
    }

    int ownLevel() {
        return ownLevel;
    }

    /** Returns how many unwritten bytes of a snapshot this peer buffers; it drops what exceeds them. */
    public int snapshotRoom(int row) {
        return hasSnapshotRoom[row] ? MAX_BUFFERED : MIN_BUFFERED;
    }

    /** Returns whether the last handshake of some member showed a state machine without sessions. */
    public boolean someMemberLacksSessions() {
        for (int row = 0; row < links.rows().count(); row++) {
            if (lacksSessions[row] && !links.isFree(row)
                && ((Members) configurations.newest()).isMember(links.id(row))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether this peer's votes and acknowledgements count. An unsafe recovery waives the check of its storage
     * id.
     */
    public boolean count(int row) {
        return canRead(row)
            && (namedStoreId[row] == Membership.ANY_STORE || namedStoreId[row] == links.storeId(row) || recovers[row]);
    }

    /** Returns whether this peer's program knows the group's level and version. */
    public boolean canRead(int row) {
        return (level == Levels.FIRST || speaks[row] >= level) && knowsVersion(row);
    }

    /** Returns whether this peer's program knows the group's version, which a group at level 1 has yet to choose. */
    public boolean knowsVersion(int row) {
        return level == Levels.FIRST || versions.of(row).range().contains(version);
    }

    /** Returns whether this peer's storage id differs from the listed one, outside an unsafe recovery. */
    public boolean isUnnamed(int row) {
        return namesAnother(row, links.storeId(row)) && !recovers[row];
    }

    /** Returns whether the newest membership lists a storage id other than {@code store} for this peer. */
    boolean namesAnother(int row, long store) {
        return namedStoreId[row] != Membership.ANY_STORE && namedStoreId[row] != store;
    }

    /** Returns whether a handshake or a membership has arrived since {@link #markRead}. */
    boolean hasChanged() {
        return hasChanged;
    }

    /** Notes that the changes were handled; {@code all} is false if some were left for later. */
    void markRead(boolean all) {
        hasChanged = !all;
    }

    /** Returns the newest level that this peer's program and storage know. An own {@code Storage} may name any. */
    public int speaks(int row) {
        return speaks[row];
    }

    /** Returns the address in this peer's handshake; empty if it has none. */
    String address(int row) {
        return address[row];
    }

    Wish wish(int row) {
        return Wish.get(wish[row]);
    }
}
