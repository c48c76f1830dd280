package io.balsa.raft.core;

import static io.balsa.raft.core.Server.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.stream.IntStream;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** What server 1, in directory 1, concludes about itself and its peers from the configurations of its log. */
class GroupTest {
    private static final int SELF = 1;
    private static final long HERE = 1;
    private static final long ELSEWHERE = 77;
    private static final Configuration FOUNDERS = new Founders(1, 2, 3);
    private static final Roster NAMES_THIS = Roster.of(1, 2, 3);
    private static final Configuration NAMES_ANOTHER = new Detailed(NAMES_THIS, ELSEWHERE, Map.of());
    private static final Roster LACKS_SELF = Roster.of(2, 3);
    /** Unlike {@link Roster}, which knows the directory of every id, this names none. */
    private static final Configuration NEVER_KNEW_SELF = new Founders(2, 3);

    private final Server shell = server(SELF);
    private RaftState state;
    private Rows rows;

    /** Roster with priorities, and with any directory for server 1. */
    private record Detailed(Roster roster, long storeOfSelf, Map<Integer, Integer> priorities) implements Rostered {
        @Override
        public boolean knowsStoreOf(int server) {
            return true;
        }

        @Override
        public boolean isStoreOf(int server, long storeId) {
            return server == SELF ? storeId == storeOfSelf : roster.isStoreOf(server, storeId);
        }

        @Override
        public int priorityOf(int server) {
            return priorities.getOrDefault(server, 0);
        }

        @Override
        public Configuration joint() {
            return new Detailed(roster.joint(), storeOfSelf, priorities);
        }

        @Override
        public Configuration settled() {
            return new Detailed(roster.settled(), storeOfSelf, priorities);
        }
    }

    /** Starts a voter that knows of no commit: the log's base stands on the first, entries 1, 2, ... hold the rest. */
    private Group group(Configuration base, Configuration... entries) {
        final Configurations configurations = new Configurations(0, base);
        for (int i = 0; i < entries.length; i++) {
            configurations.append(i + 1, entries[i]);
        }
        state = new RaftState(SELF, 1, RaftState.NOBODY, 0, true);
        rows = new Rows();
        return new Group(state, rows, new Peers(rows), new Electorate(), configurations, new VotePromise(0), shell,
            HERE);
    }

    /** As {@link #group}, with all entries committed. */
    private Group committed(boolean voter, Configuration... entries) {
        final Group group = group(FOUNDERS, entries);
        state.commitIndex = entries.length;
        state.voter = voter;
        return group;
    }

    @Test
    @DisplayName("the shell is told of a snapshot's configuration, unless the founders take the place of the founders")
    void theShellIsToldOfASnapshot() {
        final Group group = group(NAMES_THIS);
        group.resetTo(0, NAMES_THIS);
        shell.saysNothing();
        group.resetTo(4, LACKS_SELF);
        shell.says("count voters 2 3");
        assertFalse(group.isVoter());
    }

    @Test
    @DisplayName("a snapshot that stands on the founders takes back every configuration of the log")
    void aSnapshotOfTheFoundersTakesBackTheLog() {
        final Group group = group(NAMES_THIS, LACKS_SELF);
        group.resetTo(0, NAMES_THIS);
        shell.says("count voters 1 2 3");
        assertTrue(group.isVoter());
    }

    @Test
    @DisplayName("a removed server is needed until its removal is known to be committed, and while it leads")
    void aRemovedServerIsNeededWhileATruncationCanBringItBack() {
        final Group group = group(NAMES_THIS);
        group.append(1, Roster.of(1, 3));
        assertTrue(group.needs(2));
        state.commitIndex = 1;
        assertFalse(group.needs(2));
        state.leaderId = 2;
        assertTrue(group.needs(2));
    }

    @Test
    @DisplayName("when rows run out, a former member loses its row, but neither the leader nor a member does")
    void aFormerMemberLosesItsRow() {
        final Group group = group(NAMES_THIS.with(5));
        state.leaderId = 2;
        group.append(1, Roster.of(1, 3));
        IntStream.range(100, 100 + Rows.MAX - 3).forEach(rows::give);
        group.append(2, Roster.of(1, 3).with(4));
        assertEquals(-1, rows.rowOf(5));
        assertEquals(0, rows.rowOf(2));
        assertEquals(1, rows.rowOf(3));
        assertTrue(group.isMember(rows.rowOf(4)));
    }

    @Test
    @DisplayName("a wiped server that is started with the members of a full group replays founders that have left")
    void aWipedServerOfAFullGroupReplaysItsFounders() {
        final Group group = group(new Founders(IntStream.rangeClosed(SELF, Rows.MAX).toArray()));
        state.leaderId = 2;
        group.append(1, Roster.of(SELF, 100, 101));
        assertEquals(0, rows.rowOf(2));
        assertEquals(2, Long.bitCount(group.memberRows()));
    }

    @Test
    @DisplayName("a newcomer replays a full group that lacks its leader, and then has rows for all members")
    void aNewcomerReplaysAFullGroup() {
        final Group group = group(Roster.of());
        state.leaderId = 9;
        rows.give(9);
        group.append(1, LACKS_SELF.with(IntStream.rangeClosed(100, 160).toArray()));
        group.append(2, LACKS_SELF.with(160));
        group.append(3, LACKS_SELF.with(SELF, 9, 160));
        assertEquals(0, rows.rowOf(9));
        assertEquals(4, Long.bitCount(group.memberRows()));
    }

    @Test
    @DisplayName("the voters of a higher priority than this server's are preferred; equal ones and learners are not")
    void votersOfAHigherPriorityArePreferred() {
        final Group group = group(new Detailed(Roster.of(1, 2, 3, 4, 5).with(6), HERE,
            Map.of(1, 1, 2, 2, 3, 1, 4, 3, 6, 9)));
        assertTrue(group.hasPriority());
        assertEquals((1L << rows.rowOf(2)) | (1L << rows.rowOf(4)), group.preferredRows());
        group.append(1, NAMES_THIS);
        assertFalse(group.hasPriority());
        assertEquals(0, group.preferredRows());
    }

    @Test
    @DisplayName("a server that is told of its removal neither votes nor campaigns, until a leader calls it")
    void aRemovedServerWaitsForALeader() {
        final Group group = group(FOUNDERS);
        group.onRemoved();
        assertFalse(group.isVoter());
        assertFalse(group.mayLead());
        assertTrue(group.isOut());
        assertFalse(group.isSecondFounding());
        group.onCalled();
        assertTrue(group.isVoter());
        assertTrue(group.mayLead());
        assertFalse(group.isOut());
    }

    @Test
    @DisplayName("neither a leader's call nor a new configuration takes back a second founding")
    void aSecondFoundingIsFinal() {
        final Group group = group(FOUNDERS);
        group.onSecondFounding();
        group.onCalled();
        assertTrue(group.isOut());
        group.append(1, NAMES_THIS);
        assertTrue(group.isSecondFounding());
        assertTrue(group.isOut());
        assertFalse(group.isVoter());
    }

    @Test
    @DisplayName("a server that decided before its removal may campaign until that is committed (thesis §4.2.2)")
    void aRemovedVoterMayLeadUntilTheCommit() {
        assertTrue(group(NAMES_THIS, LACKS_SELF).mayLead());
        final Group outgoing = group(NAMES_THIS.to(2, 3).joint(), LACKS_SELF);
        assertTrue(outgoing.mayLead());
        state.commitTo(1);
        assertFalse(outgoing.mayLead());
        assertFalse(group(LACKS_SELF.with(1), LACKS_SELF).mayLead(), "a learner decided nothing");
    }

    @Test
    @DisplayName("a directory is named from when an entry names it, until that entry is truncated")
    void aDirectoryIsNamedWhileItsEntryIsThere() {
        final Group group = group(FOUNDERS);
        assertFalse(group.wasNamed());
        assertFalse(group.knowsOwnStore());
        group.append(1, NAMES_THIS);
        assertTrue(group.wasNamed());
        assertTrue(group.knowsOwnStore());
        group.truncateFrom(1);
        assertFalse(group.wasNamed());
    }

    @Test
    @DisplayName("a directory remembers that it was named when the entry is compacted away")
    void aNamingOutlastsCompaction() {
        final Group group = committed(true, NAMES_THIS, NAMES_ANOTHER);
        group.compactTo(2);
        group.append(3, NAMES_ANOTHER);
        assertTrue(group.wasNamed());
    }

    @Test
    @DisplayName("a snapshot takes back a naming that is not committed, and leaves one that is")
    void aSnapshotTakesBackAnOpenNaming() {
        final Group open = group(NAMES_ANOTHER, NAMES_THIS);
        open.resetTo(5, NAMES_ANOTHER);
        assertFalse(open.wasNamed());
        open.resetTo(6, NAMES_ANOTHER);
        assertFalse(open.wasNamed());
        final Group closed = group(NAMES_ANOTHER, NAMES_THIS);
        state.commitTo(1);
        closed.resetTo(5, NAMES_ANOTHER);
        assertTrue(closed.wasNamed());
    }

    @Test
    @DisplayName("a directory awaits its naming if the log gives its id to another one, and has never named it")
    void aReplacementAwaitsItsNaming() {
        assertFalse(group(FOUNDERS).awaitsNaming());
        final Group group = group(NAMES_ANOTHER);
        assertTrue(group.awaitsNaming());
        group.append(1, NAMES_THIS);
        assertFalse(group.awaitsNaming());
        group.append(2, NAMES_ANOTHER);
        assertFalse(group.awaitsNaming(), "it was replaced in its turn");
    }

    @Test
    @DisplayName("the naming of a replacement is open until it is committed; then the storage must keep it")
    void aNamingIsOpenUntilItIsCommitted() {
        final Group group = group(NAMES_ANOTHER);
        assertFalse(group.isNamingOpen());
        assertFalse(group.isNamingToBeKept());
        group.append(1, NAMES_THIS);
        assertTrue(group.isNamingOpen());
        assertFalse(group.isNamingToBeKept());
        state.commitTo(1);
        assertFalse(group.isNamingOpen());
        assertTrue(group.isNamingToBeKept());
    }

    @Test
    @DisplayName("a naming that replaces no directory, or that a later configuration follows, is neither open nor kept")
    void aNamingThatTheLogProvesNeedsNoStorage() {
        final Group first = group(FOUNDERS, NAMES_THIS);
        assertFalse(first.isNamingOpen());
        assertFalse(first.isNamingToBeKept());
        final Group followed = group(NAMES_ANOTHER, NAMES_THIS, NAMES_THIS.with(4));
        assertFalse(followed.isNamingOpen());
        assertFalse(followed.isNamingToBeKept());
    }

    @Test
    @DisplayName("after a restart, a naming is committed if the storage says so")
    void theStorageClosesANaming() {
        final Group group = group(NAMES_ANOTHER, NAMES_THIS);
        group.onNamingKept(false);
        assertTrue(group.isNamingOpen());
        group.onNamingKept(true);
        assertFalse(group.isNamingOpen());
        assertTrue(group.isNamingToBeKept());
    }

    @Test
    @DisplayName("a naming is kept until the id goes to another directory, whatever the storage says after that")
    void aKeptNamingEndsWithTheNextReplacement() {
        final Group group = group(NAMES_ANOTHER, NAMES_THIS);
        group.onNamingKept(true);
        group.append(2, NAMES_THIS.with(4));
        assertTrue(group.isNamingToBeKept());
        group.append(3, NAMES_ANOTHER);
        assertFalse(group.isNamingToBeKept());
        group.append(4, NAMES_ANOTHER);
        assertFalse(group.isNamingToBeKept());
        group.onNamingKept(true);
        assertFalse(group.isNamingToBeKept());
    }

    @Test
    @DisplayName("a founding has grown once a configuration names the directory of another server")
    void aFoundingGrowsByAnotherDirectory() {
        final Group group = group(new Founders(1), Roster.of(1));
        assertFalse(group.mayHaveGrown());
        group.append(2, Roster.of(1).with(2));
        assertTrue(group.mayHaveGrown());
        group.onFoundedAlone();
        assertTrue(group.mayHaveGrown());
    }

    @Test
    @DisplayName("a founding may have grown if its start is compacted away, unless this directory founded it alone")
    void compactionMayHideGrowth() {
        final Group group = group(new Founders(1), Roster.of(1));
        group.compactTo(1);
        assertTrue(group.mayHaveGrown());
        group.onFoundedAlone();
        assertFalse(group.mayHaveGrown());
    }

    @Test
    @DisplayName("a directory that was named or has a vote is out once a configuration without its id is committed")
    void aCommittedRemovalPutsADirectoryOut() {
        assertFalse(committed(true, NAMES_THIS).isOut());
        assertFalse(group(FOUNDERS, NAMES_THIS, LACKS_SELF).isOut(), "not committed");
        assertTrue(committed(false, NAMES_THIS, LACKS_SELF).isOut());
        assertTrue(committed(true, NEVER_KNEW_SELF).isOut());
    }

    @Test
    @DisplayName("a named voter is out once its id is committed to another directory")
    void aCommittedReplacementPutsAVoterOut() {
        assertTrue(committed(true, NAMES_THIS, NAMES_ANOTHER).isOut());
        assertFalse(group(FOUNDERS, NAMES_THIS, NAMES_ANOTHER).isOut(), "not committed");
        assertFalse(committed(false, NAMES_THIS, NAMES_ANOTHER).isOut(), "no voter");
    }

    @Test
    @DisplayName("configurations from before a directory's time do not put it out")
    void earlierConfigurationsProveNothing() {
        assertFalse(committed(false, NEVER_KNEW_SELF).isOut());
        assertFalse(committed(true, NAMES_ANOTHER).isOut());
        assertFalse(group(NEVER_KNEW_SELF).isOut(), "the founders have removed nobody");
    }
}
