package io.balsa.raft.core;

import static io.balsa.raft.core.Message.ack;
import static io.balsa.raft.core.Message.append;
import static io.balsa.raft.core.Server.HEARTBEAT_MS;
import static io.balsa.raft.core.Server.TIMEOUT_MS;
import static io.balsa.raft.core.Server.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** What a server says of its place in the group, and what it learns of that from handshakes. */
class BelongingTest {
    private static final long TERM = 2;
    private static final long OTHER_STORE = 77;

    private final Map<Roster.Place, Roster> said = new HashMap<>();

    /** Servers 1, 2 and 3 vote; {@code storeOfThird} is the directory of server 3. */
    record Naming(long storeOfThird) implements Rostered {
        @Override
        public Roster roster() {
            return Roster.of(1, 2, 3);
        }

        @Override
        public boolean knowsStoreOf(int server) {
            return true;
        }

        @Override
        public boolean isStoreOf(int server, long storeId) {
            return storeId == (server == 3 ? storeOfThird : server);
        }

        @Override
        public Configuration joint() {
            return this;
        }

        @Override
        public Configuration settled() {
            return this;
        }
    }

    /** Server 3, whose id the committed entry 1 gives to another directory. */
    private Server replaced() {
        final Server s3 = server(3).foundedBy(3, said).hears(append(1, TERM));
        s3.core().onSnapshotInstalled(1, TERM, 1, new Naming(OTHER_STORE));
        return s3;
    }

    /** The same, and entry 2, which is not known to be committed, names its own directory. */
    private Server namedInPlaceOfAnother() {
        said.put(new Roster.Place(2, TERM), Roster.of(1, 2, 3));
        return replaced().hears(append(1, TERM).after(1, TERM).entries(TERM));
    }

    private Server leader() {
        return server(1).foundedBy(3, said).withNoOp().leadingTerm(TERM).persists().hears(ack(2, 1), ack(3, 1));
    }

    @Test
    @DisplayName("a newcomer asks to join until its log names it as a voter; a founder never does")
    void aNewcomerAsksToJoinUntilItIsNamed() {
        assertFalse(server(3).core().belonging().asksToJoin());
        said.put(new Roster.Place(1, TERM), Roster.of(1, 2, 3, 4));
        final Server s4 = server(4).of(4).foundedBy(3, said).hears(append(1, TERM));
        assertTrue(s4.core().belonging().asksToJoin());
        s4.hears(append(1, TERM).entries(TERM));
        assertFalse(s4.core().belonging().asksToJoin());
    }

    @Test
    @DisplayName("a follower has a leader for one election timeout after it heard it")
    void aLeaderIsHeardForOneTimeout() {
        final Server s3 = server(3).inTerm(TERM);
        final Belonging belonging = s3.core().belonging();
        assertTrue(belonging.lacksLeader());
        assertEquals(RaftState.NOBODY, belonging.leaderHeard());
        final long endNs = s3.hears(append(2, TERM)).nowNs() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
        s3.core().onCycle(endNs - 1);
        assertFalse(belonging.lacksLeader());
        assertEquals(2, belonging.leaderHeard());
        s3.core().onCycle(endNs);
        assertTrue(belonging.lacksLeader());
        assertEquals(RaftState.NOBODY, belonging.leaderHeard());
    }

    @Test
    @DisplayName("a leader lacks no leader, and follows none")
    void aLeaderFollowsNobody() {
        final Belonging belonging = leader().core().belonging();
        assertFalse(belonging.lacksLeader());
        assertEquals(RaftState.NOBODY, belonging.leaderHeard());
    }

    @Test
    @DisplayName("a second founding is out, and neither campaigns nor follows")
    void aSecondFoundingTakesNoPart() {
        final Server s3 = server(3);
        final Belonging belonging = s3.core().belonging();
        assertFalse(belonging.isSecondFounding());
        assertFalse(belonging.isOut());
        belonging.onSecondFounding();
        s3.hears(append(1, TERM).entries(TERM)).waits(10 * TIMEOUT_MS).saysNothing();
        assertTrue(belonging.isSecondFounding());
        assertTrue(belonging.isOut());
    }

    @Test
    @DisplayName("a directory whose id belongs to another one awaits its naming if it never had one, else it is out")
    void onlyADirectoryThatWasNeverNamedAwaitsItsNaming() {
        final Belonging fresh = server(3).onAnotherDirectory().core().belonging();
        assertFalse(fresh.wasNamed());
        assertTrue(fresh.awaitsNaming());
        assertFalse(fresh.isOut());
        final Belonging former = replaced().core().belonging();
        assertTrue(former.wasNamed());
        assertFalse(former.awaitsNaming());
        assertTrue(former.isOut());
    }

    @Test
    @DisplayName("a naming in place of another directory is open until it is committed; then the storage must keep it")
    void aNamingIsOpenUntilItIsCommitted() {
        final Server s3 = namedInPlaceOfAnother();
        final Belonging belonging = s3.core().belonging();
        assertTrue(belonging.isNamingOpen());
        assertFalse(belonging.isNamingToBeKept());
        s3.hears(append(1, TERM).after(2, TERM).commit(2));
        assertFalse(belonging.isNamingOpen());
        assertTrue(belonging.isNamingToBeKept());
    }

    @Test
    @DisplayName("a naming that the storage has kept is not open, although the commit index does not reach it")
    void aNamingThatWasKeptIsNotOpen() {
        final Belonging belonging = namedInPlaceOfAnother().committed(1).core().belonging();
        belonging.onNamingKept(false);
        assertTrue(belonging.isNamingOpen());
        belonging.onNamingKept(true);
        assertFalse(belonging.isNamingOpen());
    }

    @Test
    @DisplayName("a group of one whose founding the log does not show may have grown, unless it was founded alone")
    void aGroupThatWasFoundedAloneHasNotGrown() {
        final Belonging belonging = server(1).of(1).core().belonging();
        assertTrue(belonging.mayHaveGrown());
        belonging.onFoundedAlone();
        assertFalse(belonging.mayHaveGrown());
    }

    @Test
    @DisplayName("the handshake of a newcomer that has no row changes nothing")
    void aNewcomerWithoutARowIsIgnored() {
        leader().forgets().hears(new Message.Handshake(9, true)).saysNothing().hasRole(Role.LEADER);
    }

    @Test
    @DisplayName("a removed server is sent no more once it has another storage id; a member still is")
    void aRemovalNoticeIsNotForAnotherDirectory() {
        final Server s1 = leader().changesTo(1, 2).persists().hears(ack(2, 2), ack(3, 2)).persists();
        s1.hears(ack(2, 3), ack(3, 3)).committed(3).forgets();
        s1.waits(HEARTBEAT_MS).saysAmongOthers("to 3: append, term 2, prev 3/2, commit 3 []").forgets();
        s1.core().belonging().onOtherDirectory(0);
        s1.core().belonging().onOtherDirectory(1);
        s1.waits(HEARTBEAT_MS).says("to 2: append, term 2, prev 3/2, commit 3 []");
    }
}
