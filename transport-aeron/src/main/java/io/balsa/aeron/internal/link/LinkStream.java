package io.balsa.aeron.internal.link;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

import io.aeron.Aeron;
import io.aeron.Image;
import io.aeron.ImageFragmentAssembler;
import io.aeron.Subscription;
import io.aeron.exceptions.RegistrationException;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.Header;
import io.balsa.aeron.Endpoint;
import io.balsa.aeron.internal.buffer.BufferPlan;
import io.balsa.aeron.internal.driver.DriverSockets;
import io.balsa.aeron.internal.driver.EmbeddedAeron;
import io.balsa.aeron.internal.driver.Origin;
import io.balsa.aeron.shared.ClientGrant;
import org.agrona.DirectBuffer;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Receives the messages of one Aeron stream for a {@code RequestLink}. At a client port each key has its own stream, so
 * the subscription proves which key sent a message, whereas a sender can forge the ids in a frame's header. Only the
 * link's thread uses this class.
 */
public final class LinkStream {
    private static final int POLL_LIMIT = 64;
    /** The longest frame that is accepted: Aeron's maximum message length with the shortest term buffers. */
    private static final int MAX_FRAME_BYTES = BufferPlan.CONTROL_TERM / 8;
    private static final int REMEMBERED_SESSIONS = 1024;

    private final Aeron client;
    private final DriverSockets sockets;
    private final int id;
    private final long registration;
    private final Listener listener;
    private final Long2ObjectHashMap<Connection> connections = new Long2ObjectHashMap<>();
    /** How far the latest ended sessions were read. A late setup frame opens one again at an earlier position. */
    private final SequencedMap<Long, Long> readPositions = new LinkedHashMap<>();
    /** Null until the driver has made it. */
    private Subscription subscription;
    private ClientGrant grant;
    private boolean isClosed;

    /** Receives the messages and events of a stream, on the link's thread. */
    public interface Listener {
        /**
         * Returns whether a message of several parts may go on; false drops it. It is called for each part but the
         * last.
         *
         * @param id     the message's request id
         * @param held   the bytes of the message that arrived before this part
         * @param length the length of this part, with its header
         */
        boolean onPart(long id, int held, int length);

        /** Handles a whole message, which is an answer if {@code flags} has {@code LinkFrame.ANSWER}. */
        void onMessage(LinkStream stream, Origin sender, long id, int flags, byte[] message);

        /**
         * Reports that the last connection of {@code sender} on {@code stream} has ended. It runs within the driver's
         * turn.
         */
        void onGone(LinkStream stream, Origin sender);
    }

    /** Requests a subscription to the stream {@code id} on {@code channel}, without waiting for it. */
    LinkStream(EmbeddedAeron aeron, String channel, int id, ClientGrant grant, Listener listener) {
        this.id = id;
        this.grant = grant;
        this.listener = listener;
        client = aeron.client();
        sockets = aeron.sockets();
        registration = client.asyncAddSubscription(channel, id, aeron::onImage, this::onGone);
    }

    public int id() {
        return id;
    }

    /** Returns what the senders on this stream may do. */
    public ClientGrant grant() {
        return grant;
    }

    void grant(ClientGrant changed) {
        grant = changed;
    }

    /** Returns the address of the socket, or empty until that is open. It throws if the socket cannot be bound. */
    Optional<Endpoint> address() {
        return pollOpened() ? Optional.ofNullable(subscription.resolvedEndpoint()).map(Endpoint::parse)
            : Optional.empty();
    }

    /** Polls each sender's connection, passes whole messages to the listener, and returns the work count. */
    int poll() {
        int work = 0;
        for (int i = 0; pollOpened() && i < subscription.imageCount(); i++) {
            final Image image = subscription.imageAtIndex(i);
            Connection connection = connections.get(image.correlationId());
            if (connection == null) {
                connection = new Connection(image);
                connections.put(image.correlationId(), connection);
            }
            work += connection.poll();
        }
        return work;
    }

    /**
     * Polls the driver for the subscription if it is missing, and returns whether it exists. It throws if the driver
     * has refused it. A subscription that {@code close} has closed still counts as existing.
     */
    private boolean pollOpened() {
        if (subscription == null) {
            subscription = client.getSubscription(registration);
        }
        return subscription != null;
    }

    /** Returns the bytes of all incomplete messages. */
    long heldBytes() {
        long bytes = 0;
        for (final Connection connection : connections.values()) {
            bytes += connection.assembly.heldBytes();
        }
        return bytes;
    }

    public boolean isClosed() {
        return isClosed;
    }

    void close() {
        isClosed = true;
        if (subscription == null) {
            client.asyncRemoveSubscription(registration);
        } else {
            subscription.close();
        }
    }

    /**
     * Forgets the connection of {@code image}, and keeps its read position in {@code readPositions}. It tells the
     * listener if the sender is known and has no other connection on this stream.
     */
    private void onGone(Image image) {
        final Connection gone = connections.remove(image.correlationId());
        if (gone == null) {
            return;
        }
        readPositions.putLast(sessionOf(image), gone.readPosition);
        if (readPositions.size() > REMEMBERED_SESSIONS) {
            readPositions.pollFirstEntry();
        }
        if (gone.sender != null && !hears(gone.sender)) {
            listener.onGone(this, gone.sender);
        }
    }

    /**
     * Returns the key of the image's session in {@code readPositions}. It includes the random initial term id, since
     * two senders may draw the same session id.
     */
    private static long sessionOf(Image image) {
        return Hashing.compoundKey(image.sessionId(), image.initialTermId());
    }

    /** Returns whether {@code sender} has a connection on this stream. */
    private boolean hears(Origin sender) {
        for (final Connection connection : connections.values()) {
            if (sender.equals(connection.sender)) {
                return true;
            }
        }
        return false;
    }

    private record Arrived(long id, int flags, byte[] message) {
    }

    /** Joins the fragments of one image to frames, and those to messages. */
    private final class Connection implements FragmentHandler {
        private final Image image;
        private final String host;
        private final ImageFragmentAssembler fragments = new ImageFragmentAssembler(this::onFrame);
        private final List<Arrived> arrived = new ArrayList<>();
        private final LinkAssembly assembly = new LinkAssembly();
        private long readPosition;
        private long frameBytes;
        private boolean isRejected;
        /** The sender. If it has no return path, this is null until the first frame has named its port. */
        private Origin sender;

        /**
         * Creates the connection of {@code image}, which resumes after the position that its session was read to
         * before. It takes only the host from Aeron's name of the source. That name is no valid {@link Endpoint}: it
         * has IPv6 without brackets, and its port may be 0.
         */
        Connection(Image image) {
            this.image = image;
            host = image.sourceIdentity().substring(0, image.sourceIdentity().lastIndexOf(':'));
            sender = sockets.origin(image.sessionId(), id).orElse(null);
            readPosition = readPositions.getOrDefault(sessionOf(image), 0L);
        }

        /**
         * Reads up to {@code POLL_LIMIT} fragments, passes the completed messages to the listener, and returns the
         * fragment count. A frame with an impossible length rejects the connection. The messages are passed after the
         * image's poll, so that a handler's exception ends the link and a sender's fault does not.
         */
        int poll() {
            int work = 0;
            try {
                work = isRejected ? 0 : image.poll(this, POLL_LIMIT);
            } catch (IndexOutOfBoundsException | IllegalArgumentException e) { // Aeron believes each frame's length
                reject();
            }
            for (int i = 0; i < arrived.size(); i++) {
                final Arrived next = arrived.get(i);
                listener.onMessage(LinkStream.this, sender, next.id, next.flags, next.message);
            }
            arrived.clear();
            return work;
        }

        /** Stops reading this connection for good, and asks the driver to reject its image. */
        private void reject() {
            isRejected = true;
            try {
                image.reject("a frame has an impossible length");
            } catch (RegistrationException e) {
                // the driver has dropped the image already
            }
        }

        /**
         * Passes a fragment to the assembler, unless it was read before or its frame exceeds {@code MAX_FRAME_BYTES}.
         */
        @Override
        public void onFragment(DirectBuffer buffer, int offset, int length, Header header) {
            if (header.position() <= readPosition) {
                return;
            }
            readPosition = header.position();
            frameBytes = (header.flags() & FrameDescriptor.BEGIN_FRAG_FLAG) != 0 ? length : frameBytes + length;
            if (frameBytes <= MAX_FRAME_BYTES) { // Aeron's assembler would grow without limit
                fragments.onFragment(buffer, offset, length, header);
            }
        }

        /**
         * Adds the frame's part to its message, and puts a completed message into {@code arrived}. It ignores a
         * malformed frame, and drops a message for which {@code listener.onPart} returns false. It also sets
         * {@code sender} if that is null.
         */
        private void onFrame(DirectBuffer buffer, int offset, int length, Header header) {
            if (!LinkFrame.isWellFormed(buffer, offset, length)) {
                return;
            }
            if (sender == null) {
                sender = new Origin(new Endpoint(host, LinkFrame.port(buffer, offset)), Origin.NO_PATH);
            }
            final int flags = LinkFrame.flags(buffer, offset);
            if ((flags & LinkFrame.BEGIN) != 0) {
                assembly.drop(); // a message that its sender gave up must not count against this one
            }
            if ((flags & LinkFrame.END) == 0
                && !listener.onPart(LinkFrame.id(buffer, offset), assembly.heldBytes(), length)) {
                assembly.drop();
                return;
            }
            final Optional<byte[]> message =
                assembly.onPart(flags, buffer, offset + LinkFrame.HEADER, length - LinkFrame.HEADER);
            if (message.isPresent()) {
                arrived.add(new Arrived(LinkFrame.id(buffer, offset), flags, message.get()));
            }
        }
    }
}
