package io.balsa.raft.internal.host;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.balsa.raft.shared.MemoryShares;
import io.balsa.raft.shared.SharedTransport;
import io.balsa.raft.wire.HelloDecoder;
import io.balsa.raft.wire.MessageHeaderDecoder;
import io.balsa.raft.wire.RequestVoteDecoder;
import io.balsa.raft.wire.TimeoutNowDecoder;
import io.balsa.raft.wire.VoteDecoder;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableRingBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.IntHashSet;
import org.jspecify.annotations.Nullable;

/**
 * Gives one group a view of the host's transport. The view only fills and drains queues. The thread that
 * {@linkplain Visits visits} the member calls it, unless a method says otherwise.
 *
 * <p>The host's loop drives the shared transport, and moves frames between it and these queues.
 */
public final class GroupTransport implements SharedTransport, MemoryShares.Source {
    final String group;
    /** Holds the hosts that have sent frames since {@link LeaderSpread} cleared the set. Only the loop uses it. */
    final IntHashSet heard = new IntHashSet();
    /** Is the value of {@link #mismatch()}, or null. Only the loop writes it. */
    volatile @Nullable Mismatch mismatch;

    private final Shared shared;
    private final Runnable wakeMember;
    private final Runnable onClose;
    private final MemoryShares shares;
    private final FrameQueue received;
    private final Int2ObjectHashMap<Route> routes = new Int2ObjectHashMap<>();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    /** Decodes the frames in {@link #receive}, on the loop's thread. */
    private final MessageHeaderDecoder arrivingHeader = new MessageHeaderDecoder();
    private final ExpandableRingBuffer.MessageConsumer deliver =
        (buffer, offset, length, head) -> deliver(buffer, offset, length);
    private FrameHandler handler = (buffer, offset, length) -> {};
    private int delivered;
    /** Records whether the frame that the member handles now is a handshake. */
    private boolean isInHandshake;
    /** Is set if the hosts that other groups have introduced may be those of this group's original. */
    private boolean hasMovedJointly;
    private boolean closed;
    /** Is set once a close has run to its end. One that a full heap has cut short is repeated. */
    private boolean isReleased;
    /**
     * Records whether a frame of an election has come since the last {@link #takeElectionNews}. Belongs to the loop.
     */
    private boolean hasElectionNews;

    /** Holds what all groups of a host share. The three sizes are the maximum frame lengths of the streams. */
    record Shared(int selfId, String address, PeerHosts hosts, int controlBytes, int appendBytes, int snapshotBytes) {
    }

    /** Holds this group's outgoing queues to one host, one for each stream. */
    private final class Route {
        final PeerHost host;
        final Lane.Queue[] queues = new Lane.Queue[STREAMS];

        Route(PeerHost host) {
            this.host = host;
            for (int stream = 0; stream < STREAMS; stream++) {
                queues[stream] = host.lanes[stream].new Queue(wakeMember);
            }
        }
    }

    GroupTransport(String group, Shared shared, HostMemory memory, Runnable wakeMember, Runnable onClose) {
        this.group = group;
        this.shared = shared;
        this.wakeMember = wakeMember;
        this.onClose = onClose;
        shares = memory.newShares();
        received = new FrameQueue(shares.received(), memory::nowNs);
    }

    /**
     * Queues a frame for the member, and wakes it. Only the loop calls it. The sender counts as heard even if a full
     * queue drops the frame.
     */
    void receive(int from, DirectBuffer buffer, int offset, int length) {
        heard.add(from);
        final int template = arrivingHeader.wrap(buffer, offset).templateId();
        hasElectionNews |= template == RequestVoteDecoder.TEMPLATE_ID || template == VoteDecoder.TEMPLATE_ID
            || template == TimeoutNowDecoder.TEMPLATE_ID;
        received.add(buffer, offset, length);
        wakeMember.run();
    }

    /** Wakes the member, which may follow a leader on a host that now seems down. Only the loop calls it. */
    void onHostDown() {
        wakeMember.run();
    }

    /** Returns whether a RequestVote, Vote or TimeoutNow has arrived since the last call. Only the loop calls it. */
    public boolean takeElectionNews() {
        final boolean had = hasElectionNews;
        hasElectionNews = false;
        return had;
    }

    @Override
    public int maxFrameLength(int stream) {
        return stream == CONTROL ? shared.controlBytes : stream == APPEND ? shared.appendBytes : shared.snapshotBytes;
    }

    /**
     * Queues a frame for the host's loop to send; see {@link Lane.Queue}. A frame that is too long for {@code stream}
     * causes an exception.
     */
    @Override
    public int offer(int to, int stream, DirectBuffer buffer, int offset, int length) {
        if (length > maxFrameLength(stream)) { // here it stops one member, and on the loop all of them
            throw new IllegalArgumentException(
                "frame of " + length + " bytes: stream " + stream + " takes at most " + maxFrameLength(stream));
        }
        final Route route = routeTo(to);
        // While the host is short of memory, long frames wait in the log and pass one at a time.
        final int maxBytes =
            stream == CONTROL || shares.unsent().allows(Lane.QUEUE_BYTES) ? Lane.QUEUE_BYTES : FrameQueue.FIRST_BYTES;
        return route == null ? NOT_CONNECTED : route.queues[stream].offer(buffer, offset, length, maxBytes);
    }

    /** Sends to the host with this id, if it is known, since a host has one address for all groups. */
    @Override
    public int offerAt(int id, String address, DirectBuffer buffer, int offset, int length) {
        final boolean isPeer = routes.containsKey(id);
        final int outcome = offer(id, CONTROL, buffer, offset, length);
        if (!isPeer) {
            forget(id);
        }
        return outcome;
    }

    /**
     * Returns the queues to a peer, which it makes at first use. Returns null for an unknown host, or after a close. A
     * new route acquires the host, which keeps it known until {@code forget} or {@code close}.
     */
    private @Nullable Route routeTo(int peer) {
        final Route route = routes.get(peer);
        final PeerHost host = route == null && !closed ? shared.hosts.acquire(peer, hasMovedJointly) : null;
        return host == null ? route : addRoute(host);
    }

    /** The caller must have acquired {@code host}. */
    private Route addRoute(PeerHost host) {
        final Route route = new Route(host);
        routes.put(host.id, route);
        return route;
    }

    /** Delivers up to {@code limit} frames of all streams in the order of their arrival, and returns their number. */
    @Override
    public int poll(FrameHandler frameHandler, int limit) {
        handler = frameHandler;
        delivered = 0;
        received.poll(deliver, limit);
        return delivered;
    }

    private boolean deliver(DirectBuffer buffer, int offset, int length) {
        delivered++;
        isInHandshake = header.wrap(buffer, offset).templateId() == HelloDecoder.TEMPLATE_ID;
        handler.onFrame(buffer, offset, length);
        isInHandshake = false;
        return true;
    }

    /** Does nothing, since the host's loop drives the shared transport. */
    @Override
    public int doWork() {
        return 0;
    }

    /** Returns the round trip that the host's loop last read, or 0 if this group has no route to {@code peer}. */
    @Override
    public long roundTripNs(int peer) {
        final Route route = routes.get(peer);
        return route == null ? 0 : route.host.roundTripNs;
    }

    /**
     * Returns this group's queued bytes plus the stream's undelivered bytes up to this group's last frame. Returns 0
     * without a route or a connection.
     */
    @Override
    public long undeliveredBytes(int peer, int stream) {
        final Route route = routes.get(peer);
        return route == null ? 0 : route.queues[stream].undeliveredBytes();
    }

    /** Asks the loop to watch the other hosts. All groups share that watch, which lasts until the host closes. */
    @Override
    public void watchPeers() {
        shared.hosts.isWatchWanted = true;
    }

    /** Returns what the host's loop last read, or false if this group has no route to {@code peer}. */
    @Override
    public boolean isDown(int peer) {
        final Route route = routes.get(peer);
        return route != null && route.host.isDown;
    }

    /** Asks the loop to resolve the peer's host name again. It does nothing without a route to {@code peer}. */
    @Override
    public void lookAgain(int peer) {
        final Route route = routes.get(peer);
        if (route != null) {
            route.host.isMissed = true;
        }
    }

    /** Returns the address of this or another host, or an empty string if it is unknown. It may make a route. */
    @Override
    public String addressOf(int member) {
        if (member == shared.selfId) {
            return shared.address;
        }
        final Route route = routeTo(member);
        return route == null ? "" : route.host.address;
    }

    /**
     * Introduces or moves a host by the rules of {@link PeerHosts}, makes a route to it, and returns true. A move that
     * the rules refuse throws an {@code IllegalArgumentException}. During a handshake such a move is ignored instead,
     * since a handshake may spell a known address in another way. A malformed address, an id that no peer can have, or
     * one host too many always throws.
     */
    @Override
    public boolean locate(int peer, String address) {
        if (peer == shared.selfId || peer < 0 || peer > Character.MAX_VALUE) {
            throw new IllegalArgumentException("host " + peer + " is no peer of host " + shared.selfId);
        }
        final Route known = routeTo(peer);
        final PeerHost host = (known == null ? addRoute(shared.hosts.introduce(peer, address)) : known).host;
        if (!shared.hosts.move(host, address, isInHandshake) && !isInHandshake) {
            throw new IllegalArgumentException("host " + peer + " is at " + host.address + " for all groups, and "
                + group + " cannot put it at " + address + "; give that address, or start the host at the new one. If"
                + " it runs there already, open host " + shared.selfId + " again with that address in its hosts");
        }
        return true;
    }

    @Override
    public AddressMatch compareAddresses(String wanted, String listed) {
        return shared.hosts.compareAddresses(wanted, listed);
    }

    /** Returns another host's recent report that this group is deleted or has another id. Any thread may call it. */
    public Optional<Mismatch> mismatch() {
        return Optional.ofNullable(mismatch);
    }

    @Override
    public Optional<MemoryShares.Source> hostMemory() {
        return Optional.of(this);
    }

    @Override
    public boolean beginJointMove(Map<Integer, String> stored) {
        hasMovedJointly = shared.hosts.isJointMove(shared.selfId, shared.address, stored);
        if (hasMovedJointly) {
            final Map<Integer, String> named = shared.hosts.named();
            List.copyOf(routes.keySet()).stream().filter(peer -> !named.containsKey(peer)).forEach(this::forget);
        }
        return hasMovedJointly;
    }

    @Override
    public MemoryShares shares() {
        return shares;
    }

    @Override
    public void reserveForEntry(int bytes) {
        received.reserveForEntry(bytes);
    }

    @Override
    public void shrinkReceived() {
        received.shrink();
    }

    /** Returns by how much the outgoing queues have grown. The queue of received frames does not count. */
    @Override
    public long grownBytes() {
        long bytes = 0;
        for (final Route route : routes.values()) {
            for (final Lane.Queue queue : route.queues) {
                bytes += queue.grownBytes();
            }
        }
        return bytes;
    }

    /** Shrinks the outgoing queues that are nearly empty, and keeps their frames. */
    @Override
    public void shrink() {
        for (final Route route : routes.values()) {
            for (final Lane.Queue queue : route.queues) {
                queue.shrink();
            }
        }
    }

    /** Returns whether the host knows {@code member}, even through another group, and if so makes a route to it. */
    @Override
    public boolean hasPeer(int member) {
        return routeTo(member) != null;
    }

    /** Drops this group's route to {@code peer}. Other groups keep theirs, and queued frames are still sent. */
    @Override
    public void forget(int peer) {
        final Route route = routes.remove(peer);
        if (route != null) {
            shared.hosts.release(route.host);
        }
    }

    /**
     * Takes this group off the host's transport, so that its cluster id can be opened again. Frames that were accepted
     * are still sent. It also releases the group's hosts and memory shares. The shared transport stays open.
     */
    @Override
    public void close() {
        closed = true;
        if (!isReleased) {
            routes.values().forEach(route -> shared.hosts.release(route.host));
            routes.clear();
            shares.close();
            onClose.run();
            isReleased = true;
        }
    }
}
