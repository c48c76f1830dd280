package io.balsa.raft.internal.identity;

import java.util.Arrays;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.wire.Wish;

/**
 * Whose votes and acknowledgements count here. The newest configuration names the directory of each member: what comes
 * from another one, which was wiped or is a copy restored elsewhere, remembers nothing that was promised. And it names
 * a level: what comes from an older program counts no more, since it could not read what it were to acknowledge.
 */
public final class Credentials implements Rows.Table {
    /** In the reserved field of an envelope, which older programs ignore: the sender has sessions. */
    public static final long HAS_SESSIONS = 1;
    /** In the same field: the sender buffers {@link #MOST_BUFFERED} bytes of a snapshot. */
    public static final long HAS_SNAPSHOT_ROOM = 2;
    /** In the same field: the directory {@link io.balsa.raft.spi.Storage#upgradesByItself} and has replaced none. */
    public static final long IS_FOUNDER = 4;
    /** The second byte of the same field is the level that the sender knows to be committed; 0 in older programs. */
    static final int LEVEL_SHIFT = 8;
    /** The most unwritten bytes. They gather only when the disk stalls while a long, fast path is full. */
    public static final int MOST_BUFFERED = 16 << 20;
    /** Receivers of all versions buffer this much. */
    static final int LEAST_BUFFERED = 2 << 20;

    private final Links links;
    private final Configurations configurations;
    private final int ownLevel;
    private final int[] speaks = new int[Rows.MAX];
    private final boolean[] recovers = new boolean[Rows.MAX];
    private final boolean[] lacksSessions = new boolean[Rows.MAX];
    private final boolean[] hasSnapshotRoom = new boolean[Rows.MAX];
    private final boolean[] isFounder = new boolean[Rows.MAX];
    private final int[] committedLevel = new int[Rows.MAX];
    private final short[] wish = new short[Rows.MAX];
    private final String[] address = new String[Rows.MAX];
    /** What the newest configuration says. */
    private final long[] namedStoreId = new long[Rows.MAX];
    private int level = Levels.FIRST;
    private boolean hasChanged = true;

    /** Takes as {@code ownLevel} the newest level that this node's program and storage know. */
    public Credentials(Links links, Configurations configurations, int ownLevel) {
        this.ownLevel = ownLevel;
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
        isFounder[row] = false;
        committedLevel[row] = 0;
        wish[row] = Wish.NOTHING.value();
        address[row] = "";
        namedStoreId[row] = Membership.ANY_STORE;
    }

    /** This configuration counts from now on. */
    public void configured(Members members) {
        Levels.requireKnown(members.level(), ownLevel);
        hasChanged = true;
        level = members.level();
        Arrays.fill(namedStoreId, Membership.ANY_STORE);
        for (final Membership.Member member : members.membership().members()) {
            final int row = links.rowOf(member.id());
            if (row >= 0) {
                namedStoreId[row] = member.store();
            }
        }
    }

    /** The present run of a peer has said this of itself. */
    void onHello(int row, int itSpeaks, boolean itRecovers, Wish itsWish, String at) {
        hasChanged = true;
        speaks[row] = itSpeaks;
        recovers[row] = itRecovers;
        wish[row] = itsWish.value();
        address[row] = at;
    }

    /** A greeting of this peer carried these flags. */
    void onFlags(int row, long flags) {
        lacksSessions[row] = (flags & HAS_SESSIONS) == 0;
        hasSnapshotRoom[row] = (flags & HAS_SNAPSHOT_ROOM) != 0;
        isFounder[row] = (flags & IS_FOUNDER) != 0;
        committedLevel[row] = (int) (flags >>> LEVEL_SHIFT) & 0xFF;
        if (speaksForTheGroup(row)) { // no leader sends this node the entry of a level that it does not know
            Levels.requireKnown(committedLevel[row], ownLevel);
        }
    }

    /** Another directory with a member's id may belong to a second founding, whose level says nothing here. */
    private boolean speaksForTheGroup(int row) {
        final Members newest = (Members) configurations.newest();
        return newest.isEmpty()
            || newest.isMember(links.id(row)) && newest.isStoreOf(links.id(row), links.storeId(row));
    }

    boolean isFounder(int row) {
        return isFounder[row];
    }

    /** Returns the level that this peer knows to be committed; 0 if it does not say. */
    int committedLevel(int row) {
        return committedLevel[row];
    }

    int ownLevel() {
        return ownLevel;
    }

    /** How many unwritten bytes of a snapshot this peer buffers; it drops what exceeds them. */
    public int snapshotRoom(int row) {
        return hasSnapshotRoom[row] ? MOST_BUFFERED : LEAST_BUFFERED;
    }

    /** Whether the last greeting of some member showed a state machine without sessions. */
    public boolean someMemberLacksSessions() {
        for (int row = 0; row < links.rows().count(); row++) {
            if (lacksSessions[row] && !links.isFree(row)
                && ((Members) configurations.newest()).isMember(links.id(row))) {
                return true;
            }
        }
        return false;
    }

    /** Whether what this peer promises counts. One that recovers unsafely counts whatever directory it has left. */
    public boolean count(int row) {
        return knowsLevel(row)
            && (namedStoreId[row] == Membership.ANY_STORE || namedStoreId[row] == links.storeId(row) || recovers[row]);
    }

    /** Whether this peer's program can read what is written here. */
    public boolean knowsLevel(int row) {
        return level == Levels.FIRST || speaks[row] >= level;
    }

    /** Whether this peer's directory is another than the one that counts for its id. */
    public boolean isUnnamed(int row) {
        return namesAnother(row, links.storeId(row)) && !recovers[row];
    }

    /** Whether the newest configuration gives this peer's id to another directory than that one. */
    boolean namesAnother(int row, long store) {
        return namedStoreId[row] != Membership.ANY_STORE && namedStoreId[row] != store;
    }

    /** Whether a greeting or the configuration has changed since somebody compared them, see {@link #markRead}. */
    boolean hasChanged() {
        return hasChanged;
    }

    /** @param all false if something was put off */
    void markRead(boolean all) {
        hasChanged = !all;
    }

    /** Returns the newest level that this peer's program knows. */
    public int speaks(int row) {
        return speaks[row];
    }

    /** Where it says that it is to be found; empty where it does not. */
    String address(int row) {
        return address[row];
    }

    Wish wish(int row) {
        return Wish.get(wish[row]);
    }
}
