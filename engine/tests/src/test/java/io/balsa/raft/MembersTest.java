package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

import io.balsa.raft.core.Role;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.Transport;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Who belongs to a group of whole nodes, by their logs and snapshots, and which of them can read what these say. */
@SuppressWarnings("FutureReturnValueIgnored") // what becomes of a change shows in the log
@Tag("slow")
class MembersTest {
    private static final int MAX_COMMAND_BYTES = 256;

    private static AgentGroup group(int... levels) {
        final AgentGroup group = new AgentGroup(levels.length, 1024, MAX_COMMAND_BYTES, 64 << 10, id -> new Ledger(0),
            AgentGroup.MANUAL_SNAPSHOTS);
        IntStream.rangeClosed(1, levels.length).forEach(id -> runsLevel(group, id, levels[id - 1]));
        return group;
    }

    /** Node {@code id} is started by a program that knows so much. */
    private static void runsLevel(AgentGroup group, int id, int level) {
        group.restarts(id, new Ledger(0), storage -> storage.reopenedAtLevel(level));
    }

    private static Membership.Entry members(AgentGroup group, int id) {
        return group.agent(id).status().members();
    }

    /** Node 1 leads a group whose log names its members. */
    private static AgentGroup named(int nodes) {
        final AgentGroup group = group(IntStream.range(0, nodes).map(node -> Levels.newest()).toArray());
        group.elect(1);
        group.runsUntil(() -> IntStream.rangeClosed(1, nodes).allMatch(id -> members(group, id).index() > 0
            && group.agent(id).status().commitIndex() >= members(group, 1).index()), "the log names the members");
        return group;
    }

    /** Node 1 leads a group at level 1 that rises only on request, since node 2 alone knows the floor. */
    private static AgentGroup replaced() {
        final AgentGroup group = group(1, 1, 1);
        final AgentGroup.Answers answers = AgentGroup.offer(group.elect(1), 1, MAX_COMMAND_BYTES);
        group.runsUntil(() -> answers.committed == 1, "it is not new");
        for (int id = 1; id <= 3; id++) {
            runsLevel(group, id, id == 2 ? Levels.FLOOR : Levels.FLOOR - 1);
        }
        group.elect(1);
        group.runsFor(500);
        assertEquals(0, members(group, 1).index(), "somebody must ask for it");
        return group;
    }

    private static ChangeOutcome outcome(AgentGroup group, Change change) {
        final CompletableFuture<ChangeOutcome> asked = group.agent(1).change(change);
        group.runsUntil(asked::isDone, change + " ends");
        return asked.join();
    }

    private static long snapshot(AgentGroup group, int id) {
        final CompletableFuture<Long> taken = group.agent(id).takeSnapshot();
        group.runsUntil(taken::isDone, "a snapshot is taken");
        return taken.join();
    }

    /** Node 3 gets a voter's directory whose log names another one, as former versions let a wiped founder have. */
    private static void becomesAnUnnamedVoter(AgentGroup group) {
        group.restarts(3, new Ledger(0), storage -> storage.wipedAs(Storage.Standing.FOLLOWER));
        group.runsUntil(() -> members(group, 3).index() > 0, "it has the log");
        group.restarts(3, new Ledger(0), storage -> storage.reopenedAs(Storage.Standing.VOTER));
    }

    private static void isolate(AgentGroup group, int id) {
        IntStream.rangeClosed(1, 3).filter(other -> other != id).forEach(other -> group.network.cut(id, other));
    }

    @Test
    @DisplayName("a node that starts goes by the members that its snapshot names, when its log names nobody any more")
    void aNodeThatStartsGoesByItsSnapshot() {
        final AgentGroup group = named(1);
        final Membership.Entry before = members(group, 1);
        AgentGroup.offer(group.agent(1), 5, MAX_COMMAND_BYTES);
        group.runsFor(10);
        snapshot(group, 1);
        group.runsUntil(() -> group.log(1).firstIndex() > before.index(), "the log goes");
        group.restarts(1, new Ledger(0));
        assertEquals(before, members(group, 1));
    }

    @Test
    @DisplayName("a snapshot names the members as of its last entry, not those that the log names behind it")
    void aSnapshotNamesTheMembersAsOfItsLastEntry() {
        final AgentGroup group = named(3);
        final Membership.Entry before = members(group, 1);
        // Without a command, the snapshot of the first state would answer the request, and none would be written.
        final AgentGroup.Answers answers = AgentGroup.offer(group.agent(1), 1, MAX_COMMAND_BYTES);
        group.runsUntil(() -> answers.committed == 1, "the state changes");
        isolate(group, 1);
        group.agent(1).change(Change.move(2, "elsewhere"));
        group.runsUntil(() -> members(group, 1).index() > before.index(), "the next ones are appended");
        final long storedIndex = group.agent(1).status().snapshots().index();
        final long index = snapshot(group, 1);
        assertTrue(index > storedIndex, "the snapshot is written while the log names the next ones");
        assertTrue(index < members(group, 1).index());
        assertEquals(Optional.of(before), group.snapshots(1).membersOf(group.snapshots(1).newest().orElseThrow()));
    }

    @Test
    @DisplayName("a server that was removed while it was away is told so when it is back")
    void aServerThatWasRemovedWhileItWasAwayIsTold() {
        final AgentGroup group = named(3);
        isolate(group, 3);
        assertInstanceOf(ChangeOutcome.Done.class, outcome(group, Change.remove(3)));
        group.runsFor(2_000);
        assertFalse(group.agent(3).status().removed());
        group.network.heal();
        group.runsUntil(() -> group.agent(3).status().removed(), "node 3 is told");
    }

    @Test
    @DisplayName("a voter that was wiped and asks to join has no vote: it has forgotten what it voted and acknowledged")
    void aWipedVoterThatAsksToJoinHasNoVote() {
        final AgentGroup group = named(3);
        group.restarts(3, new Ledger(0), MemoryStorage::wiped);
        group.runsUntil(() -> members(group, 3).index() > 0, "it has the log");
        group.runsFor(1_000);
        assertFalse(group.agent(3).status().voter());
        group.elect(2); // which asks all for their votes
        assertFalse(group.agent(3).status().voter());
        isolate(group, 2);
        group.runsFor(5_000);
        assertFalse(group.agent(3).status().voter());
        assertTrue(group.agents.stream().noneMatch(agent -> agent.status().role() == Role.LEADER));
    }

    @Test
    @DisplayName("a voter that was wiped and founded again counts once it has heard all voters and holds their log")
    void aVoterThatWasFoundedAgainIsNamedAnew() {
        final AgentGroup group = named(5);
        final Membership.Entry before = members(group, 1);
        group.network.cut(3, 5);
        becomesAnUnnamedVoter(group);
        group.runsFor(4_000); // the leader puts off any naming for six election timeouts
        assertEquals(before, members(group, 3), "it may have voted for node 5, in any term");
        group.network.heal();
        group.runsUntil(() -> members(group, 3).index() > before.index(), "its directory is named");
        group.runsFor(100);
        group.network.cut(1, 4);
        group.network.cut(1, 5);
        final AgentGroup.Answers answers = AgentGroup.offer(group.agent(1), 1, MAX_COMMAND_BYTES);
        group.runsUntil(() -> answers.committed == 1, "1, 2 and 3 are a majority");
    }

    @Test
    @DisplayName("a voter's directory whose naming is lost with its leader is named again")
    void aDirectoryWhoseNamingWasLostIsNotTakenForReplaced() {
        final AgentGroup group = named(5);
        final Membership.Entry before = members(group, 1);
        becomesAnUnnamedVoter(group);
        IntStream.of(2, 4, 5).forEach(id -> group.network.port(1).loses[id - 1][Transport.APPEND] = true);
        group.runsUntil(() -> members(group, 3).index() > before.index(), "it has the entry that names it");
        final long store = members(group, 3).membership().find(3).orElseThrow().store();
        IntStream.of(2, 4, 5).forEach(id -> IntStream.of(1, 3).forEach(other -> group.network.cut(id, other)));
        final IntPredicate leads = id -> group.agent(id).status().role() == Role.LEADER;
        group.runsUntil(() -> IntStream.of(2, 4, 5).anyMatch(leads), "another one leads");
        final int leader = IntStream.of(2, 4, 5).filter(leads).findFirst().orElseThrow();
        final CompletableFuture<ChangeOutcome> moved = group.agent(leader).change(Change.move(1, "elsewhere"));
        group.runsUntil(moved::isDone, "a later membership is committed");
        group.network.heal();
        group.restarts(3, new Ledger(0));
        group.runsUntil(() -> {
            assertFalse(group.agent(3).status().removed());
            return members(group, leader).membership().find(3).orElseThrow().store() == store;
        }, "it is named again");
    }

    @Test
    @DisplayName("leadership is handed over in a log whose indexes need more than 32 bits")
    void aHandOverWorksBeyondFourBillionEntries() {
        final AgentGroup group = named(3);
        final Membership.Entry members = members(group, 1);
        final long term = group.agent(1).status().term();
        for (int id = 1; id <= 3; id++) {
            group.restarts(id, new Ledger(0), storage -> {
                final Ledger empty = new Ledger(0);
                storage.snapshots.save((1L << 32) + 7, term, empty.stateHash(), members, empty.freeze().orElseThrow());
                return storage.reopened();
            });
        }
        final CompletableFuture<Optional<String>> failure = group.elect(1).handOver(2);
        group.runsUntil(failure::isDone, "the hand-over ends");
        assertEquals(Optional.empty(), failure.join());
        assertTrue(group.agent(2).status().commitIndex() > 1L << 32);
    }

    @Test
    @DisplayName("a learner whose promotion is cancelled stays, also when the log has forgotten that it was one")
    void aCancelledPromotionKeepsTheLearnerAfterACompaction() {
        final AgentGroup group = named(3);
        for (final Change change : List.of(Change.remove(3), Change.addLearner(3, ""))) {
            final CompletableFuture<ChangeOutcome> outcome = group.agent(1).change(change);
            group.runsUntil(outcome::isDone, change + " ends");
        }
        group.runsUntil(() -> members(group, 1).membership().find(3).orElseThrow().store() != Membership.ANY_STORE,
            "its directory is named");
        isolate(group, 3);
        final CompletableFuture<ChangeOutcome> promoted = group.agent(1).change(Change.add(3, ""));
        group.runsUntil(() -> members(group, 1).membership().find(3).orElseThrow().willVote(), "it is to vote");
        AgentGroup.offer(group.agent(1), 5, MAX_COMMAND_BYTES);
        group.runsFor(10);
        snapshot(group, 1);
        group.runsUntil(() -> group.log(1).firstIndex() > members(group, 1).index(), "the log goes");
        final CompletableFuture<ChangeOutcome> cancelled = group.agent(1).change(Change.cancel());
        group.runsUntil(() -> cancelled.isDone() && promoted.isDone(), "both end");
        assertEquals(Optional.of(false),
            members(group, 1).membership().find(3).map(member -> member.votes() || member.willVote()));
    }

    @Test
    @DisplayName("what a directory grants that is not named elects no leader and raises no term")
    void aDirectoryThatIsNotNamedRaisesNoTerm() {
        final AgentGroup group = named(3);
        final long term = group.agent(2).status().term();
        becomesAnUnnamedVoter(group);
        isolate(group, 1);
        group.runsFor(3_000);
        assertEquals(term, group.agent(2).status().term());
    }

    @Test
    @DisplayName("a member that is down stays where the operator has moved it, whatever its last handshake said")
    void anOldHandshakeUndoesNoMove() {
        final AgentGroup group = named(3);
        group.network.port(3).at = "former";
        runsLevel(group, 3, Levels.newest());
        group.runsFor(2_000);
        assertEquals("former", members(group, 1).membership().find(3).orElseThrow().address());
        isolate(group, 3);
        assertEquals(new ChangeOutcome.Refused("no address: a b"), outcome(group, Change.move(3, "a b")));
        assertInstanceOf(ChangeOutcome.Done.class, outcome(group, Change.move(3, "present")));
        group.runsFor(2_000);
        assertEquals("present", members(group, 1).membership().find(3).orElseThrow().address());
    }

    @Test
    @DisplayName("a node that lacks a leader looks for a silent member at its old and its new address in turn")
    void bothAddressesOfAnUnconfirmedMoveAreTried() {
        final AgentGroup group = named(3);
        isolate(group, 3);
        group.network.port(2).locate(3, "known");
        assertInstanceOf(ChangeOutcome.Done.class, outcome(group, Change.move(3, "configured")));
        isolate(group, 1);
        for (final String address : List.of("configured", "known", "configured", "known")) {
            group.runsUntil(() -> group.network.port(2).addressOf(3).equals(address), "node 2 tries " + address);
        }
        group.network.heal();
        isolate(group, 3);
        group.runsFor(2_000);
        assertEquals("configured", group.network.port(2).addressOf(3));
    }

    @Test
    @DisplayName("a learner whose log does not name its leader yet answers no linearizable read once it is cut off")
    void aLearnerThatIsCutOffFromAnUnnamedLeaderAnswersNoRead() {
        final AgentGroup group = named(3);
        for (final Change change : List.of(Change.remove(2), Change.remove(3), Change.addLearner(3, "three"))) {
            assertInstanceOf(ChangeOutcome.Done.class, outcome(group, change));
        }
        AgentGroup.offer(group.agent(1), 5, MAX_COMMAND_BYTES);
        group.runsFor(200);
        snapshot(group, 3); // so that no configuration there names node 2
        group.network.port(1).loses[2][Transport.APPEND] = true;
        group.network.port(2).loses[2][Transport.APPEND] = true;
        assertInstanceOf(ChangeOutcome.Done.class, outcome(group, Change.add(2, "two")));
        group.agent(1).handOver(2);
        group.runsUntil(() -> group.agent(3).status().leaderId() == 2, "node 3 follows node 2");
        isolate(group, 3);
        group.runsFor(5_000);

        final CompletableFuture<LookOutcome<Integer>> read = group.agent(3).look(() -> 0, Reading.ANYWHERE);
        group.runsUntil(read::isDone, "the read ends");
        assertInstanceOf(LookOutcome.NotReadable.class, read.join());
    }

    @Test
    @DisplayName("a directory that is not named does not lead by its own vote: it lacks what the named one held")
    void aDirectoryThatIsNotNamedDoesNotCampaign() {
        final AgentGroup group = named(3);
        group.network.cut(2, 3); // so it is not named anew
        becomesAnUnnamedVoter(group);
        group.runsFor(100);
        group.network.heal();
        isolate(group, 1);
        group.runsFor(3_000);
        assertEquals(0, group.agent(3).status().elections());
    }

    @Test
    @DisplayName("while one node runs an older program nothing is written that it could not read")
    void oneOlderProgramHoldsTheGroupBack() {
        final AgentGroup group = group(Levels.newest(), Levels.newest(), 1);
        group.elect(1);
        group.runsFor(2_000);
        for (final Change change : List.of(Change.upgrade(), Change.move(2, "elsewhere"))) {
            assertInstanceOf(ChangeOutcome.Refused.class, outcome(group, change));
        }
        assertEquals(0, members(group, 1).index());
        snapshot(group, 1);
        assertEquals(Optional.empty(), group.snapshots(1).membersOf(group.snapshots(1).newest().orElseThrow()));
    }

    @Test
    @DisplayName("a node that goes back to an older program does not count for the first entry of the new kind")
    void anOlderProgramDoesNotCountForWhatItCannotRead() {
        final AgentGroup group = replaced();
        isolate(group, 1);
        group.agent(1).change(Change.upgrade());
        group.runsUntil(() -> members(group, 1).index() > 0, "the entry is appended");
        runsLevel(group, 3, 1);
        group.network.heal();
        isolate(group, 2);
        group.runsFor(2_000);
        assertTrue(group.agent(1).status().commitIndex() < members(group, 1).index());
        assertEquals(0, members(group, 3).index());
    }

    @Test
    @DisplayName("if that entry is truncated, older programs count again")
    void anOlderProgramCountsAgainWhenTheEntryIsTruncated() {
        final AgentGroup group = replaced();
        isolate(group, 1);
        group.agent(1).change(Change.upgrade());
        group.runsUntil(() -> members(group, 1).index() > 0, "the entry is appended");
        group.elect(2);
        group.runsUntil(() -> members(group, 1).index() == 0, "another leader's takes its place");
        runsLevel(group, 3, 1);
        group.elect(1);
        isolate(group, 2);
        final AgentGroup.Answers answers = AgentGroup.offer(group.agent(1), 1, MAX_COMMAND_BYTES);
        group.runsUntil(() -> answers.committed == 1, "1 and 3 are a majority");
    }
}
