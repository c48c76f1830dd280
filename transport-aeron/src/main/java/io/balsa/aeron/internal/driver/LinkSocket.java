package io.balsa.aeron.internal.driver;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.DriverConductorProxy;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.UdpChannel;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import io.balsa.aeron.internal.flow.ReceiveFlow;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * Listens for a link, and lets answers return the way that their questions came. Answers are ordinary publications and
 * images, with their flows and buffers; only their datagrams take the sockets of the questions.
 *
 * <pre>
 *  asker                                                          answerer
 *  publication --&gt; AskingSocket  -- questions, reports --&gt;  LinkSocket --&gt; image
 *  image &lt;-- LinkSocket &lt;--'     &lt;-- answers, reports ----      '--&lt; ReturnSocket &lt;-- publication
 * </pre>
 */
final class LinkSocket extends ListeningSocket {
    /** The driver reads one datagram a turn, and the reports of many askers must not use those turns up. */
    private static final int REPLIES_PER_TURN = 64;

    final ReturnPaths paths = new ReturnPaths();
    /** By the session of each publication of answers. */
    final Int2ObjectHashMap<ReturnSocket> returning = new Int2ObjectHashMap<>();
    /** By the address that each sends to. */
    final Map<InetSocketAddress, AskingSocket> asking = new HashMap<>();
    /** The images of answers, and the socket through which each came. */
    private final Map<ReceiveFlow, AskingSocket> returned = new HashMap<>();
    private final SecureRandom random = new SecureRandom();
    private final AddressProofs proofs = new AddressProofs(random);
    private final DriverConductorProxy conductor;
    private final DataHeaderFlyweight data = new DataHeaderFlyweight();
    private final SetupFlyweight setup = new SetupFlyweight();
    private final StatusMessageFlyweight status = new StatusMessageFlyweight();
    private final NakFlyweight nak = new NakFlyweight();
    /** The socket whose datagram Aeron handles at this moment; null for this one. */
    private AskingSocket through;

    LinkSocket(DriverSockets sockets, UdpChannel channel, DataPacketDispatcher dispatcher,
               AtomicCounter state, MediaDriver.Context driver) {
        super(sockets, channel, dispatcher, state, driver);
        conductor = DriverParts.conductor(driver);
    }

    /** Makes the socket for one of this link's channels. */
    SendingSocket sendingSocket(UdpChannel channel, AtomicCounter state) {
        final Optional<ReturnPaths.Name> path = ReturnSocket.pathOf(channel);
        if (path.isPresent()) {
            return new ReturnSocket(sockets, this, path.get(), channel, state, context);
        }
        return new AskingSocket(sockets, this, random.nextLong(1, Long.MAX_VALUE), channel, state, context);
    }

    @Override
    InetSocketAddress nextAdmitted(ByteBuffer buffer) {
        for (int i = 0; i < REPLIES_PER_TURN; i++) {
            final InetSocketAddress source = super.nextAdmitted(buffer);
            if (source != null && needsProof(source)) {
                proofs.onReceived(source, buffer.position(), nowNs());
            }
            if (source == null || !takeReply(buffer, source)) {
                return source;
            }
            sockets.onHandedOver();
        }
        return null;
    }

    /** Handles a datagram if it is an asker's reply to answers or to a challenge, and returns whether it was. */
    private boolean takeReply(ByteBuffer buffer, InetSocketAddress source) {
        final int length = buffer.position();
        switch (ReturnFrames.type(buffer, 0, length)) {
            case HeaderFlyweight.HDR_TYPE_SM -> {
                status.wrap(buffer);
                if (length >= Math.max(StatusMessageFlyweight.HEADER_LENGTH, status.frameLength())
                    && answers(status.sessionId(), source)) {
                    returning.get(status.sessionId()).onStatusMessage(status, status, length, source, conductor);
                }
            }
            case HeaderFlyweight.HDR_TYPE_NAK -> {
                nak.wrap(buffer);
                if (length >= NakFlyweight.HEADER_LENGTH && answers(nak.sessionId(), source)) {
                    returning.get(nak.sessionId()).onNakMessage(nak, nak, length, source);
                }
            }
            case HeaderFlyweight.HDR_TYPE_EXT -> {
                data.wrap(buffer);
                if (length == ReturnFrames.CHALLENGE_LENGTH) {
                    proofs.onToken(source, ReturnFrames.token(data));
                }
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private boolean answers(int sessionId, InetSocketAddress asker) {
        final ReturnSocket socket = returning.get(sessionId);
        return socket != null && asker.equals(socket.address());
    }

    /** Handles a datagram of an asking socket unless it is a reply to questions, and returns whether it did. */
    boolean takeReturned(AskingSocket socket, ByteBuffer buffer, InetSocketAddress source) {
        final int length = buffer.position();
        data.wrap(buffer);
        through = socket;
        try {
            switch (ReturnFrames.type(buffer, 0, length)) {
                case HeaderFlyweight.HDR_TYPE_DATA, HeaderFlyweight.HDR_TYPE_PAD ->
                    onDataPacket(data, data, length, source, 0);
                case HeaderFlyweight.HDR_TYPE_SETUP -> onReturnedSetup(socket, buffer, source);
                case HeaderFlyweight.HDR_TYPE_EXT -> {
                    if (length == ReturnFrames.CHALLENGE_LENGTH) {
                        socket.transmit(ReturnFrames.challenge(ReturnFrames.token(data)));
                    }
                }
                default -> {
                    return false;
                }
            }
        } finally {
            through = null;
        }
        sockets.onHandedOver();
        return true;
    }

    private void onReturnedSetup(AskingSocket socket, ByteBuffer buffer, InetSocketAddress source) {
        setup.wrap(buffer);
        if (ReturnFrames.pathId(setup, buffer.position()) != socket.pathId()) {
            return; // these answers are for an asker that had this address before
        }
        super.onSetupMessage(setup, setup, buffer.position(), source, 0);
        final ReceiveFlow image = sockets.flows.receiving(setup.sessionId(), setup.streamId());
        if (image != null && !paths.has(image) && returned.putIfAbsent(image, socket) == null) {
            image.whenClosed(() -> returned.remove(image));
        }
    }

    @Override
    public void onSetupMessage(SetupFlyweight header, UnsafeBuffer buffer, int length, InetSocketAddress source,
                               int transportIndex) {
        super.onSetupMessage(header, buffer, length, source, transportIndex); // an invoked driver makes the image now
        final ReceiveFlow image = sockets.flows.receiving(header.sessionId(), header.streamId());
        final long pathId = ReturnFrames.pathId(buffer, length);
        if (image != null && pathId != Origin.NO_PATH && source.getPort() != 0 && !returned.containsKey(image)) {
            paths.add(image, new ReturnPaths.Name(header.streamId(), pathId), source);
            follow(image, source);
        }
    }

    @Override
    void follow(ReceiveFlow image, InetSocketAddress source) {
        super.follow(image, source);
        if (paths.follow(image) && needsProof(source)) {
            final OptionalLong token = proofs.dueChallenge(source, nowNs());
            if (token.isPresent()) {
                sendTo(ReturnFrames.challenge(token.getAsLong()), source);
            }
        }
    }

    @Override
    int receivingPort() {
        return through == null ? super.receivingPort() : through.port();
    }

    @Override
    void replyTo(ReceiveFlow image, ByteBuffer datagram) {
        final AskingSocket socket = returned.get(image);
        if (socket == null) {
            super.replyTo(image, datagram);
        } else {
            socket.transmit(datagram);
        }
    }

    @Override
    public int sendTo(ByteBuffer datagram, InetSocketAddress to) {
        if (through != null) { // Aeron asks for the setup of answers whose image it has given up
            return through.transmit(datagram);
        }
        return !needsProof(to) || proofs.spend(to, datagram.remaining()) ? super.sendTo(datagram, to) : 0;
    }

    private boolean needsProof(InetSocketAddress address) {
        return !sockets.flows.isOnThisHost(address) && !gate.hasProved(address);
    }

    private long nowNs() {
        return context.receiverCachedNanoClock().nanoTime();
    }
}
