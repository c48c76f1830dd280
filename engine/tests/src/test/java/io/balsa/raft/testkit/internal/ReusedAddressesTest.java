package io.balsa.raft.testkit.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

import io.balsa.raft.Change;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.RaftAgent;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.core.Role;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.wire.HelloDecoder;
import io.balsa.raft.wire.MessageHeaderDecoder;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs two groups of one cluster id in virtual time. The older one has the later term and the newer membership, and
 * gets the address of node 3 of the newer one. Its leader may have the id of a member of the newer group.
 */
class ReusedAddressesTest {
    private static final Duration TIMEOUT = Duration.ofMillis(100);
    private static final long STEP_NS = 5_000_000;
    private static final int NODES = 5;
    private static final int SHARED = 3;
    private static final String CAUSE = "belongs to another group of this name";

    private final Schedule schedule = new Schedule();
    private final SplittableRandom random = new SplittableRandom(1);
    private final SimNetwork network = new SimNetwork(NODES, new int[] {4096, 4096, 4096},
        new int[] {1 << 16, 1 << 16, 1 << 16}, schedule, random.split(), Faults.none().network(),
        SimNetwork.Observer.NONE);
    private final Group older = new Group();
    private final Group newer = new Group();
    /** Whether the older group reaches the addresses of the newer one. */
    private boolean areConnected;
    private boolean losesHandshakesOfNode4;

    private final class Group {
        private final Map<Integer, RaftAgent<Long>> members = new TreeMap<>();
        private final Map<Integer, SimDisk> disks = new TreeMap<>();
        private final Map<Integer, Transport> transports = new TreeMap<>();
        /** Whether node 3 gets only the heartbeats of this group. */
        private boolean losesEntries;
        private boolean takesSnapshots = true;
        private boolean recovers;

        SimDisk format(int id) {
            disks.put(id,
                new SimDisk(id, 1, 960, 64 << 10, schedule, random, Faults.none().disk(), SimDisk.Observer.NONE));
            return disks.get(id);
        }

        void start(int id, Set<Integer> given, Transport transport) {
            final RaftConfig config = RaftConfig.builder(id, given).electionTimeout(TIMEOUT)
                .heartbeatInterval(TIMEOUT.dividedBy(5)).maxCommandBytes(960).windowBytes(64 << 10)
                .proposalBytes(8 << 10).maxPending(8).keepLogBytes(0).unsafeRecovery(recovers).build();
            transports.put(id, new WatchedTransport(transport) {
                @Override
                public int offer(int to, int stream, DirectBuffer buffer, int offset, int length) {
                    final boolean isLost =
                        new MessageHeaderDecoder().wrap(buffer, offset).templateId() == HelloDecoder.TEMPLATE_ID
                            ? losesHandshakesOfNode4 && (id == 4 || to == 4)
                            : losesEntries && to == SHARED && stream != CONTROL;
                    return isLost ? ACCEPTED : super.offer(to, stream, buffer, offset, length);
                }
            });
            final StateMachine<Long> machine =
                takesSnapshots ? new Registers() : (index, term, command, offset, length) -> 0L;
            members.put(id, new RaftAgent<>(config, disks.get(id).open(), transports.get(id),
                ExactlyOnce.of(machine, Codec.LONG), Runnable::run, random, schedule.now()));
        }

        void crash(int id) {
            members.remove(id);
            transports.remove(id).close();
            disks.get(id).crash();
        }

        RaftStatus status(int id) {
            return members.get(id).status();
        }

        ChangeOutcome change(int at, Change change) {
            return await(members.get(at).change(change));
        }

        void assertServes(int id) {
            assertInstanceOf(SubmitOutcome.Applied.class,
                await(members.get(id).submit(new byte[8], TIMEOUT.multipliedBy(30))));
        }

        /** Returns what a node of another group must leave as it is. */
        List<Object> describe() {
            final List<Object> facts = new ArrayList<>();
            members.forEach((id, member) -> {
                final RaftStatus status = member.status();
                facts.add(List.of(status.term(), status.leaderId(), status.members(), status.removed(),
                    status.peers().stream().map(peer -> peer.nodeId() + transports.get(id).addressOf(peer.nodeId()))
                        .toList()));
            });
            return facts;
        }
    }

    @ParameterizedTest(name = "{0} at node {1}, while node {2} leads")
    @CsvSource({"add, 4, 4", "add, 0, 4", "add, 0, 0", "add, 1, 1", "replace, 4, 4", "learner, 0, 4", "learner, 1, 1",
        "move, 4, 4"})
    void aChangeThatNamesAMemberOfAnotherGroupIsRefused(String kind, int asked, int leader) {
        foundOlder(leader);
        if (kind.equals("move")) {
            assertInstanceOf(ChangeOutcome.Done.class, older.change(0, Change.addLearner(SHARED, "n3/9")));
        }
        foundNewer(Set.of(0, 1, SHARED));
        final Membership members = older.status(leader).members().membership();
        final List<Object> before = newer.describe();
        areConnected = true;
        final String address = network.addressOf(SHARED);
        final Change change = switch (kind) {
            case "add" -> Change.add(SHARED, address);
            case "replace" -> Change.replace(0, SHARED, address);
            case "learner" -> Change.addLearner(SHARED, address);
            default -> Change.move(SHARED, address);
        };
        assertRefused(older.change(asked, change));
        assertRefused(older.change(asked, change));
        pass(3);
        assertEquals(Optional.empty(), older.status(leader).quorumTrouble());
        pass(12);
        assertEquals(members, older.status(leader).members().membership());
        assertEquals(before, newer.describe());
        newer.assertServes(SHARED);
        older.assertServes(leader);
    }

    @Test
    void theAddressMayBeAddedOnceANewcomerRunsThere() {
        foundOlder(4);
        foundNewer(Set.of(0, 1, SHARED));
        areConnected = true;
        assertRefused(older.change(4, Change.add(SHARED, network.addressOf(SHARED))));
        List.of(0, 1, SHARED).forEach(newer::crash);
        joinOlderAtSharedAddress();
        assertInstanceOf(ChangeOutcome.Done.class, older.change(4, Change.add(SHARED, network.addressOf(SHARED))));
    }

    @ParameterizedTest(name = "its successor votes: {0}, node {1} leads")
    @CsvSource({"true, 4", "false, 4", "true, 1", "false, 0"})
    void aGroupLeavesTheSuccessorOfItsDeadMemberAlone(boolean votes, int leader) {
        foundOlderWithDeadMember(leader);
        foundNewer(votes ? Set.of(0, 1, SHARED) : Set.of(0, 1));
        if (!votes) {
            joinNewer();
            assertInstanceOf(ChangeOutcome.Done.class,
                newer.change(0, Change.addLearner(SHARED, network.addressOf(SHARED))));
            pass(3);
        }
        final List<Object> before = newer.describe();
        areConnected = true;
        pass(15);
        assertEquals(before, newer.describe());
        newer.assertServes(SHARED);
        final String trouble = older.status(leader).quorumTrouble().orElse("");
        assertTrue(trouble.contains(CAUSE), trouble);
        assertRefused(older.change(leader, Change.add(SHARED, network.addressOf(SHARED))));
        assertInstanceOf(ChangeOutcome.Done.class, older.change(leader, Change.remove(SHARED)));
    }

    @Test
    void aMemberThatWasKilledKnowsItsGroupBeforeItHearsIt() {
        newer.takesSnapshots = false; // a snapshot would hold the id too
        foundOlder(4);
        foundNewer(Set.of(0, 1, SHARED));
        List.of(0, 1, SHARED).forEach(newer::crash);
        startNewer(SHARED, Set.of(0, 1, SHARED));
        final RaftStatus before = newer.status(SHARED);
        assertEquals(0, before.commitIndex());
        areConnected = true;
        assertRefused(older.change(4, Change.add(SHARED, network.addressOf(SHARED))));
        final RaftStatus after = newer.status(SHARED);
        assertEquals(List.of(before.term(), before.lastIndex(), before.members()),
            List.of(after.term(), after.lastIndex(), after.members()));
    }

    @Test
    void aNewcomerStaysWithTheFirstLeaderThatItFollows() {
        foundOlder(4);
        foundNewer(Set.of(0, 1));
        newer.losesEntries = true;
        joinNewer();
        final Change add = Change.add(SHARED, network.addressOf(SHARED));
        final CompletableFuture<ChangeOutcome> added = newer.members.get(0).change(add);
        passUntil(() -> newer.status(SHARED).leaderId() >= 0);
        assertEquals(0, newer.status(SHARED).lastIndex());
        areConnected = true;
        assertRefused(older.change(4, add));
        newer.losesEntries = false;
        assertInstanceOf(ChangeOutcome.Done.class, await(added));
    }

    @Test
    void aPeerThatPassedIsJudgedAgainWhenTheNewcomerKnowsItsGroup() {
        foundOlder(4);
        foundNewer(Set.of(0, 1));
        newer.format(SHARED).join();
        startNewer(SHARED, Set.of(0, 1, SHARED, 4));
        newer.transports.get(SHARED).locate(4, olderAddress(4));
        areConnected = true;
        pass(1);
        losesHandshakesOfNode4 = true;
        final Change add = Change.add(SHARED, network.addressOf(SHARED));
        assertInstanceOf(ChangeOutcome.Done.class, newer.change(0, add));
        final long term = newer.status(SHARED).term();
        final CompletableFuture<ChangeOutcome> late = older.members.get(4).change(add);
        pass(3);
        assertEquals(term, newer.status(SHARED).term());
        losesHandshakesOfNode4 = false;
        assertRefused(await(late));
        newer.assertServes(SHARED);
    }

    @ParameterizedTest(name = "it makes the mistake itself: {0}")
    @ValueSource(booleans = {true, false})
    void aMistakenChangeDoesNotStopAGroupOfOne(boolean asks) {
        foundOlder(4);
        final int sole = asks ? 0 : SHARED;
        foundNewer(Set.of(sole));
        areConnected = true;
        assertRefused(asks ? newer.change(sole, Change.add(4, olderAddress(4)))
            : older.change(4, Change.add(sole, network.addressOf(sole))));
        pass(15);
        assertFalse(newer.status(sole).removed());
        newer.assertServes(sole);
    }

    @Test
    void aSoleFounderInThePlaceOfAMemberIsToldThatTheGroupExistedAlready() {
        foundOlderWithDeadMember(4);
        foundNewer(Set.of(SHARED));
        areConnected = true;
        passUntil(() -> newer.status(SHARED).quorumTrouble().orElse("").contains("existed already"));
        older.assertServes(4);
    }

    @ParameterizedTest(name = "it is cut off at first: {0}")
    @ValueSource(booleans = {true, false})
    void aPromotionToAMistakenAddressDoesNotStopAGroupOfOne(boolean isCutOff) {
        foundOlder(4);
        older.format(SHARED).join();
        older.start(SHARED, Set.of(0, SHARED), network.connectBeside(SHARED, List.of(0), id -> areConnected));
        assertInstanceOf(ChangeOutcome.Done.class, older.change(4, Change.addLearner(SHARED, olderAddress(SHARED))));
        pass(3);
        older.crash(SHARED);
        final Membership members = older.status(4).members().membership();
        foundNewer(Set.of(SHARED));
        final CompletableFuture<ChangeOutcome> added =
            older.members.get(4).change(Change.add(SHARED, network.addressOf(SHARED)));
        pass(isCutOff ? 4 : 0);
        areConnected = true;
        assertRefused(await(added));
        pass(15);
        assertEquals(members, older.status(4).members().membership());
        newer.assertServes(SHARED);
    }

    @Test
    void aGroupThatHasLostTheEntryWithItsIdTakesTheIdFromItsNotes() {
        final Set<Integer> founders = Set.of(0, 1, SHARED);
        final long id = 77;
        for (final int node : List.of(0, 1, SHARED)) {
            newer.format(node);
        }
        for (final int node : List.of(0, 1)) {
            newer.disks.get(node).rebuild(false);
            newer.disks.get(node).open().keepFounding(new Storage.Founding(id, 0, 0, 0));
            newer.disks.get(node).crash();
        }
        newer.disks.values().forEach(disk -> disk.format(Durability.MEMORY_QUORUM));
        newer.recovers = true;
        List.of(0, 1, SHARED).forEach(node -> startNewer(node, founders));
        newer.assertServes(SHARED);
        assertInstanceOf(ChangeOutcome.Done.class, newer.change(SHARED, Change.upgrade()));
        for (final int node : founders) {
            newer.assertServes(node);
            assertEquals(id, newer.status(node).members().membership().founding());
        }
    }

    @Test
    void aMemberWithoutANoteKeepsToTheIdInItsLog() {
        newer.takesSnapshots = false;
        foundOlder(4);
        foundNewer(Set.of(0, 1, SHARED));
        List.of(0, 1, SHARED).forEach(newer::crash);
        newer.disks.get(SHARED).open().keepFounding(Storage.Founding.UNKNOWN);
        newer.disks.get(SHARED).crash();
        startNewer(SHARED, Set.of(0, 1, SHARED));
        final RaftStatus before = newer.status(SHARED);
        areConnected = true;
        final CompletableFuture<ChangeOutcome> added =
            older.members.get(4).change(Change.add(SHARED, network.addressOf(SHARED)));
        pass(10);
        final RaftStatus after = newer.status(SHARED);
        assertEquals(List.of(before.term(), before.lastIndex(), before.members()),
            List.of(after.term(), after.lastIndex(), after.members()));
        startNewer(0, Set.of(0, 1, SHARED));
        newer.assertServes(SHARED);
        assertRefused(await(added));
    }

    /** Founds the older group on node 0, adds a second voter, and lets {@code leader} lead in a late term. */
    private void foundOlder(int leader) {
        final int joined = leader == 0 ? 4 : leader;
        older.format(0);
        older.start(0, Set.of(0), network.connectBeside(0, List.of(), id -> areConnected));
        for (int command = 0; command < 30; command++) {
            older.assertServes(0);
        }
        older.format(joined).join();
        older.start(joined, Set.of(0, joined), network.connectBeside(joined, List.of(0), id -> areConnected));
        assertInstanceOf(ChangeOutcome.Done.class, older.change(0, Change.add(joined, olderAddress(joined))));
        int leads = 0;
        while (older.status(leads).term() < 6 || leads != leader) {
            final int next = joined - leads;
            await(older.members.get(leads).handOver(next));
            passUntil(() -> older.status(next).role() == Role.LEADER);
            older.assertServes(next);
            leads = next;
        }
        pass(1);
    }

    private void foundOlderWithDeadMember(int leader) {
        foundOlder(leader);
        areConnected = true;
        joinOlderAtSharedAddress();
        assertInstanceOf(ChangeOutcome.Done.class, older.change(leader, Change.add(SHARED, network.addressOf(SHARED))));
        older.crash(SHARED);
        areConnected = false;
    }

    private void joinOlderAtSharedAddress() {
        final Transport transport = network.connect(SHARED);
        transport.locate(0, olderAddress(0));
        older.format(SHARED).join();
        older.start(SHARED, Set.of(0, SHARED), transport);
        pass(3);
    }

    private String olderAddress(int id) {
        return older.transports.get(id).addressOf(id);
    }

    private void foundNewer(Set<Integer> founders) {
        for (final int id : founders.stream().sorted().toList()) {
            newer.format(id);
            startNewer(id, founders);
        }
        newer.members.keySet().forEach(newer::assertServes);
        pass(1);
    }

    private void joinNewer() {
        newer.format(SHARED).join();
        startNewer(SHARED, Set.of(0, 1, SHARED));
    }

    private void startNewer(int id, Set<Integer> given) {
        newer.start(id, given, network.connect(id));
    }

    private void step() {
        final long endNs = schedule.now() + STEP_NS;
        schedule.at(endNs, () -> List.of(older, newer)
            .forEach(group -> group.members.values().forEach(member -> member.doWork(schedule.now()))));
        while (schedule.runNext(endNs)) {
            // each call runs one event
        }
    }

    private void pass(int timeouts) {
        final long endNs = schedule.now() + timeouts * TIMEOUT.toNanos();
        passUntil(() -> schedule.now() >= endNs);
    }

    private void passUntil(BooleanSupplier hasHappened) {
        final long deadlineNs = schedule.now() + 40 * TIMEOUT.toNanos();
        while (!hasHappened.getAsBoolean()) {
            assertTrue(schedule.now() < deadlineNs, "it did not happen within 40 election timeouts");
            step();
        }
    }

    private <T> T await(CompletableFuture<T> outcome) {
        passUntil(outcome::isDone);
        return outcome.join();
    }

    private static void assertRefused(ChangeOutcome outcome) {
        final ChangeOutcome.Refused refused = assertInstanceOf(ChangeOutcome.Refused.class, outcome);
        assertTrue(refused.reason().contains(CAUSE) && !refused.isTemporary(), refused.reason());
    }
}
