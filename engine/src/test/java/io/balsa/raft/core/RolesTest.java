package io.balsa.raft.core;

import static io.balsa.raft.core.Message.append;
import static io.balsa.raft.core.Server.TIMEOUT_MS;
import static io.balsa.raft.core.Server.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** What goes with a change of role (Figure 4), and with one that does not take place. */
class RolesTest {
    private static final long TIMEOUT = TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);

    private long nowNs;

    /** Servers 1, 2 and 3 vote for ever, and only this one has a priority. */
    record Favouring(int favourite) implements Rostered {
        /** The core of server 1 in this group, at time 0. */
        RaftCore core() {
            final Settings settings = new Settings(1, new int[] {2, 3}, TIMEOUT, TIMEOUT / 6, TIMEOUT / 20,
                20 * TIMEOUT, false, false, true, true, false, false, false, false, 0, true);
            return new RaftCore(settings, new Rows(2, 3), new Configurations(0, this), 0, RaftState.NOBODY,
                new LogTerms(), 0, server(1), () -> 0, 0);
        }

        @Override
        public int priorityOf(int server) {
            return server == favourite ? 1 : 0;
        }

        @Override
        public Roster roster() {
            return Roster.of(1, 2, 3);
        }

        @Override
        public boolean knowsStoreOf(int server) {
            return false;
        }

        @Override
        public boolean isStoreOf(int server, long storeId) {
            return true;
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

    @Test
    @DisplayName("a leader that hears another leader of its own term stops, and says who that was (§5.2)")
    void aSecondLeaderOfItsTermIsAViolation() {
        final Server leader = server(1).leadingTerm(2);
        final String message = assertThrows(SafetyViolation.class, () -> leader.hears(append(3, 2))).getMessage();
        assertTrue(message.startsWith("server 3 leads our own term 2"), message);
    }

    @Test
    @DisplayName("a voter on a directory that the group does not know does not campaign, and waits another timeout")
    void whoMayNotCampaignWaitsAnotherTimeout() {
        final Server stranger = server(1).onAnotherDirectory().waits(TIMEOUT_MS).saysNothing();
        assertEquals(TIMEOUT, stranger.restNs());
    }

    @Test
    @DisplayName("the wait for a favourite stays doubled unless this server has followed it for ten timeouts")
    void followingTheFavouriteEndsTheLongerWait() {
        assertEquals(20, secondWaitAfterFollowingFor(10 * TIMEOUT - 1));
        assertEquals(10, secondWaitAfterFollowingFor(10 * TIMEOUT));
    }

    /** Server 1 hands over to server 2, follows it for so long, and leads again. */
    private long secondWaitAfterFollowingFor(long lengthNs) {
        final RaftCore core = new Favouring(2).core();
        nowNs = 0;
        assertEquals(10, timeoutsOfLeading(core));
        core.onAppendEntries(2, 2, 1, 0, 0, 0, new Message.Batch(), nowNs);
        nowNs += lengthNs;
        core.onAppendEntries(2, 2, 2, 0, 0, 0, new Message.Batch(), nowNs);
        return timeoutsOfLeading(core);
    }

    /** Elects server 1, and returns after how many whole timeouts it asks server 2, which is ready, to lead. */
    private long timeoutsOfLeading(RaftCore core) {
        nowNs += TIMEOUT;
        core.onTime(nowNs);
        final long term = core.currentTerm();
        final long electedNs = nowNs;
        core.onVote(2, term, true, false, nowNs);
        core.onPersisted(core.lastIndex(), term);
        core.onPeerReady(0, true);
        while (core.administration().successor() != 2 && nowNs - electedNs < 30 * TIMEOUT) {
            nowNs += TIMEOUT / 4;
            core.onAppendSuccess(2, term, electedNs, core.lastIndex(), core.lastIndex(), true, nowNs);
            core.onTime(nowNs);
        }
        return (nowNs - electedNs) / TIMEOUT;
    }
}
