package io.balsa.raft.internal.host;

import java.util.HashMap;
import java.util.Map;

import io.balsa.raft.shared.GroupId;
import io.balsa.raft.wire.BooleanType;
import io.balsa.raft.wire.GroupNoticeDecoder;
import io.balsa.raft.wire.GroupNoticeEncoder;
import io.balsa.raft.wire.MessageHeaderEncoder;
import io.balsa.raft.wire.NoticeKind;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Finds out why a host gets frames of a cluster id that it does not run, and gives the members a {@link Mismatch}.
 * Belongs to the loop. Frames carry no name, so it takes three notices:
 *
 * <ol>
 * <li>The receiver says that the id is unknown, once a second.
 * <li>The sender answers with the id of the group's name, and its {@linkplain GroupId generation}.
 * <li>The receiver says what it has deleted or runs under that name. It stays silent if it knows no such name.
 * </ol>
 *
 * <p>Hosts that agree send none. A notice stops no member and deletes nothing.
 */
final class GroupNotices {
    /** A mismatch is forgotten when no notice has repeated it for this many {@linkplain HostLoop ticks}. */
    static final int KEPT_TICKS = 20;

    /** A round lasts a second, in which each host is asked about each id at most once. */
    private static final int TICKS_PER_ROUND = 4;
    private static final int MAX_QUESTIONS_PER_ROUND = 4096;
    private static final int FRAME_BYTES = MessageHeaderEncoder.ENCODED_LENGTH + GroupNoticeEncoder.BLOCK_LENGTH;

    final GroupIds ids = new GroupIds();

    private final int selfId;
    private final PeerHosts hosts;
    /** Holds the sum of cluster id and host for each question of this round. */
    private final LongHashSet asked = new LongHashSet();
    /** Has the tick at which each member's mismatch expires. */
    private final Map<GroupTransport, Long> expiries = new HashMap<>();
    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[FRAME_BYTES]);
    private final GroupNoticeEncoder encoder =
        new GroupNoticeEncoder().wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder());
    private final GroupNoticeDecoder decoder = new GroupNoticeDecoder();
    private long tick;

    GroupNotices(int selfId, PeerHosts hosts) {
        this.selfId = selfId;
        this.hosts = hosts;
    }

    /** Forgets old questions and mismatches. The loop calls it once in each tick. */
    void tick() {
        if (++tick % TICKS_PER_ROUND == 0) {
            asked.clear();
            expiries.forEach((member, expiry) -> {
                if (expiry <= tick) {
                    member.mismatch = null;
                }
            });
            expiries.values().removeIf(expiry -> expiry <= tick);
        }
    }

    /** Asks the sender of a dropped frame which group has this {@code clusterId}. */
    void onUnknownId(int from, long clusterId) {
        if (asked.size() < MAX_QUESTIONS_PER_ROUND && asked.add(clusterId + from) && !ids.isEmpty()) {
            encoder.kind(NoticeKind.UNKNOWN).clusterId(clusterId).nameId(0).generation(0);
            send(from, BooleanType.YES);
        }
    }

    void onFrame(DirectBuffer buffer, int offset, int length) {
        decoder.wrap(buffer, offset + MessageHeaderEncoder.ENCODED_LENGTH, GroupNoticeDecoder.BLOCK_LENGTH,
            GroupNoticeDecoder.SCHEMA_VERSION);
        if (length < FRAME_BYTES || decoder.envelope().to() != selfId || decoder.generation() < 0
            || decoder.kindRaw() > NoticeKind.DELETED.value()) {
            return;
        }
        final int from = decoder.envelope().from();
        if (decoder.kind() == NoticeKind.UNKNOWN) {
            final GroupIds.Running running = ids.withClusterId(decoder.clusterId());
            if (running != null) {
                sendIdsOf(running, from, BooleanType.YES);
            }
        } else if (decoder.kind() == NoticeKind.DELETED) {
            final GroupIds.Running running = ids.withNameId(decoder.nameId());
            if (running != null && running.id().generation() <= decoder.generation()) {
                noteMismatch(running, from);
            }
        } else {
            onMemberOf(from);
        }
    }

    /** Handles the notice in {@code decoder}, in which {@code host} states the ids of its member. */
    private void onMemberOf(int host) {
        final GroupIds.Running running = ids.withNameId(decoder.nameId());
        if (decoder.generation() <= ids.deletedUpTo(decoder.nameId())) {
            encoder.kind(NoticeKind.DELETED).clusterId(decoder.clusterId()).nameId(decoder.nameId())
                .generation(decoder.generation());
            send(host, BooleanType.NO);
        } else if (running != null && running.id().clusterId() != decoder.clusterId()) {
            noteMismatch(running, host);
            if (decoder.asksRaw() == BooleanType.YES.value()) {
                sendIdsOf(running, host, BooleanType.NO);
            }
        }
    }

    /** Keeps the first of several mismatches of equal weight, so that the member's warning stays the same. */
    private void noteMismatch(GroupIds.Running running, int host) {
        final GroupTransport member = running.member().transport();
        final Mismatch known = member.mismatch;
        final Mismatch found = new Mismatch(running.id(), host, decoder.kind(),
            new GroupId(running.id().name(), decoder.generation(), decoder.clusterId()));
        if (known == null || found.weight() > known.weight() || found.equals(known)) {
            member.mismatch = found;
            expiries.put(member, tick + KEPT_TICKS);
        }
    }

    /** {@code asks} requests the other host's ids if they differ. */
    private void sendIdsOf(GroupIds.Running running, int to, BooleanType asks) {
        encoder.kind(running.member().leadership().hasLeader() ? NoticeKind.LED : NoticeKind.LEADERLESS)
            .clusterId(running.id().clusterId()).nameId(running.nameId()).generation(running.id().generation());
        send(to, asks);
    }

    /** The notice is lost if the host is unknown or its queue is full. */
    private void send(int to, BooleanType asks) {
        encoder.asks(asks).envelope().from(selfId).to(to);
        for (final PeerHost host : hosts.all()) {
            if (host.id == to) {
                host.ownFrames.offer(frame, 0, FRAME_BYTES);
            }
        }
    }
}
