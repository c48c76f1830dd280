package io.balsa.raft.testkit.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.FileSystemException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.balsa.raft.Change;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.CommandStream;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.RaftAgent;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.StorageException;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.wire.AppendResultDecoder;
import io.balsa.raft.wire.BooleanType;
import io.balsa.raft.wire.HelloDecoder;
import io.balsa.raft.wire.HelloEncoder;
import io.balsa.raft.wire.MessageHeaderDecoder;
import io.balsa.raft.wire.SnapshotResultDecoder;
import io.balsa.raft.wire.VoteDecoder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Founds one hosted group several times, in virtual time. Every test fails as soon as a member grants a vote to another
 * founding or answers its entries.
 */
class HostedFoundingsTest {
    private static final Set<Integer> ALL = Set.of(0, 1, 2, 3, 4, 5);
    private static final Duration TIMEOUT = Duration.ofMillis(100);
    private static final long STEP_NS = 5_000_000;

    private final Schedule schedule = new Schedule();
    private final SimNetwork network = new SimNetwork(ALL.size(), new int[] {4096, 4096, 4096},
        new int[] {1 << 16, 1 << 16, 1 << 16}, schedule, new SplittableRandom(0), Faults.none().network(),
        SimNetwork.Observer.NONE);
    private final Map<Integer, SimDisk> disks = new HashMap<>();
    private final Map<Integer, RaftAgent<Long>> members = new TreeMap<>();
    /** The founders of each host. A newcomer gets those of the first member that it helps. */
    private final Map<Integer, Set<Integer>> foundings = new HashMap<>();
    /** These hosts have no shared transport, and so neither state nor store founders. */
    private final Set<Integer> unshared = new HashSet<>();
    private SplittableRandom random = new SplittableRandom(1);
    private int bytesCutFromHandshakes;
    /** Without the id of the founding, as in a group that has none, only the founders keep the groups apart. */
    private boolean statesIds;

    @Test
    void hostsThatDisagreeSaySo() {
        found(Set.of(0, 1, 2), 0, 1);
        found(Set.of(0, 1, 3), 3);
        pass(10);
        assertSays("hosts [0, 1, 2], but host 3 has it as founded on [0, 1, 3]", trouble(0));
        assertSays("has it as founded on [0, 1, 2]", trouble(3));
    }

    @Test
    void foundersThatNameEachOtherElectNoLeaderIfTheyDisagree() {
        found(Set.of(0, 1), 0);
        found(Set.of(0, 1, 2), 1);
        pass(10);
        members.values().forEach(member -> assertEquals(0, member.status().lastIndex()));
        found(Set.of(0, 1, 2), 2); // host 1 has waited for this founder, so only the refusals prevent a vote now
        pass(10);
        members.values().forEach(member -> assertEquals(0, member.status().lastIndex()));
    }

    @Test
    void aMemberThatStatesNoFoundersIsJudgedByItsVoters() {
        unshared.addAll(Set.of(1, 2));
        found(Set.of(0, 1), 0, 1);
        found(Set.of(0, 2), 2);
        pass(10);
        assertServes(0);
        assertSays("host 2 has it as founded on [0, 2]", trouble(0));
    }

    @Test
    void aHandshakeWhoseFoundersAreCutShortIsDropped() {
        found(Set.of(0, 1), 0, 1);
        for (bytesCutFromHandshakes = 6; bytesCutFromHandshakes > 0; bytesCutFromHandshakes--) {
            pass(3);
            assertEquals(0, members.get(0).status().lastIndex());
        }
        assertServes(0);
    }

    @Test
    void aGroupThatHasLostAllItsFoundersStillKnowsThem() {
        found(Set.of(0), 0);
        found(Set.of(2, 3), 2, 3);
        join(1);
        assertServes(0);
        assertInstanceOf(ChangeOutcome.Done.class,
            await(members.get(0).change(Change.replace(0, 1, network.addressOf(1)))));
        crash(0);
        assertServes(1);
        await(members.get(1).takeSnapshot());
        crash(1);
        start(1, Set.of(1));
        assertServes(1);
        final CompletableFuture<ChangeOutcome> one = members.get(1).change(Change.add(2, network.addressOf(2)));
        final CompletableFuture<ChangeOutcome> other = members.get(2).change(Change.add(1, network.addressOf(1)));
        pass(20);
        assertFalse(one.isDone() || other.isDone());
        assertSays("founded on the hosts [0], but", trouble(1));
        assertServes(1);
        assertServes(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aChangeThatNamesAHostOfAnotherFoundingIsRefused(boolean votes) {
        statesIds = true;
        found(Set.of(0), 0);
        found(Set.of(2, 3), 2, 3);
        assertServes(0);
        assertServes(2);
        final ChangeOutcome outcome = await(members.get(0)
            .change(votes ? Change.add(2, network.addressOf(2)) : Change.addLearner(2, network.addressOf(2))));
        assertEquals(List.of(3), members.get(2).status().peers().stream().map(peer -> peer.nodeId()).toList());
        assertSays("belongs to another group", assertInstanceOf(ChangeOutcome.Refused.class, outcome).reason());
        assertServes(0);
        assertServes(2);
    }

    @Test
    void aNewcomerTakesNoEntriesUntilItHasADescriptorToStoreItsFounders() {
        found(Set.of(0), 0);
        join(1);
        assertServes(0);
        disks.get(1).beforeFounders = () -> {
            throw new StorageException("planted", new FileSystemException("founders", null, "Too many open files"));
        };
        final CompletableFuture<ChangeOutcome> added = members.get(0).change(Change.add(1, network.addressOf(1)));
        pass(10);
        assertEquals(0, members.get(1).status().lastIndex());
        disks.get(1).beforeFounders = () -> {};
        assertInstanceOf(ChangeOutcome.Done.class, await(added));
    }

    @Test
    void aNewcomerThatTwoFoundingsAddJoinsOne() {
        found(Set.of(0), 0);
        found(Set.of(1), 1);
        join(2);
        pass(5);
        final CompletableFuture<ChangeOutcome> one = members.get(0).change(Change.add(2, network.addressOf(2)));
        final CompletableFuture<ChangeOutcome> other = members.get(1).change(Change.add(2, network.addressOf(2)));
        pass(10);
        assertTrue(one.isDone() != other.isDone());
    }

    @Test
    void aLeaderThatWasBlankAtItsLastHandshakeMustSendAnother() {
        found(Set.of(0), 0);
        join(1);
        join(2);
        pass(3);
        network.setRule((from, to, buffer, offset, length) -> from == 1 && to == 2
            && new MessageHeaderDecoder().wrap(buffer, offset).templateId() == HelloDecoder.TEMPLATE_ID
                ? SimNetwork.Rule.LOST : 1);
        await(members.get(0).change(Change.replace(0, 1, network.addressOf(1))));
        assertServes(1);
        final CompletableFuture<ChangeOutcome> added = members.get(1).change(Change.add(2, network.addressOf(2)));
        pass(5);
        assertEquals(0, members.get(2).status().lastIndex());
        network.setRule((from, to, buffer, offset, length) -> 1);
        assertInstanceOf(ChangeOutcome.Done.class, await(added));
    }

    @Test
    void aGroupWithoutStoredFoundersGoesOnWhateverHostsItIsGiven() {
        unshared.addAll(ALL);
        found(Set.of(0, 1), 0, 1);
        assertServes(0);
        unshared.clear();
        for (final int id : List.of(0, 1)) {
            crash(id);
            start(id, Set.of(0, 1, 2 + id));
            assertServes(id);
        }
    }

    @Test
    void aHostThatFoundedByMistakeJoinsOnAnEmptyDisk() {
        found(Set.of(0, 1), 0, 1);
        found(Set.of(0, 1, 2), 2);
        assertServes(0);
        final CompletableFuture<ChangeOutcome> added = members.get(0).change(Change.add(2, network.addressOf(2)));
        pass(10);
        assertSays("let those hosts join", trouble(2));
        crash(2);
        join(2);
        assertInstanceOf(ChangeOutcome.Done.class, await(added));
        pass(10);
        members.values().forEach(member -> assertEquals(Optional.empty(), member.status().quorumTrouble()));
    }

    @Test
    void mistakenFoundersDoNotSplitAGroupThatNeverKnewItsOwn() {
        unshared.add(0);
        found(Set.of(0), 0);
        assertServes(0);
        for (final int id : List.of(1, 2)) {
            found(Set.of(0, id), id);
            foundings.remove(id); // it comes as a newcomer
            assertInstanceOf(ChangeOutcome.Done.class,
                await(members.get(0).change(Change.add(id, network.addressOf(id)))));
            assertServes(id);
            crash(id);
            start(id, ALL);
        }
        crash(0);
        assertServes(1);
    }

    @Test
    void eachRefusalNamesTheMissingHostAndAdvisesNoUpgrade() {
        found(Set.of(0, 1, 2), 0, 1, 2);
        network.setRule((from, to, buffer, offset, length) -> from == 2 && schedule.now() > TIMEOUT.toNanos() / 4
            ? SimNetwork.Rule.LOST : 1);
        pass(1);
        crash(2);
        pass(10);
        final String words = trouble(0);
        assertSays("lacks host 2. ", words);
        assertSays("on the hosts that are up", words);
        assertFalse(words.contains("upgrade"));
        for (final RaftAgent<Long> member : members.values()) {
            for (final Change change : List.of(Change.upgrade(), Change.replace(2, 3, network.addressOf(3)))) {
                assertEquals(new ChangeOutcome.Refused(words), await(member.change(change)));
            }
            assertEquals(new ChangeOutcome.Refused(words), await(member.setLease(TIMEOUT)));
            final CommandStream<byte[], Long> stream = member.stream();
            final SubmitOutcome<Long> outcome = await(stream.submitAsync(new byte[8], TIMEOUT.multipliedBy(30)));
            final String thrown = assertThrows(SubmitOutcome.NoReplyException.class, outcome::orElseThrow).getMessage();
            assertSays("quorumTrouble()", thrown);
            assertFalse(thrown.contains("upgrad"), thrown);
            assertEquals(Optional.of(words), stream.failure());
        }
        network.setRule((from, to, buffer, offset, length) -> 1);
        start(2, Set.of(0, 1, 2));
        assertServes(2);
        pass(2);
        members.values().forEach(member -> assertEquals(Optional.empty(), member.status().quorumTrouble()));
    }

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("foundings", 20));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("slow")
    void foundingsStayApartWhileTheyCompeteForAllHosts(int seed) {
        random = new SplittableRandom(seed);
        network.setRule((from, to, buffer, offset, length) -> random.nextInt(20) == 0 ? SimNetwork.Rule.LOST
            : 1 + random.nextLong(random.nextInt(10) == 0 ? 10 * TIMEOUT.toNanos() : STEP_NS));
        for (final int first : List.of(0, 1, 2)) {
            final Set<Integer> founders = IntStream.range(0, 4).filter(id -> id == first || random.nextInt(4) == 0)
                .boxed().collect(Collectors.toSet());
            founders.stream().filter(id -> !members.containsKey(id)).forEach(id -> found(founders, id));
        }
        final Map<Integer, Set<Integer>> given = Map.copyOf(foundings);
        IntStream.range(0, ALL.size()).filter(id -> !given.containsKey(id)).forEach(this::join);
        for (int step = 0; step < 60; step++) {
            final int id = random.nextInt(ALL.size());
            final int other = random.nextInt(ALL.size());
            if (random.nextInt(8) == 0) {
                crash(id);
                start(id, given.getOrDefault(id, ALL));
            }
            final CompletableFuture<?> unused = switch (random.nextInt(6)) {
                case 0 -> members.get(id).takeSnapshot();
                case 1 -> members.get(id).change(Change.cancel());
                case 2 -> members.get(id).change(Change.remove(other));
                default -> members.get(id).change(Change.add(other, network.addressOf(other)));
            };
            pass(random.nextInt(2));
        }
    }

    private void found(Set<Integer> founders, int... hosts) {
        for (final int id : hosts) {
            newDisk(id);
            foundings.put(id, founders);
            start(id, founders);
        }
    }

    private void join(int id) {
        newDisk(id).join();
        foundings.remove(id);
        start(id, ALL);
    }

    private SimDisk newDisk(int id) {
        disks.put(id, new SimDisk(id, 1, 960, 64 << 10, schedule, random, Faults.none().disk(), SimDisk.Observer.NONE));
        return disks.get(id);
    }

    private void start(int id, Set<Integer> given) {
        final Transport transport = new WatchedTransport(network.connect(id)) {
            @Override
            public int offer(int to, int stream, DirectBuffer buffer, int offset, int length) {
                final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, offset);
                if (helps(header)) {
                    foundings.putIfAbsent(id, foundings.get(to));
                    assertEquals(foundings.get(id), foundings.get(to), () -> "host " + id + " helps host " + to);
                }
                final boolean isHandshake = header.templateId() == HelloDecoder.TEMPLATE_ID;
                if (isHandshake && !statesIds) {
                    new HelloEncoder().wrap((MutableDirectBuffer) buffer, offset + header.encodedLength())
                        .founding(Membership.NO_FOUNDING);
                }
                return super.offer(to, stream, buffer, offset, length - (isHandshake ? bytesCutFromHandshakes : 0));
            }
        };
        final RaftConfig config = RaftConfig.builder(id, given).electionTimeout(TIMEOUT)
            .heartbeatInterval(TIMEOUT.dividedBy(5)).maxCommandBytes(960).windowBytes(64 << 10).proposalBytes(8 << 10)
            .maxPending(8).keepLogBytes(0).build();
        members.put(id, new RaftAgent<>(config, disks.get(id).open(),
            unshared.contains(id) ? transport : new WatchedTransport.Shared(transport),
            ExactlyOnce.of(new Registers(), Codec.LONG), Runnable::run, random, schedule.now()));
    }

    private static boolean helps(MessageHeaderDecoder header) {
        return switch (header.templateId()) {
            case AppendResultDecoder.TEMPLATE_ID, SnapshotResultDecoder.TEMPLATE_ID -> true;
            case VoteDecoder.TEMPLATE_ID ->
                new VoteDecoder().wrapAndApplyHeader(header.buffer(), header.offset(), header)
                    .granted() == BooleanType.YES;
            default -> false;
        };
    }

    private void crash(int id) {
        members.remove(id);
        network.disconnect(id);
        disks.get(id).crash();
    }

    private void pass(int timeouts) {
        final long endNs = schedule.now() + timeouts * TIMEOUT.toNanos();
        for (long atNs = schedule.now() + STEP_NS; atNs <= endNs; atNs += STEP_NS) {
            schedule.at(atNs, () -> members.values().forEach(member -> member.doWork(schedule.now())));
        }
        while (schedule.runNext(endNs)) {
            // each call runs one event
        }
    }

    private <T> T await(CompletableFuture<T> outcome) {
        for (int timeouts = 0; !outcome.isDone(); timeouts++) {
            assertTrue(timeouts < 40, "the call has no outcome");
            pass(1);
        }
        return outcome.join();
    }

    private void assertServes(int id) {
        assertInstanceOf(SubmitOutcome.Applied.class,
            await(members.get(id).submit(new byte[8], TIMEOUT.multipliedBy(30))));
    }

    private String trouble(int id) {
        return members.get(id).status().quorumTrouble().orElse("");
    }

    private static void assertSays(String part, String words) {
        assertTrue(words.contains(part), words);
    }
}
