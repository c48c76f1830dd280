package io.balsa.aeron.internal.driver;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.balsa.aeron.internal.Streams;
import io.balsa.aeron.internal.flow.Flows;
import io.balsa.aeron.internal.flow.ReceiveFlow;
import io.balsa.aeron.internal.flow.Report;
import io.balsa.aeron.internal.flow.SendFlow;

/**
 * Lets the {@link Report}s between members travel in front of data that goes the same way, such as Raft's answers.
 *
 * <pre>
 *  | Aeron's setup frame (40) | driver id (8) |                                                     little-endian
 *  | Aeron's header, type EXT | session (4) | stream (4) | report (60) | 0 (4) | ... more reports ... | data frames
 * </pre>
 *
 * <p>Addresses cannot tell which socket leads to the sender of an image. So each driver has a random id, which it
 * states in its setup frames and as the receiver id of its status messages.
 *
 * <p>Aeron's status messages go on beside these. They alone move its window, and show that a path works both ways.
 */
final class CarriedReports {
    static final int LENGTH = 80;
    private static final int SESSION_OFFSET = 8;
    private static final int STREAM_OFFSET = 12;
    private static final int REPORT_OFFSET = 16;
    private static final int SETUP_LENGTH = SetupFlyweight.HEADER_LENGTH + Long.BYTES;

    final long driverId;
    private final Flows flows;
    private final List<Image> images = new ArrayList<>();
    private final ByteBuffer outgoing;
    private final HeaderFlyweight frame = new HeaderFlyweight();

    private record Image(long senderId, int sessionId, int streamId, ReceiveFlow flow) {
    }

    CarriedReports(long driverId, int maxLength, Flows flows) {
        this.driverId = driverId;
        this.flows = flows;
        outgoing = ByteBuffer.allocateDirect(maxLength);
    }

    /** Returns whether a report begins at {@code at}, where {@code rest} bytes are left. */
    static boolean beginsAt(ByteBuffer bytes, int at, int rest) {
        return rest >= LENGTH && ReturnFrames.type(bytes, at, rest) == HeaderFlyweight.HDR_TYPE_EXT;
    }

    /** Returns a setup frame with the id, valid until the next call, and any other datagram as it is. */
    ByteBuffer withDriverId(ByteBuffer datagram) {
        if (ReturnFrames.type(datagram, datagram.position(), datagram.remaining()) != HeaderFlyweight.HDR_TYPE_SETUP) {
            return datagram;
        }
        outgoing.clear().put(datagram);
        frame.wrap(outgoing);
        frame.frameLength(SETUP_LENGTH).putLong(SetupFlyweight.HEADER_LENGTH, driverId, LITTLE_ENDIAN);
        return outgoing.position(0).limit(SETUP_LENGTH);
    }

    /** Carries the reports of {@code flow} from now on, if its sender has stated an id in {@code setup}. */
    void onSetup(SetupFlyweight setup, int length, ReceiveFlow flow) {
        if (length < SETUP_LENGTH || setup.streamId() == Streams.SNAPSHOT
            || images.stream().anyMatch(known -> known.flow == flow)) {
            return;
        }
        final Image image = new Image(setup.getLong(SetupFlyweight.HEADER_LENGTH, LITTLE_ENDIAN), setup.sessionId(),
            setup.streamId(), flow);
        images.add(image);
        onChangeBeside(image);
        flow.whenClosed(() -> {
            images.remove(image);
            onChangeBeside(image);
        });
    }

    /** A sender with two images of one stream is changing its term buffers, and waits until the former is read. */
    private void onChangeBeside(Image changed) {
        final List<Image> ofStream = images.stream()
            .filter(image -> image.senderId == changed.senderId && image.streamId == changed.streamId).toList();
        ofStream.forEach(image -> image.flow.reportReading(ofStream.size() > 1));
    }

    /**
     * Returns {@code data} behind the reports for the driver {@code peerId} that have news and fit into one datagram
     * with it. The result is valid until the next call.
     */
    ByteBuffer addTo(ByteBuffer data, long peerId, long nowNs) {
        final int room = outgoing.capacity() - data.remaining();
        int at = 0;
        for (int i = 0; i < images.size() && at + LENGTH <= room; i++) {
            final Image image = images.get(i);
            if (image.senderId == peerId && image.flow.onAnswer(nowNs)) {
                write(image, at, nowNs);
                at += LENGTH;
            }
        }
        return at == 0 ? data : outgoing.clear().position(at).put(data).flip();
    }

    private void write(Image image, int at, long nowNs) {
        frame.wrap(outgoing, at, LENGTH);
        frame.setMemory(0, LENGTH, (byte) 0);
        frame.frameLength(LENGTH).headerType(HeaderFlyweight.HDR_TYPE_EXT);
        frame.putInt(SESSION_OFFSET, image.sessionId, LITTLE_ENDIAN);
        frame.putInt(STREAM_OFFSET, image.streamId, LITTLE_ENDIAN);
        image.flow.writeReport(frame, REPORT_OFFSET, flows.maxTermLength(), nowNs);
    }

    /** Passes the reports of the datagram between 0 and the position to their flows, and returns their length. */
    int take(ByteBuffer received) {
        int at = 0;
        for (; beginsAt(received, at, received.position() - at); at += LENGTH) {
            frame.wrap(received, at, LENGTH);
            final SendFlow flow = flows.sending(frame.getInt(SESSION_OFFSET, LITTLE_ENDIAN));
            if (flow != null && flow.streamId() == frame.getInt(STREAM_OFFSET, LITTLE_ENDIAN)) {
                flow.onCarriedReport(frame, REPORT_OFFSET);
            }
        }
        return at;
    }
}
