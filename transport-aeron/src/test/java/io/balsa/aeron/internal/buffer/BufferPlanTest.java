package io.balsa.aeron.internal.buffer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

import io.balsa.aeron.AeronConfig;
import io.balsa.aeron.Endpoint;
import io.balsa.aeron.Loopback;
import io.balsa.aeron.Profile;
import io.balsa.aeron.internal.flow.TermLengths;
import io.balsa.aeron.internal.seal.Envelopes;
import io.balsa.raft.spi.TransportException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class BufferPlanTest {
    private static final int MIB = 1 << 20;
    private static final long PLENTY = 8L << 30;
    private static final SocketBuffers GENEROUS = new SocketBuffers(2 * MIB, 2 * MIB);
    /** What a Linux kernel grants that nobody has tuned. */
    private static final SocketBuffers USUAL = new SocketBuffers(212_992, 212_992);
    private static final int PEERS = 2;

    @Test
    void threeSmallNodesFitTheSharedMemoryOfAContainer() {
        final long total = BufferPlan.of(Profile.SMALL, PEERS, USUAL, true).total();
        assertTrue(total <= 20 * MIB, total + " bytes");
        assertTrue(3 * total <= 64 * MIB, 3 * total + " bytes");
    }

    @ParameterizedTest
    @CsvSource({"SMALL, 0", "SMALL, 2", "SMALL, 4", "BULK, 0", "BULK, 2", "BULK, 4", "BULK, 6"})
    void groupsOfTheUsualSizesStayWithinTheBudget(Profile profile, int peers) {
        final long total = BufferPlan.of(profile, peers, GENEROUS, false).total();
        assertTrue(total <= ProfileSizes.of(profile).budget(), total + " bytes");
    }

    @ParameterizedTest
    @CsvSource({"SMALL, 0", "SMALL, 2", "SMALL, 4", "BULK, 0", "BULK, 2", "BULK, 4", "BULK, 6"})
    void twoMoreMembersStayWithinTheBudget(Profile profile, int peers) {
        final BufferPlan plan = BufferPlan.of(profile, peers, GENEROUS, false);
        assertTrue(plan.grown() <= ProfileSizes.of(profile).budget(), plan.toString());
        final long logsOfAPeer =
            2L * (3 * (BufferPlan.CONTROL_TERM + plan.appendTerm() + plan.snapshotTerm()) + 3 * 4096);
        assertEquals(plan.total() + 2 * logsOfAPeer, plan.grown());
    }

    @Test
    void aSmallNodeOfFiveTakesNoMoreThanItsOperatorWasTold() {
        final long total = BufferPlan.of(Profile.SMALL, 4, USUAL, true).total();
        assertTrue(total <= 22 * MIB, total + " bytes");
    }

    @Test
    void smallIsChosenWhenALoneNodeWouldHaveNoRoomForTwoPeers() {
        assertEquals(Profile.SMALL, BufferPlan.choose(Optional.empty(), 0, 32 * MIB, PLENTY, GENEROUS, true)
            .orElseThrow().profile());
        assertEquals(Profile.SMALL, BufferPlan.choose(Optional.empty(), 0, PLENTY, 128 * MIB, GENEROUS, true)
            .orElseThrow().profile());
        assertEquals(Profile.BULK, BufferPlan.choose(Optional.empty(), 0, PLENTY, 512 * MIB, GENEROUS, true)
            .orElseThrow().profile());
    }

    @Test
    void bulkIsChosenWhenAllMembersFitThisHostAndSocketsAreLarge() {
        assertEquals(Profile.BULK, chosen(PLENTY, GENEROUS));
    }

    @Test
    void smallIsChosenWhenOnlyThisNodeWouldFitWithBulk() {
        assertEquals(Profile.SMALL, chosen(100 * MIB, GENEROUS));
    }

    @Test
    void smallIsChosenWhenTheContainerHasLittleMemoryBesideTheHeap() {
        assertEquals(Profile.SMALL, chosen(PLENTY, 256 * MIB, GENEROUS));
        assertEquals(Profile.SMALL, chosen(PLENTY, 0, GENEROUS), "it may be more than there is, and nothing is less");
        assertEquals(Profile.BULK, chosen(PLENTY, 768 * MIB, GENEROUS));
    }

    @Test
    void smallIsChosenWhenSocketBuffersWouldOverrun() {
        assertEquals(Profile.SMALL, chosen(PLENTY, USUAL));
    }

    @Test
    void aTermIsNoLongerThanItsWindowNeeds() {
        final BufferPlan plan = BufferPlan.of(Profile.BULK, PEERS, GENEROUS, true);
        assertEquals(MIB, plan.receiverWindow());
        assertEquals(2 * MIB, plan.appendTerm(), "the loop writes three of them whenever a peer starts");
    }

    @ParameterizedTest
    @CsvSource({"576, 512", "1280, 1216", "1420, 1344", "1500, 1440", "9000, 8192"})
    void aSealedDatagramFitsThePathWithTheHeadersOfIpv6(int pathMtu, int datagram) {
        final BufferPlan plan = BufferPlan.of(Profile.SMALL, PEERS, GENEROUS, true).offHost(pathMtu);
        assertEquals(datagram, plan.appendMtu());
        assertEquals(datagram - Envelopes.OVERHEAD, plan.leavingRoomFor(Envelopes.OVERHEAD).snapshotMtu());
    }

    @Test
    void termsGrowOnlyIntoMemoryThatIsSpare() {
        final BufferPlan small = BufferPlan.of(Profile.SMALL, PEERS, USUAL, false);
        assertEquals(32 * MIB, maxTermLength(small, false, PLENTY, PLENTY));
        assertEquals(4 * MIB, maxTermLength(small, false, 64 * MIB, PLENTY), "a container's shared memory");
        assertEquals(16 * MIB, maxTermLength(small, false, PLENTY, 512 * MIB));
        assertEquals(BufferPlan.CONTROL_TERM, maxTermLength(small, false, PLENTY, 64 * MIB));
        assertTrue(small.grown() + 3L * maxTermLength(small, true, PLENTY, PLENTY) <= ProfileSizes.SMALL.budget());
    }

    private static int maxTermLength(BufferPlan plan, boolean isAsked, long free, long memory) {
        return TermLengths.fitting(plan.growthLimit(isAsked, free, memory) - plan.total());
    }

    @Test
    void nothingIsChosenWhereNothingFits() {
        assertTrue(BufferPlan.choose(Optional.empty(), PEERS, 16 * MIB, PLENTY, GENEROUS, true).isEmpty());
        assertTrue(BufferPlan.choose(Optional.of(Profile.BULK), PEERS, 32 * MIB, PLENTY, GENEROUS, true).isEmpty());
    }

    @ParameterizedTest
    @EnumSource(Profile.class)
    void aWindowNeverExceedsHalfTheSocketBufferThatWasGranted(Profile profile) {
        for (int granted = 16 << 10; granted <= 2 * MIB; granted <<= 1) {
            final BufferPlan plan = BufferPlan.of(profile, PEERS, new SocketBuffers(granted, granted), true);
            assertTrue(plan.receiverWindow() <= granted / 2, plan.toString());
            assertTrue(plan.receiverWindow() >= plan.appendMtu(), plan.toString());
            assertTrue(plan.snapshotWindow() <= granted / 2, plan.toString());
            assertTrue(plan.snapshotWindow() >= plan.snapshotMtu(), plan.toString());
            assertTrue(plan.sockets().send() >= plan.appendMtu(), plan.toString());
        }
    }

    @ParameterizedTest
    @EnumSource(Profile.class)
    void aWholeFrameIsOneDatagramOnLoopbackAndManyElsewhere(Profile profile) {
        final BufferPlan near = BufferPlan.of(profile, PEERS, GENEROUS, true);
        assertEquals(near.maxAppendFrame() + BufferPlan.DATA_HEADER, near.appendMtu());
        assertTrue(near.appendMtu() <= 65_504);
        assertEquals(near.maxSnapshotFrame() + BufferPlan.DATA_HEADER, near.snapshotMtu());
        assertEquals(BufferPlan.MAX_CONTROL_FRAME + BufferPlan.DATA_HEADER, near.controlMtu());
        assertEquals(1216, near.offHost(AeronConfig.DEFAULT_MTU).appendMtu(), "a peer that came from another host");
        final BufferPlan far = BufferPlan.of(profile, PEERS, GENEROUS, false);
        assertEquals(1216, far.appendMtu());
        assertEquals(1216, far.controlMtu());
        assertEquals(1216, far.snapshotMtu());
    }

    @ParameterizedTest
    @EnumSource(Profile.class)
    void snapshotsTakeASmallPartOfTheMemoryAndGoInShorterFramesThanEntries(Profile profile) {
        final BufferPlan plan = BufferPlan.of(profile, PEERS, GENEROUS, true);
        assertTrue(2 * PEERS * (3L * plan.snapshotTerm() + 4096) * 10 <= plan.total(), plan.toString());
        assertTrue(plan.maxSnapshotFrame() < plan.maxAppendFrame(), plan.toString());
        assertTrue(plan.describe().contains("snapshot terms " + (plan.snapshotTerm() >> 10) + " KiB, window "
            + (plan.snapshotWindow() >> 10) + " KiB"), plan.describe());
    }

    @Test
    void tooLittleSharedMemoryFallsBackToTheDataDirectoryWithAWarning(@TempDir Path directory) {
        final AeronConfig config = config(directory);
        final BufferDirectory chosen = BufferDirectory.choose(config, USUAL, true,
            new ScarceSpace(directory).leave(config.directoryBase(), 8 * MIB), PLENTY);
        assertTrue(chosen.path().startsWith(config.dataDirectory()), chosen.toString());
        assertEquals(Profile.SMALL, chosen.plan().profile());
        assertTrue(chosen.description().contains("WARNING: on disk") && chosen.description().contains("8.0 MiB free"),
            chosen.description());
        assertFalse(chosen.description().contains("\n"), "one line");
    }

    @Test
    void enoughSharedMemoryNeedsNoWarning(@TempDir Path directory) {
        final AeronConfig config = config(directory);
        final BufferDirectory chosen = BufferDirectory.choose(config, USUAL, true, new ScarceSpace(directory), PLENTY);
        assertTrue(chosen.path().startsWith(config.directoryBase()), chosen.toString());
        assertFalse(chosen.description().contains("WARNING"), chosen.description());
    }

    @Test
    void noRoomAnywhereIsAnErrorThatSaysHowMuchIsNeeded(@TempDir Path directory) {
        final AeronConfig config = config(directory);
        final Space space =
            new ScarceSpace(directory).leave(config.directoryBase(), 8 * MIB).leave(config.dataDirectory(), 8 * MIB);
        final String message = assertThrows(TransportException.class,
            () -> BufferDirectory.choose(config, USUAL, true, space, PLENTY)).getMessage();
        assertTrue(message.contains("are needed") && message.contains("free space"), message);
    }

    private static AeronConfig config(Path directory) {
        final Map<Integer, Endpoint> members =
            Map.of(0, new Endpoint("a", 9_000), 1, new Endpoint("b", 9_000), 2, new Endpoint("c", 9_000));
        return Loopback.config(0, members, directory).withDirectoryBase(directory.resolve("memory"));
    }

    private static Profile chosen(long free, SocketBuffers sockets) {
        return chosen(free, PLENTY, sockets);
    }

    private static Profile chosen(long free, long memory, SocketBuffers sockets) {
        return BufferPlan.choose(Optional.empty(), PEERS, free, memory, sockets, true).orElseThrow().profile();
    }
}
