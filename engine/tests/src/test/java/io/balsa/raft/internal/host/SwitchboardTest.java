package io.balsa.raft.internal.host;

import static io.balsa.raft.spi.Transport.ACCEPTED;
import static io.balsa.raft.spi.Transport.APPEND;
import static io.balsa.raft.spi.Transport.BACK_PRESSURED;
import static io.balsa.raft.spi.Transport.CONTROL;
import static io.balsa.raft.spi.Transport.NOT_CONNECTED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

import io.balsa.raft.shared.GroupFate;
import io.balsa.raft.shared.GroupId;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.wire.GroupNoticeEncoder;
import io.balsa.raft.wire.HelloEncoder;
import io.balsa.raft.wire.LeaderCountEncoder;
import io.balsa.raft.wire.MessageHeaderEncoder;
import io.balsa.raft.wire.NoticeKind;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Checks the rules by which two groups share the transport of host 0. A frame is known by its length. */
class SwitchboardTest {
    private static final int PEER = 1;
    private static final int MAX_FRAME_LENGTH = 4096;

    private final Wire wire = new Wire();
    private final PeerHosts hosts = new PeerHosts(wire, List.of(PEER), UnaryOperator.identity(), () -> {});
    private final LeaderCounts counts = new LeaderCounts(0, hosts);
    private final Switchboard switchboard = new Switchboard(0, wire, hosts, counts, HostMemory.ofHeap());
    private final List<String> woken = new ArrayList<>();
    private final GroupTransport first = switchboard.open("first", 1, () -> woken.add("first"));
    private final GroupTransport second = switchboard.open("second", 2, () -> woken.add("second"));

    private static final class Wire implements Transport {
        final Map<Integer, String> addresses = new HashMap<>(Map.of(PEER, "old"));
        final List<Integer> sent = new ArrayList<>();
        final List<byte[]> arrived = new ArrayList<>();
        int answer = ACCEPTED;
        long undelivered;
        int watches;
        boolean isPeerDown;

        @Override
        public void watchPeers() {
            watches++;
        }

        @Override
        public boolean isDown(int peer) {
            return isPeerDown;
        }

        @Override
        public int maxFrameLength(int stream) {
            return MAX_FRAME_LENGTH;
        }

        @Override
        public int offer(int to, int stream, DirectBuffer buffer, int offset, int length) {
            if (answer == ACCEPTED) {
                sent.add(length);
                undelivered += length;
            }
            return answer;
        }

        @Override
        public int poll(FrameHandler handler, int limit) {
            final int frames = arrived.size();
            arrived.forEach(frame -> handler.onFrame(new UnsafeBuffer(frame), 0, frame.length));
            arrived.clear();
            return frames;
        }

        @Override
        public int doWork() {
            return 0;
        }

        @Override
        public long undeliveredBytes(int peer, int stream) {
            return undelivered;
        }

        @Override
        public String addressOf(int member) {
            return addresses.getOrDefault(member, "");
        }

        @Override
        public boolean locate(int peer, String address) {
            addresses.put(peer, address);
            return true;
        }

        @Override
        public void forget(int peer) {
            addresses.remove(peer);
        }

        @Override
        public void close() {
            throw new AssertionError("a group closes the host's transport");
        }
    }

    @Test
    void groupsShareOneWatchAndANewHintWakesThem() {
        List.of(first, second).forEach(group -> assertTrue(group.hasPeer(PEER)));
        switchboard.doWork(0);
        assertEquals(0, wire.watches);
        List.of(first, second).forEach(GroupTransport::watchPeers);
        for (final boolean isDown : List.of(false, true, true, false)) {
            wire.isPeerDown = isDown;
            switchboard.doWork(0);
            assertEquals(List.of(isDown, isDown), List.of(first.isDown(PEER), second.isDown(PEER)));
        }
        assertEquals(1, wire.watches);
        assertEquals(List.of("first", "second"), woken.stream().sorted().toList());
    }

    @Test
    void groupsSendInTurn() {
        List.of(11, 12, 13).forEach(length -> offer(first, length));
        List.of(21, 22).forEach(length -> offer(second, length));
        switchboard.doWork(0);
        assertEquals(List.of(11, 21, 12, 22, 13), wire.sent);
    }

    @Test
    void aFullQueueRefusesOnlyItsGroupAndWakesItLater() {
        for (int bytes = 0; bytes < Lane.QUEUE_BYTES; bytes += MAX_FRAME_LENGTH) {
            assertEquals(ACCEPTED, offer(first, MAX_FRAME_LENGTH));
        }
        wire.answer = BACK_PRESSURED;
        switchboard.doWork(0);
        assertTrue(switchboard.isBackPressured());
        assertEquals(BACK_PRESSURED, offer(first, 1));
        assertEquals(ACCEPTED, offer(second, 1));
        wire.answer = ACCEPTED;
        switchboard.doWork(0);
        assertEquals(Lane.QUEUE_BYTES + 1, wire.undelivered);
        assertEquals(List.of("first"), woken);
    }

    @Test
    void aGrownQueueShrinksAndKeepsItsShortFrames() {
        offer(first, MAX_FRAME_LENGTH);
        switchboard.doWork(0);
        List.of(11, 12).forEach(length -> offer(first, length));
        assertTrue(first.grownBytes() > 0);
        first.shrink();
        assertEquals(0, first.grownBytes());
        switchboard.doWork(0);
        assertEquals(List.of(MAX_FRAME_LENGTH, 11, 12), wire.sent);
    }

    @Test
    void aFrameThatIsTooLongFailsInItsGroup() {
        assertThrows(IllegalArgumentException.class, () -> offer(first, MAX_FRAME_LENGTH + 1));
        assertEquals(0, switchboard.doWork(0));
    }

    @Test
    void framesWaitOnlyBrieflyForAConnection() {
        wire.answer = NOT_CONNECTED;
        offer(first, 11);
        switchboard.doWork(0);
        assertEquals(NOT_CONNECTED, offer(first, 12));
        switchboard.doWork(Lane.CONNECT_NS);
        offer(first, 13);
        switchboard.doWork(Lane.CONNECT_NS);
        wire.answer = ACCEPTED;
        switchboard.doWork(Lane.CONNECT_NS + 1);
        assertEquals(List.of(13), wire.sent);
    }

    @Test
    void undeliveredBytesEndAtTheGroupsLastFrame() {
        offer(first, 100);
        offer(second, 1_000);
        switchboard.doWork(0);
        assertEquals(100, first.undeliveredBytes(PEER, APPEND));
        wire.undelivered -= 100;
        switchboard.doWork(0);
        assertEquals(0, first.undeliveredBytes(PEER, APPEND));
        assertEquals(1_000, second.undeliveredBytes(PEER, APPEND));
    }

    @Test
    void aFrameReachesOnlyItsRunningGroup() {
        assertThrows(RaftException.class, () -> switchboard.open("twin", 1, () -> {}));
        first.close();
        List.of(1, 2, 3).forEach(clusterId -> receive(handshake(clusterId)));
        assertEquals(List.of("second"), woken);
        assertEquals(1, drain(second));
        assertEquals(0, drain(switchboard.open("third", 3, () -> {})));
    }

    @Test
    void shortAndGarbledFramesAreDropped() {
        receive(Arrays.copyOf(handshake(1), MessageHeaderEncoder.ENCODED_LENGTH + Long.BYTES));
        final byte[] garbled = handshake(1);
        new MessageHeaderEncoder().wrap(new UnsafeBuffer(garbled), 0).schemaId(MessageHeaderEncoder.SCHEMA_ID + 1);
        receive(garbled);
        assertEquals(0, drain(first));
        for (int length = 0; length < count(PEER, 5).length; length++) {
            receive(Arrays.copyOf(count(PEER, 5), length));
        }
        assertEquals(0, counts.largestSurplus());
    }

    @Test
    void aMemberThatStandsStillLosesFrames() {
        final int fitting = FrameQueue.MAX_BYTES / MAX_FRAME_LENGTH;
        for (int i = 0; i < 2 * fitting; i++) {
            receive(handshake(1));
        }
        final int kept = drain(first);
        assertTrue(kept > fitting / 2 && kept <= fitting, kept + " frames");
        receive(handshake(1));
        assertEquals(1, drain(first));
    }

    @Test
    void onlyAKnownHostThatIsSteadyAndOpenTakesLeaderships() {
        receive(count(PEER, 5));
        assertEquals(Map.of(), counts.ofSteadyHosts());
        for (int tick = 0; tick < 12; tick++) {
            counts.tell(0, 0);
            receive(count(PEER, 5));
            receive(count(9, 5));
        }
        assertEquals(Map.of(PEER, 5), counts.ofSteadyHosts());
        receive(count(PEER, LeaderCounts.CLOSING));
        assertEquals(Map.of(), counts.ofSteadyHosts());
    }

    @Test
    void aNamedHostIsMovedOnlyByAHandshake() {
        assertThrows(IllegalArgumentException.class, () -> first.locate(PEER, "stale"));
        assertEquals("new", addressAfterHandshakeFrom("new"));
        assertEquals("new", second.addressOf(PEER));
    }

    @Test
    void aConnectedHostKeepsItsAddress() {
        first.offer(PEER, CONTROL, new UnsafeBuffer(new byte[1]), 0, 1);
        assertEquals("old", addressAfterHandshakeFrom("new"));
    }

    @Test
    void aHostMovesWhenAnotherProcessHasItsOldAddress() {
        first.offer(PEER, CONTROL, new UnsafeBuffer(new byte[1]), 0, 1);
        final byte[] complaint = count(PEER, 0);
        new LeaderCountEncoder().wrap(new UnsafeBuffer(complaint), MessageHeaderEncoder.ENCODED_LENGTH)
            .unheard((short) 1);
        receive(complaint);
        assertEquals("new", addressAfterHandshakeFrom("new"));
        receive(count(PEER, 0));
        assertEquals("new", addressAfterHandshakeFrom("stale"));
    }

    @Test
    void anotherPeerMayPassOnWhereTheLeaderIs() {
        final byte[] ofThird = handshake(1);
        new HelloEncoder().wrap(new UnsafeBuffer(ofThird), MessageHeaderEncoder.ENCODED_LENGTH).envelope().from(2);
        receive(ofThird);
        first.poll((buffer, offset, length) -> first.locate(PEER, "new"), 1);
        assertEquals("new", second.addressOf(PEER));
    }

    @Test
    void anIntroducedHostStaysWhileAGroupKnowsIt() {
        first.locate(2, "here");
        second.locate(2, "there");
        switchboard.doWork(0);
        first.forget(2);
        hosts.poll();
        assertEquals("there", wire.addressOf(2));
        second.close();
        hosts.poll();
        assertEquals(Map.of(PEER, "old"), wire.addresses);
        assertFalse(first.hasPeer(2));
    }

    @Test
    void aGroupThatMayBeACopyReachesNoHostThatAnotherHasIntroduced() {
        wire.addresses.put(0, "new");
        final Switchboard moved = new Switchboard(0, wire, hosts, counts, HostMemory.ofHeap());
        final GroupTransport copy = moved.open("copy", 3, () -> {});
        first.locate(2, "original");
        assertTrue(copy.hasPeer(2));
        assertTrue(copy.beginJointMove(Map.of(0, "former", PEER, "former too", 2, "original")));
        assertTrue(copy.hasPeer(PEER));
        assertFalse(copy.hasPeer(2));
        hosts.add(2, "given");
        assertEquals("given", copy.addressOf(2));
        assertTrue(moved.open("pair", 4, () -> {}).beginJointMove(Map.of(0, "former", 3, "original too")));
        assertFalse(moved.open("recorded", 5, () -> {}).beginJointMove(Map.of(0, "new", 3, "here")));
    }

    @Test
    void aRetiredHostIsCalledWhileItAnswersOrHasAMember() {
        assertTrue(first.hasPeer(PEER));
        hosts.retire(PEER);
        assertEquals(Map.of(), hosts.known());
        assertEquals("old", addressAfterTicks(1, false));
        assertEquals("old", addressAfterTicks(8, true));
        assertEquals("", addressAfterTicks(1, false));
        assertEquals("old", addressAfterTicks(1, true));
        assertEquals("", addressAfterTicks(1, false));
        hosts.add(PEER, "new");
        first.close();
        assertEquals("new", addressAfterTicks(1, false));
        hosts.move(PEER, "newer");
        assertEquals("newer", addressAfterTicks(1, false));
    }

    @Test
    void aSuspendedHostLeavesItsPlaceToAnother() {
        assertTrue(first.hasPeer(PEER));
        for (int host = 2; host < 63; host++) {
            first.locate(host, "there");
        }
        assertThrows(IllegalArgumentException.class, () -> hosts.add(63, "new"));
        hosts.retire(PEER);
        assertEquals("", addressAfterTicks(8, false));
        hosts.add(63, "new");
        assertEquals(Map.of(63, "new"), hosts.named());
    }

    @Test
    void aHostIsHeardUntilItClosesOrFallsSilent() {
        for (final int groups : List.of(0, LeaderCounts.CLOSING, 0)) {
            receive(count(PEER, groups));
            counts.tell(0, 0);
            assertEquals(groups == 0, hosts.heard().contains(PEER));
        }
        addressAfterTicks(4, false);
        assertTrue(hosts.heard().isEmpty());
    }

    private String addressAfterTicks(int ticks, boolean hasMember) {
        for (int tick = 0; tick < ticks; tick++) {
            hosts.suspendRetired(host -> hasMember);
            hosts.poll();
            counts.tell(0, 0);
            switchboard.doWork(0);
        }
        return wire.addressOf(PEER);
    }

    @Test
    void theSenderOfAnUnknownIdIsAskedOnceASecond() {
        switchboard.notices.ids.addDeleted(GroupId.of("gone", 0));
        for (int tick = 0; tick < 8; tick++) {
            receive(handshake(3));
            receive(handshake(1));
            switchboard.notices.tick();
        }
        assertEquals(2, wire.sent.size());
    }

    @Test
    void aMemberKeepsTheWeightiestMismatchWhileItIsRepeated() {
        final GroupFate fate = fateOfFirst();
        receive(notice(NoticeKind.LEADERLESS, 5, 9));
        assertTrue(first.mismatch().orElseThrow().describe().contains("cluster id 9 (generation 5) on host 1"));
        assertFalse(fate.isDeleted() || fate.rival().isPresent());
        receive(notice(NoticeKind.LED, 5, 9));
        assertTrue(fate.rival().isPresent());
        for (int tick = 0; tick < 2 * GroupNotices.KEPT_TICKS; tick++) {
            receive(notice(NoticeKind.DELETED, 4, 1));
            receive(notice(NoticeKind.LED, 5, 9));
            switchboard.notices.tick();
            assertTrue(fate.isDeleted());
        }
        for (int tick = 0; tick < GroupNotices.KEPT_TICKS; tick++) {
            switchboard.notices.tick();
        }
        assertEquals(Optional.empty(), first.mismatch());
        assertEquals(List.of(), wire.sent);
    }

    @Test
    void noticesOfEarlierGenerationsAndUnreadableOnesTroubleNoMember() {
        final GroupFate fate = fateOfFirst();
        switchboard.notices.ids.addDeleted(GroupId.of("first", 3));
        receive(notice(NoticeKind.LED, 3, 9));
        receive(notice(NoticeKind.DELETED, 3, 9));
        receive(notice(NoticeKind.LED, 4, 1));
        receive(notice(NoticeKind.LED, -1, 9));
        receive(notice(NoticeKind.NULL_VAL, 5, 9));
        receive(Arrays.copyOf(notice(NoticeKind.LED, 5, 9), 48));
        assertFalse(fate.isDeleted() || first.mismatch().isPresent());
        assertEquals(1, wire.sent.size(), "the deleted generation is told so");
    }

    @Test
    void aFateKnowsTheTombstonesOfOtherGroups() {
        final GroupFate fate = fateOfFirst();
        assertFalse(fate.hasTombstone("other", GroupId.of("other", 0).clusterId()));
        switchboard.notices.ids.addDeleted(GroupId.of("other", 2));
        for (int generation = 0; generation < 4; generation++) {
            assertEquals(generation <= 2, fate.hasTombstone("other", GroupId.of("other", generation).clusterId()));
        }
    }

    /** Makes the first group generation 4 of its name. Of its member, notices that ask nothing need the transport. */
    private GroupFate fateOfFirst() {
        final GroupId id = new GroupId("first", 4, 1);
        switchboard.notices.ids.add(id, (HostedMember) Proxy.newProxyInstance(getClass().getClassLoader(),
            new Class<?>[] {HostedMember.class}, (member, method, arguments) -> first));
        return switchboard.notices.ids.fateOf(id);
    }

    private static byte[] notice(NoticeKind kind, long generation, long clusterId) {
        final byte[] frame = new byte[MessageHeaderEncoder.ENCODED_LENGTH + GroupNoticeEncoder.BLOCK_LENGTH];
        new GroupNoticeEncoder().wrapAndApplyHeader(new UnsafeBuffer(frame), 0, new MessageHeaderEncoder()).kind(kind)
            .nameId(GroupId.of("first", 0).clusterId()).generation(generation).clusterId(clusterId).envelope()
            .from(PEER);
        return frame;
    }

    private String addressAfterHandshakeFrom(String address) {
        receive(handshake(1));
        first.poll((buffer, offset, length) -> first.locate(PEER, address), 1);
        switchboard.doWork(0);
        return wire.addressOf(PEER);
    }

    private static int offer(GroupTransport group, int length) {
        return group.offer(PEER, APPEND, new UnsafeBuffer(new byte[length]), 0, length);
    }

    private static int drain(GroupTransport group) {
        return group.poll((buffer, offset, length) -> {}, Integer.MAX_VALUE);
    }

    private void receive(byte[] frame) {
        wire.arrived.add(frame);
        switchboard.doWork(0);
    }

    private static byte[] handshake(int clusterId) {
        final byte[] frame = new byte[MAX_FRAME_LENGTH];
        new HelloEncoder().wrapAndApplyHeader(new UnsafeBuffer(frame), 0, new MessageHeaderEncoder()).envelope()
            .clusterId(clusterId).from(PEER);
        return frame;
    }

    private static byte[] count(int from, int groups) {
        final byte[] frame = new byte[MessageHeaderEncoder.ENCODED_LENGTH + LeaderCountEncoder.BLOCK_LENGTH];
        new LeaderCountEncoder().wrapAndApplyHeader(new UnsafeBuffer(frame), 0, new MessageHeaderEncoder())
            .groups(groups).surplus(1).envelope().from(from);
        return frame;
    }
}
