package io.balsa.raft.internal.host;

import java.util.List;

import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.wire.EnvelopeDecoder;
import io.balsa.raft.wire.GroupNoticeDecoder;
import io.balsa.raft.wire.LeaderCountDecoder;
import io.balsa.raft.wire.MessageHeaderDecoder;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Moves frames between the host's transport and its groups, which it finds by the cluster id. A frame for a group that
 * the program has not started is dropped, and {@link GroupNotices} looks for the reason.
 */
final class Switchboard {
    /**
     * Caps a group's frames even if the transport allows longer ones. Each member has two buffers of a frame's size,
     * and the groups take turns on a shared stream by whole frames.
     */
    private static final int MAX_FRAME_BYTES = 32 << 10;
    private static final int FRAMES_PER_TURN = 512;
    private static final int ENVELOPE_END = MessageHeaderDecoder.ENCODED_LENGTH + EnvelopeDecoder.ENCODED_LENGTH;

    final GroupNotices notices;

    private final Transport transport;
    private final GroupTransport.Shared shared;
    private final LeaderCounts counts;
    private final HostMemory memory;
    private final Transport.FrameHandler dispatch = this::dispatch;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final EnvelopeDecoder envelope = new EnvelopeDecoder();
    /** Is copied for each change, so the loop needs no lock. */
    private volatile Long2ObjectHashMap<GroupTransport> groups = new Long2ObjectHashMap<>();
    private boolean isWatching;

    Switchboard(int selfId, Transport transport, PeerHosts hosts, LeaderCounts counts, HostMemory memory) {
        this.transport = transport;
        this.counts = counts;
        this.memory = memory;
        notices = new GroupNotices(selfId, hosts);
        shared = new GroupTransport.Shared(selfId, transport.addressOf(selfId), hosts, frameLimit(Transport.CONTROL),
            frameLimit(Transport.APPEND), frameLimit(Transport.SNAPSHOT));
    }

    private int frameLimit(int stream) {
        return Math.min(MAX_FRAME_BYTES, transport.maxFrameLength(stream));
    }

    /**
     * Registers a group and returns its transport. Throws if the cluster id is in use. Any thread may call it. Closing
     * that transport frees the id. {@code wakeMember} runs when a frame arrives, or a full outgoing queue has been
     * sent.
     */
    synchronized GroupTransport open(String group, long clusterId, Runnable wakeMember) {
        final GroupTransport other = groups.get(clusterId);
        if (other != null) {
            throw new RaftException("group " + group + " cannot start on host " + shared.selfId() + ": group "
                + other.group + " runs there with the same cluster id " + Long.toHexString(clusterId)
                + "; close that one, or restore a backup of one of them, which gives it a new id");
        }
        final GroupTransport opened = new GroupTransport(group, shared, memory, wakeMember, () -> remove(clusterId));
        final Long2ObjectHashMap<GroupTransport> more = new Long2ObjectHashMap<>(groups);
        more.put(clusterId, opened);
        groups = more;
        return opened;
    }

    private synchronized void remove(long clusterId) {
        final Long2ObjectHashMap<GroupTransport> fewer = new Long2ObjectHashMap<>(groups);
        fewer.remove(clusterId);
        groups = fewer;
    }

    /** Sends what the groups have queued, and hands them what has come. Returns how much was done. */
    int doWork(long nowNs) {
        memory.setTime(nowNs);
        int work = 0;
        final List<PeerHost> hosts = shared.hosts().all();
        for (int i = 0; i < hosts.size(); i++) {
            work += hosts.get(i).flush(nowNs);
        }
        work += transport.doWork() + transport.poll(dispatch, FRAMES_PER_TURN);
        if (shared.hosts().isWatchWanted) {
            shareHints(hosts);
        }
        return work;
    }

    /** Publishes the transport's crash hints. A new one wakes all groups, since a crashed leader sends no frame. */
    private void shareHints(List<PeerHost> hosts) {
        if (!isWatching) {
            isWatching = true;
            transport.watchPeers();
        }
        for (int i = 0; i < hosts.size(); i++) {
            if (hosts.get(i).pollDown()) {
                groups.forEachLong((clusterId, group) -> group.onHostDown());
            }
        }
    }

    /** Returns whether frames wait for room in the transport. */
    boolean isBackPressured() {
        boolean any = false;
        final List<PeerHost> hosts = shared.hosts().all();
        for (int i = 0; i < hosts.size(); i++) {
            any |= hosts.get(i).isBackPressured();
        }
        return any;
    }

    private void dispatch(DirectBuffer buffer, int offset, int length) {
        if (length < ENVELOPE_END || header.wrap(buffer, offset).schemaId() != MessageHeaderDecoder.SCHEMA_ID) {
            return;
        }
        if (header.templateId() == LeaderCountDecoder.TEMPLATE_ID) {
            counts.onFrame(buffer, offset, length);
            return;
        }
        if (header.templateId() == GroupNoticeDecoder.TEMPLATE_ID) {
            notices.onFrame(buffer, offset, length);
            return;
        }
        final GroupTransport group =
            groups.get(envelope.wrap(buffer, offset + MessageHeaderDecoder.ENCODED_LENGTH).clusterId());
        if (group != null) {
            group.receive(envelope.from(), buffer, offset, length);
        } else {
            notices.onUnknownId(envelope.from(), envelope.clusterId());
        }
    }
}
