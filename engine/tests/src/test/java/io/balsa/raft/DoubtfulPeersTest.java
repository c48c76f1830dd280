package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

import io.balsa.raft.core.Role;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import io.balsa.raft.spi.Storage.Standing;
import io.balsa.raft.spi.VoteStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A restore, a crash or a compaction has taken the evidence of who is out. No sound member may suffer for that. */
@Tag("slow")
class DoubtfulPeersTest {
    private static final int MAX_COMMAND_BYTES = 256;
    private static final long CYCLE_NS = 100_000;

    private final Map<Integer, MemoryStorage> storages = new HashMap<>();
    /** The members that a node is started with, where they are not all three. */
    private final Map<Integer, List<Integer>> startedWith = new HashMap<>();
    private final AgentGroup group = new AgentGroup(3, 1024, MAX_COMMAND_BYTES, 64 << 10, id -> new Ledger(0),
        config -> configOf(config.build().nodeId()).toBuilder());
    private Durability durability = Durability.FORCED;

    DoubtfulPeersTest() {
        IntStream.rangeClosed(1, 3).forEach(id -> place(id, "at" + id));
    }

    private RaftConfig configOf(int id) {
        return RaftConfig.builder(id, startedWith.getOrDefault(id, List.of(1, 2, 3)))
            .maxCommandBytes(MAX_COMMAND_BYTES).windowBytes(64 << 10).proposalBytes(4 << 20).maxPending(1024)
            .snapshotEveryBytes(0).keepLogBytes(0).build();
    }

    private void place(int id, String address) {
        group.network.port(id).at = address;
        IntStream.rangeClosed(1, 3).forEach(other -> group.network.port(other).locate(id, address));
    }

    /** Starts a node as after a crash: without the note of a clean stop. */
    private void start(int id, UnaryOperator<MemoryStorage> next) {
        group.restarts(id, new Ledger(0), storage -> {
            storages.put(id, next.apply(storage).with(durability));
            return storages.get(id);
        });
    }

    private RaftStatus status(int id) {
        return group.agent(id).status();
    }

    private <T> T await(CompletableFuture<T> outcome) {
        group.runsUntil(outcome::isDone, "the call ends");
        return outcome.join();
    }

    private int leader(int... ids) {
        group.runsUntil(() -> IntStream.of(ids).anyMatch(id -> status(id).role() == Role.LEADER), "one leads");
        return IntStream.of(ids).filter(id -> status(id).role() == Role.LEADER).findFirst().orElseThrow();
    }

    private void commitAt(int leader) {
        final AgentGroup.Answers answers = AgentGroup.offer(group.agent(leader), 20, 8);
        group.runsUntil(() -> answers.committed == 20, "node " + leader + " commits");
    }

    private void change(int leader, Change change) {
        assertInstanceOf(ChangeOutcome.Done.class, await(group.agent(leader).change(change)));
    }

    private void found() {
        IntStream.rangeClosed(1, 3).forEach(id -> start(id, MemoryStorage::foundedToday));
        group.elect(1);
        group.runsUntil(() -> status(3).members().index() > 0, "the log names the members");
        commitAt(1);
        group.runsFor(100);
    }

    private void compact(int id) {
        await(group.agent(id).takeSnapshot());
        start(id, storage -> {
            final Snapshot snapshot = storage.snapshots.newest().orElseThrow();
            storage.log.reset(snapshot.index(), snapshot.term());
            return storage.reopened();
        });
    }

    private void rebuild(int id) {
        start(id, storage -> storage.wipedAs(Standing.VOTE_LOST));
        group.runsUntil(() -> status(id).voter(), "it is rebuilt");
        group.runsFor(200);
    }

    private long storeOf(int member, int at) {
        return status(at).members().membership().find(member).orElseThrow().store();
    }

    private void restore(int id) {
        final Membership.Entry members = new Membership.Entry(50, Membership.of(Levels.newest(),
            IntStream.rangeClosed(1, 3)
                .mapToObj(one -> new Membership.Member(one, true, false, false, Membership.ANY_STORE, "at" + one, 0))
                .toList()));
        start(id, former -> {
            final MemoryStorage storage = former.wipedAs(Standing.VOTER);
            final Ledger empty = new Ledger(0);
            storage.snapshots.save(50, 2, empty.stateHash(), members, empty.freeze().orElseThrow());
            storage.votes.persist(2, VoteStore.NOBODY);
            storage.log.reset(50, 2);
            return storage.foundedToday();
        });
    }

    @Test
    void theMarkOfASecondFoundingWaitsForADescriptor() {
        IntStream.rangeClosed(1, 3).forEach(this::restore);
        group.elect(1);
        group.runsUntil(() -> storeOf(3, 2) == storages.get(3).identity().storeId(), "node 3 is named");
        commitAt(1);
        restore(3);
        storages.get(3).lackingDescriptorsWhile(() -> status(3).removed());
        group.runsFor(1_000);
        assertTrue(status(3).removed());
        assertFalse(storages.get(3).isSecondFounding());
        storages.get(3).lackingDescriptorsWhile(() -> false);
        group.runsUntil(storages.get(3)::isSecondFounding, "it is marked");
    }

    @Test
    void aNodeThatIsRestoredAgainIntoAStartedClusterIsMarked() {
        IntStream.rangeClosed(1, 3).forEach(this::restore);
        group.elect(1);
        group.runsUntil(() -> storeOf(3, 2) == storages.get(3).identity().storeId(), "node 3 is named");
        commitAt(1);
        restore(3);
        group.runsFor(1_000);
        assertTrue(storages.get(3).isSecondFounding());
        assertTrue(status(3).removed());
        commitAt(1);
    }

    @ParameterizedTest(name = "{0} of them")
    @ValueSource(ints = {1, 3})
    void restoredMembersMayStartAtOtherAddresses(int moved) {
        IntStream.rangeClosed(1, moved).forEach(id -> place(id, "new" + id));
        IntStream.rangeClosed(1, 3).forEach(this::restore);
        commitAt(leader(1, 2, 3));
        group.runsUntil(() -> storeOf(1, 1) == storages.get(1).identity().storeId(), "node 1 is named");
        assertTrue(storages.values().stream().noneMatch(MemoryStorage::isSecondFounding));
        assertFalse(status(1).removed());
    }

    @ParameterizedTest(name = "{0}, it knew that its naming was committed: {1}")
    @CsvSource({"FORCED, true", "FORCED, false", "MEMORY_QUORUM, true"})
    void aReplacedDirectoryThatCrashedLeavesTheIdToItsSuccessorAfterACompaction(Durability mode, boolean knew) {
        durability = mode;
        found();
        rebuild(3);
        final MemoryStorage replaced =
            storages.get(3).reopenedAs(mode == Durability.FORCED ? Standing.VOTER : Standing.REBUILDING);
        rebuild(3);
        if (!knew) {
            replaced.keepNaming(false);
        }
        compact(1);
        compact(2);
        group.elect(1);

        final Optional<Snapshot> kept = replaced.snapshots.newest();
        final Loopback.Port port = group.network.openBeside(3, "old3");
        port.locate(1, "at1");
        port.locate(2, "at2");
        final long[] nowNs = {0};
        final RaftAgent<Long> former =
            new RaftAgent<>(configOf(3), replaced, port, new Ledger(0), Runnable::run, new SplittableRandom(1), 0);
        group.runsUntil(() -> {
            nowNs[0] += CYCLE_NS;
            former.doWork(nowNs[0]);
            return nowNs[0] > 3_000_000_000L;
        }, "three seconds pass");
        assertEquals(storages.get(3).identity().storeId(), storeOf(3, 1));
        assertFalse(status(3).removed());
        assertEquals(knew, former.status().removed());
        assertEquals(kept, replaced.snapshots.newest(), "its data was overwritten");
        former.close();
    }

    @Test
    void aReplacedDirectoryThatIsEmptiedIsNamedAgainUnderItsStoreId() {
        found();
        rebuild(3);
        final MemoryStorage replaced = storages.get(3);
        rebuild(3);
        compact(1);
        compact(2);
        group.elect(1);
        assertTrue(replaced.isNamingKept());
        start(3, successor -> replaced.emptied());
        group.runsUntil(() -> !replaced.isNamingKept(), "the mark of its first naming goes");
        group.runsUntil(() -> status(3).voter() && replaced.isNamingKept(), "it is named again");
        assertEquals(replaced.identity().storeId(), storeOf(3, 1));
        assertFalse(status(3).removed());
    }

    @ParameterizedTest(name = "the second founding has a newer configuration: {0}")
    @ValueSource(booleans = {false, true})
    void twoWipedFoundersDoNotLeadTheLastMemberAfterItsCrash(boolean isNewer) {
        // A first snapshot would tell the last member that its membership is committed.
        IntStream.rangeClosed(1, 3).forEach(id -> start(id, storage -> storage.reopened().withoutFirstState()));
        found();
        final long kept = status(3).lastIndex();
        final Membership.Entry members = status(3).members();
        group.network.cut(1, 3);
        group.network.cut(2, 3);
        group.runsFor(1);
        start(1, storage -> storage.refoundedInTerm(1).withoutFirstState());
        start(2, storage -> storage.refoundedInTerm(1).withoutFirstState());
        start(3, MemoryStorage::reopened);
        group.network.heal();
        if (isNewer) {
            final int foreign = leader(1, 2);
            group.runsUntil(() -> status(foreign).members().index() > 0, "the second founding names its members");
            commitAt(foreign);
            change(foreign, Change.move(3, "other"));
            change(foreign, Change.move(3, "at3"));
        }
        group.runsFor(2_000);
        assertEquals(members, status(3).members());
        assertEquals(kept, status(3).lastIndex());
        assertEquals(Outcome.Rejected.NO_LEADER, status(3).leaderId());
        assertFalse(status(3).removed());
        assertTrue(status(3).quorumTrouble().orElse("").contains("in another directory"));
    }

    @Test
    void aMemberThatLagsFollowsASuccessorThatWasFormattedAsAFounder() {
        found();
        group.network.cut(1, 3);
        group.network.cut(2, 3);
        change(1, Change.remove(3));
        change(1, Change.remove(2));
        start(2, storage -> storage.wiped().foundedToday());
        change(1, Change.add(2, "at2"));
        assertEquals(Optional.empty(), await(group.agent(1).handOver(2)));
        commitAt(leader(2));
        final CompletableFuture<ChangeOutcome> added = group.agent(2).change(Change.add(3, "at3"));
        group.runsFor(100);
        group.network.heal();
        assertInstanceOf(ChangeOutcome.Done.class, await(added));
    }

    @ParameterizedTest(name = "it was one of the founders: {0}")
    @ValueSource(booleans = {true, false})
    void aSoleVoterWhoseCompactedLogNamesNobodyElseIsNoSecondFounding(boolean isFounder) {
        group.network.dropsFoundingIds = true; // or the entries of the other founding would never arrive
        found();
        if (!isFounder) {
            rebuild(3);
            start(3, storage -> storage.reopenedAs(Standing.VOTER));
        }
        change(1, Change.remove(2));
        change(1, Change.remove(1));
        commitAt(leader(3));
        startedWith.put(3, List.of(3));
        compact(3);
        leader(3);

        startedWith.put(1, List.of(1));
        start(1, storage -> storage.wipedAs(Standing.VOTER).foundedToday());
        group.runsUntil(() -> status(1).members().index() > 0, "it leads a group of its own");
        commitAt(1);
        commitAt(1);
        commitAt(1);
        final CompletableFuture<ChangeOutcome> added = group.agent(1).change(Change.add(3, "at3"));
        group.runsFor(2_000);
        assertFalse(added.isDone() && added.join() instanceof ChangeOutcome.Done);
        assertFalse(storages.get(3).isSecondFounding());
        commitAt(3);
    }

    @Test
    void theRemovalNoticeOfAMemberIsNotForASecondFounding() {
        found();
        group.network.cut(1, 3);
        group.network.cut(2, 3);
        change(1, Change.remove(3));
        start(3, storage -> storage.wipedAs(Standing.VOTER).foundedToday());
        group.network.heal();
        group.runsFor(1_000);
        assertEquals(0, status(3).lastIndex());
        assertTrue(status(3).removed());
    }

    @Test
    void aSoleSecondFounderIsStoppedAlsoAfterACompaction() {
        found();
        group.network.cut(1, 3);
        group.network.cut(2, 3);
        startedWith.put(3, List.of(3));
        start(3, storage -> storage.wipedAs(Standing.VOTER).foundedToday());
        group.runsUntil(() -> status(3).members().index() > 0, "it leads a group of its own");
        commitAt(3);
        compact(3);
        group.network.heal();
        group.runsUntil(storages.get(3)::isSecondFounding, "it is marked");
    }
}
