package io.balsa.raft;

import java.util.Arrays;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.Rows;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.wire.Wish;

/**
 * Whose votes and acknowledgements count here. The newest configuration names the directory of each member: what comes
 * from another one, which was wiped or is a copy restored elsewhere, remembers nothing that was promised. And it names
 * a level: what comes from an older program counts no more, since it could not read what it were to acknowledge.
 */
final class Credentials implements Rows.Table {
    /** In the reserved field of an envelope, which older programs ignore: the sender has sessions. */
    static final long HAS_SESSIONS = 1;
    /** In the same field: the sender buffers {@link SnapshotReceiver#MOST_BUFFERED} bytes of a snapshot. */
    static final long HAS_SNAPSHOT_ROOM = 2;

    private final Links links;
    private final Configurations configurations;
    private final int[] speaks = new int[Rows.MAX];
    private final boolean[] recovers = new boolean[Rows.MAX];
    private final long[] configurationIndex = new long[Rows.MAX];
    private final boolean[] lacksSessions = new boolean[Rows.MAX];
    private final boolean[] hasSnapshotRoom = new boolean[Rows.MAX];
    private final short[] wish = new short[Rows.MAX];
    private final String[] address = new String[Rows.MAX];
    /** What the newest configuration says. */
    private final long[] namedStore = new long[Rows.MAX];
    private int level = 1;
    private boolean news = true;

    Credentials(Links links, Configurations configurations) {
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
        configurationIndex[row] = 0;
        wish[row] = Wish.NOTHING.value();
        address[row] = "";
        namedStore[row] = Membership.ANY_STORE;
    }

    /** This configuration counts from now on. */
    void configured(Members members) {
        news = true;
        level = members.level();
        Arrays.fill(namedStore, Membership.ANY_STORE);
        for (final Membership.Member member : members.membership().members()) {
            final int row = links.rowOf(member.id());
            if (row >= 0) {
                namedStore[row] = member.store();
            }
        }
    }

    /** The present run of a peer has said this of itself. */
    void onHello(int row, int itSpeaks, boolean itRecovers, long itsConfigurationIndex, Wish itsWish, String at) {
        news = true;
        speaks[row] = itSpeaks;
        recovers[row] = itRecovers;
        configurationIndex[row] = itsConfigurationIndex;
        wish[row] = itsWish.value();
        address[row] = at;
    }

    /** A greeting of this peer carried these flags. */
    void onFlags(int row, long flags) {
        lacksSessions[row] = (flags & HAS_SESSIONS) == 0;
        hasSnapshotRoom[row] = (flags & HAS_SNAPSHOT_ROOM) != 0;
    }

    /** How many unwritten bytes of a snapshot this peer buffers; it drops what exceeds them. */
    int snapshotRoom(int row) {
        return hasSnapshotRoom[row] ? SnapshotReceiver.MOST_BUFFERED : SnapshotReceiver.LEAST_BUFFERED;
    }

    /** Whether the last greeting of some member showed a state machine without sessions. */
    boolean someMemberLacksSessions() {
        for (int row = 0; row < links.rows().count(); row++) {
            if (lacksSessions[row] && !links.isFree(row)
                && ((Members) configurations.newest()).isMember(links.id(row))) {
                return true;
            }
        }
        return false;
    }

    /** Whether what this peer promises counts. One that recovers unsafely counts whatever directory it has left. */
    boolean count(int row) {
        return knowsLevel(row)
            && (namedStore[row] == Membership.ANY_STORE || namedStore[row] == links.storeId(row) || recovers[row]);
    }

    /** Whether this peer's program can read what is written here. */
    boolean knowsLevel(int row) {
        return level == 1 || speaks[row] >= level;
    }

    /** Whether a committed configuration has removed this peer, and it holds no newer one. */
    boolean isRemoved(int row, long commitIndex) {
        final long newest = configurations.newestIndex();
        return newest > 0 && newest >= configurationIndex[row] && newest <= commitIndex && wish(row) == Wish.NOTHING
            && !((Members) configurations.newest()).isMember(links.id(row));
    }

    /** Whether a greeting or the configuration has changed since somebody compared them, see {@link #areRead}. */
    boolean haveNews() {
        return news;
    }

    /** @param all false if something was put off */
    void areRead(boolean all) {
        news = !all;
    }

    int speaks(int row) {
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
