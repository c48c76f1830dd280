package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.regex.Pattern;

import io.balsa.raft.MessageRule.Ranges;
import io.balsa.raft.MessageRule.Sender;
import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.Inbox;
import io.balsa.raft.internal.Resources;
import io.balsa.raft.internal.Wiring;
import io.balsa.raft.internal.identity.Credentials;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.peer.Outbox;
import io.balsa.raft.shared.SharedTransport;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Membership.Member;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.spi.VoteStore;
import io.balsa.raft.wire.EnvelopeEncoder;
import io.balsa.raft.wire.MessageHeaderDecoder;
import io.balsa.raft.wire.MessageHeaderEncoder;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Demands a {@link MessageRule} for each message, and checks that a hosted member's {@link Inbox} follows it. */
final class MessageRulesTest {
    private static final long PEER_BOOT = 1L << 32 | 2;
    private static final long PEER_STORE = 1_002;
    private static final long ARRIVAL_NS = 2;

    private final Loopback network = new Loopback(3, 1 << 12);
    private final RingLog log = new RingLog(8, 1 << 10);
    private final MemoryStorage storage = new MemoryStorage(1, log).reopenedAtLevel(Levels.newest());

    /** What the sender's handshake shows. Each of the last two is barred from leading by one fence only. */
    private enum Peer {
        VOTER, BLANK, RIVAL_FOUNDER
    }

    @Test
    void eachMessageHasARule() throws IOException {
        final List<String> messages = Pattern.compile("<sbe:message\\s[^>]*?\\bname=\"(\\w+)\"")
            .matcher(Files.readString(Path.of("../src/main/sbe/raft.xml"))).results().map(one -> one.group(1)).toList();
        final List<String> decided = Arrays.stream(MessageRule.values()).map(rule -> rule.message).toList();
        assertFalse(messages.isEmpty());
        assertEquals(List.of(), messages.stream().filter(message -> !decided.contains(message)).toList(),
            "Add a row to MessageRule for each of these messages, and a case to Inbox.dispatch and to FrameView");
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "HELLO")
    void aVotersMessagePasses(MessageRule rule) throws ReflectiveOperationException {
        assertEquals(rule.sender != Sender.HOST, passes(Peer.VOTER, rule.newFrame()),
            "Inbox.minBlockLength must list " + rule.message + " unless its sender is a HOST");
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "HELLO")
    void theStorageFenceDropsWhatARivalFounderSendsAsLeader(MessageRule rule) throws ReflectiveOperationException {
        assertEquals(rule.sender == Sender.ANY_PEER, passes(Peer.RIVAL_FOUNDER, rule.newFrame()),
            "Inbox.leadsWithoutRight must list " + rule.message + " exactly if its sender is a LEADER_OR_CANDIDATE");
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "HELLO")
    void theFoundingFenceDropsWhatABlankPeerSendsAsLeader(MessageRule rule) throws ReflectiveOperationException {
        assertEquals(rule.sender == Sender.ANY_PEER, passes(Peer.BLANK, rule.newFrame()),
            "Inbox.admitByFounding must list " + rule.message + " exactly if its sender is a LEADER_OR_CANDIDATE");
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "HELLO")
    void fieldsOutOfRangeAreDroppedWhereTheRuleSaysSo(MessageRule rule) throws ReflectiveOperationException {
        final MutableDirectBuffer frame = rule.newFrame();
        frame.setMemory(MessageHeaderDecoder.ENCODED_LENGTH, new MessageHeaderDecoder().wrap(frame, 0).blockLength(),
            (byte) -1);
        assertEquals(rule.sender != Sender.HOST && rule.ranges == Ranges.LEFT_TO_PART, passes(Peer.VOTER, frame),
            "Inbox.wrapAndCheck must pass " + rule.message + " to FieldRanges exactly if its ranges are CHECKED");
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "HELLO")
    void aMessageOfAnEarlierSchemaIsDropped(MessageRule rule) throws ReflectiveOperationException {
        final MutableDirectBuffer frame = rule.newFrame();
        new MessageHeaderEncoder().wrap(frame, 0).version(3);
        assertFalse(passes(Peer.VOTER, frame));
    }

    /** Returns whether the frame reaches the dispatch. Its part may still drop it, so a count of drops cannot tell. */
    private boolean passes(Peer peer, MutableDirectBuffer frame) throws ReflectiveOperationException {
        if (peer == Peer.RIVAL_FOUNDER) {
            listAnotherStoreForPeer();
        }
        final Wiring<Long> parts = new Wiring<>(RaftConfig.builder(1, List.of(1, 2, 3)).maxCommandBytes(1 << 10)
            .windowBytes(1 << 16).proposalBytes(1 << 17).maxPending(64).build(), storage, storage.votes(),
            shared(network.port(1)), (index, term, command, offset, length) -> index, Runnable::run,
            new SplittableRandom(1), 0, null, Resources.ofOwn(Long.MAX_VALUE));
        final RaftAgent<Long> agent = new RaftAgent<>(parts);
        sendHandshake(peer);
        agent.doWork(ARRIVAL_NS - 1);
        assertEquals(0, agent.status().framesDropped(), "a handshake passes both fences");

        new EnvelopeEncoder().wrap(frame, MessageHeaderDecoder.ENCODED_LENGTH).clusterId(MemoryStorage.CLUSTER)
            .from(2).fromBoot(PEER_BOOT).to(1).toBoot(storage.boot()).reserved(0);
        network.port(2).offer(1, Transport.CONTROL, frame, 0, frame.capacity());
        agent.doWork(ARRIVAL_NS);
        final Field field = Inbox.class.getDeclaredField("links");
        field.setAccessible(true);
        final Links links = (Links) field.get(parts.inbox);
        return !links.isSilent(links.rowOf(2), 1, ARRIVAL_NS);
    }

    /** The entry stays uncommitted, since a committed one would fence all of the peer's messages. */
    private void listAnotherStoreForPeer() {
        final byte[] entry = Membership.of(2, List.of(new Member(1, true, false, false, 1_001, "", 0),
            new Member(2, true, false, false, PEER_STORE + 100, "", 0),
            new Member(3, true, false, false, 1_003, "", 0)))
            .encode();
        log.append(1, RaftLog.CONFIGURATION, new UnsafeBuffer(entry), 0, entry.length);
        storage.votes().persist(1, VoteStore.NOBODY);
    }

    private void sendHandshake(Peer peer) {
        final Outbox outbox = AgentGroup.introduced(new Outbox(network.port(2), new RingLog(log),
            new Links(new Rows(1), PEER_BOOT, 1, 0), AgentGroup.noChecks(2, 1, 3), MemoryStorage.CLUSTER, 2, PEER_BOOT,
            PEER_STORE, peer != Peer.BLANK, "here"));
        outbox.addHandshakeFlags(peer == Peer.RIVAL_FOUNDER ? Credentials.IS_FOUNDER : 0);
        outbox.hello(0, true);
    }

    /** Only a member with a shared transport has the founding fence. */
    private static Transport shared(Transport port) {
        return (Transport) Proxy.newProxyInstance(Transport.class.getClassLoader(),
            new Class<?>[] {SharedTransport.class}, (proxy, method, arguments) -> switch (method.getName()) {
                case "hostMemory" -> Optional.empty();
                case "beginJointMove" -> false;
                default -> method.invoke(port, arguments);
            });
    }
}
