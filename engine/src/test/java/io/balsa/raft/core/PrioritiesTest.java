package io.balsa.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** To whom server 1 hands over by itself, and after how long, where an election timeout is one second. */
class PrioritiesTest {
    private static final long SECOND_NS = 1_000_000_000L;
    private static final long CYCLE_NS = SECOND_NS / 2;
    private static final long NEVER = -1;
    private static final int ROW_OF_2 = 0;
    private static final int ROW_OF_3 = 1;

    private final RaftState state = new RaftState(1, 1, RaftState.NOBODY, 0, true);
    private final LogTerms log = new LogTerms();
    private final Rows rows = new Rows(2, 3);
    private final Peers peers = new Peers(rows);
    private final Group group = new Group(state, rows, peers, new Electorate(),
        new Configurations(0, new Ranks(List.of(0, 1, 0))), new VotePromise(0), Server.server(1), 1);
    private final Stalls stalls = new Stalls(state, log, peers, new Electorate(),
        new OwnDisk(log, peers, new Electorate(), 5 * SECOND_NS, SECOND_NS, 0),
        new Settings(1, new int[] {2, 3}, SECOND_NS, SECOND_NS / 6, 15, 5 * SECOND_NS, false, false, true, true, false,
            false, false, false, 0, true));
    private final Priorities priorities = new Priorities(state, rows, peers, group,
        new Successors(rows, peers, group, stalls), new CatchUp(log, rows, peers, SECOND_NS), SECOND_NS);
    private long nowNs = 1000 * SECOND_NS;
    private boolean othersAnswer = true;

    /** Voters 1, 2 and 3 with these priorities. */
    private record Ranks(List<Integer> ranks) implements Rostered {
        @Override
        public int priorityOf(int server) {
            return ranks.get(server - 1);
        }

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

    private void rank(int of1, int of2, int of3) {
        group.append(group.newestIndex() + 1, new Ranks(List.of(of1, of2, of3)));
    }

    /** Server 1 is elected. The others keep pace, and say from the next cycle on that they are ready. */
    private void lead() {
        peers.resetForNewTerm(0, nowNs, 0);
        priorities.begin();
        Arrays.fill(peers.ready, false);
        cycles(2);
        Arrays.fill(peers.ready, true);
    }

    /** Returns the row that is due in the last of so many cycles. */
    private int cycles(int count) {
        int due = -1;
        for (int i = 0; i < count; i++) {
            nowNs += CYCLE_NS;
            if (othersAnswer) {
                Arrays.fill(peers.heardNs, nowNs);
            }
            due = priorities.due(nowNs);
        }
        return due;
    }

    /** Asserts how long after the next cycle a voter is due; {@link #NEVER} for not within ten minutes. */
    private void assertDueAfter(long seconds) {
        final long firstNs = nowNs + CYCLE_NS;
        long waitedNs = NEVER * SECOND_NS;
        while (waitedNs < 0 && nowNs - firstNs < 600 * SECOND_NS) {
            waitedNs = cycles(1) < 0 ? waitedNs : nowNs - firstNs;
        }
        assertEquals(seconds * SECOND_NS, waitedNs);
    }

    /** Server 1 hears this leader of a new term twice, so far apart. */
    private void follow(int leader, long lengthNs) {
        state.enterTerm(state.currentTerm + 1);
        state.follow(leader);
        priorities.onLeaderHeard(nowNs);
        nowNs += lengthNs;
        priorities.onLeaderHeard(nowNs);
    }

    @Test
    @DisplayName("a voter of higher priority is due once it has been ready for ten election timeouts")
    void theFavouriteIsDueAfterTenTimeouts() {
        lead();
        assertDueAfter(10);
        assertEquals(ROW_OF_2, cycles(1));
    }

    @Test
    @DisplayName("a voter of the same or a lower priority is never due")
    void onlyAHigherPriorityCounts() {
        rank(2, 2, 1);
        lead();
        assertDueAfter(NEVER);
    }

    @Test
    @DisplayName("of the voters that are ready, the one of highest priority is chosen")
    void theHighestPriorityIsChosen() {
        rank(0, 2, 1);
        lead();
        assertEquals(ROW_OF_2, cycles(21));
        rank(0, 1, 2);
        assertEquals(ROW_OF_3, cycles(21));
        peers.ready[ROW_OF_3] = false;
        assertEquals(ROW_OF_2, cycles(1));
    }

    private void assertWaitsAnewAfterLosing(Consumer<Boolean> condition) {
        lead();
        assertDueAfter(10);
        condition.accept(false);
        assertEquals(-1, cycles(1));
        condition.accept(true);
        assertDueAfter(10);
    }

    @Test
    @DisplayName("a voter that says once that it is not ready waits the whole time again")
    void readinessMustLast() {
        assertWaitsAnewAfterLosing(holds -> peers.ready[ROW_OF_2] = holds);
    }

    @Test
    @DisplayName("a server that has lost its vote is not due, and waits the whole time once it has it again")
    void theVoteMustLast() {
        assertWaitsAnewAfterLosing(holds -> peers.counts[ROW_OF_2] = holds);
    }

    @Test
    @DisplayName("a voter whose priority was taken away and given back waits the whole time again")
    void thePriorityMustLast() {
        assertWaitsAnewAfterLosing(holds -> rank(0, holds ? 1 : 0, 0));
    }

    @Test
    @DisplayName("a voter that falls silent or behind is not due, although it said that it is ready")
    void theFavouriteMustKeepPace() {
        lead();
        othersAnswer = false;
        assertDueAfter(NEVER);
        othersAnswer = true;
        log.append(1, 1);
        assertDueAfter(NEVER);
        peers.matchIndex[ROW_OF_2] = 1;
        assertEquals(ROW_OF_2, cycles(22));
    }

    @Test
    @DisplayName("readiness that was seen in an earlier leadership does not count")
    void aNewLeadershipWaitsAnew() {
        lead();
        assertDueAfter(10);
        priorities.begin();
        assertDueAfter(10);
    }

    @Test
    @DisplayName("each attempt doubles the wait for that voter, up to five minutes")
    void attemptsDoubleTheWait() {
        lead();
        for (final long seconds : new long[] {10, 20, 40, 80, 160, 300, 300}) {
            assertDueAfter(seconds);
            priorities.onAttempt(ROW_OF_2);
        }
        rank(0, 0, 1);
        lead();
        assertDueAfter(10);
    }

    @Test
    @DisplayName("the wait is short again once the voter was seen to lead one term for ten election timeouts")
    void aLastingLeadershipResetsTheWait() {
        priorities.onAttempt(ROW_OF_2);
        follow(2, 10 * SECOND_NS - 1);
        follow(2, 10 * SECOND_NS - 1);
        lead();
        assertDueAfter(20);
        follow(2, 10 * SECOND_NS);
        lead();
        assertDueAfter(10);
    }

    @Test
    @DisplayName("the leadership of another server, known here or not, leaves the wait as it is")
    void anotherLeaderResetsNothing() {
        priorities.onAttempt(ROW_OF_2);
        follow(3, 10 * SECOND_NS);
        follow(9, 10 * SECOND_NS);
        lead();
        assertDueAfter(20);
    }
}
