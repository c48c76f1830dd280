package io.balsa.raft;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.spi.TransportException;
import io.balsa.raft.wire.EnvelopeEncoder;
import io.balsa.raft.wire.HelloEncoder;
import io.balsa.raft.wire.MessageHeaderDecoder;
import io.balsa.raft.wire.MessageHeaderEncoder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.MessageHandler;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/** Preallocated rings between nodes 1 to n, on one thread in turns or on one each. Frames can be lost or refused. */
final class Loopback {
    private static final int RING_BYTES = 1 << 20;
    /** Asks and brings nothing. */
    private static final int SHORT_FRAME = 256;

    private final int maxFrame;
    private final int ringBytes;
    private final List<Port> ports = new ArrayList<>();
    private Port beside;
    /** Whether all handshakes lose the id of their founding, as in a group that has none. */
    boolean dropsFoundingIds;

    Loopback(int nodes, int maxFrame) {
        this(nodes, maxFrame, RING_BYTES);
    }

    /** @param ringBytes how many bytes may be under way on one stream to one node; a power of two */
    Loopback(int nodes, int maxFrame, int ringBytes) {
        this.maxFrame = maxFrame;
        this.ringBytes = ringBytes;
        for (int id = 1; id <= nodes; id++) {
            ports.add(new Port(id, nodes));
        }
    }

    Port port(int nodeId) {
        return ports.get(nodeId - 1);
    }

    /** Returns a second end with this node's id, which gets what is sent to that address. */
    Port openBeside(int nodeId, String address) {
        beside = new Port(nodeId, ports.size());
        beside.at = address;
        return beside;
    }

    /** From now on, frames between the two vanish, both ways. */
    void cut(int a, int b) {
        for (int stream = 0; stream < Transport.STREAMS; stream++) {
            port(a).loses[b - 1][stream] = true;
            port(b).loses[a - 1][stream] = true;
        }
    }

    void heal() {
        for (final Port port : ports) {
            for (final boolean[] loses : port.loses) {
                Arrays.fill(loses, false);
            }
        }
    }

    /** One node's end. */
    final class Port implements Transport {
        @Override
        public boolean locate(int peer, String address) {
            requireForm(address);
            located.put(peer, address);
            return peer >= 1 && peer <= ports.size();
        }

        @Override
        public AddressMatch compareAddresses(String wanted, String listed) {
            requireForm(wanted);
            return isLookingUp ? AddressMatch.PENDING
                : wanted.equalsIgnoreCase(listed) ? AddressMatch.SAME : AddressMatch.DISTINCT;
        }

        private static void requireForm(String address) {
            if (address.contains(" ")) {
                throw new IllegalArgumentException("no address: " + address);
            }
        }

        @Override
        public String addressOf(int member) {
            return member == id ? at : located.getOrDefault(member, "");
        }

        /** Where peers must look for this node; empty: they find it anywhere. */
        String at = "";
        boolean isLookingUp;
        private final Map<Integer, String> located = new HashMap<>();
        private final int id;
        private final ManyToOneRingBuffer[] inbound = new ManyToOneRingBuffer[STREAMS];
        private final MessageHandler onMessage = this::onMessage;
        private FrameHandler handler;

        /** By peer and stream: frames are accepted and lost. */
        final boolean[][] loses;
        /** By peer: the answer to every offer on APPEND, if it is not ACCEPTED. */
        final int[] appendAnswer;
        /** By peer: frames and bytes accepted on APPEND. */
        final long[] appendFrames;
        final long[] appendBytes;
        /** By peer: bytes accepted on SNAPSHOT. */
        final long[] snapshotBytes;
        /** By peer: in so many of the next frames with bytes of a snapshot a bit flips. */
        final int[] spoils;
        /** By peer: frames accepted on CONTROL; any thread may look. */
        final AtomicLongArray controlFrames;
        final AtomicLong cycles = new AtomicLong();
        /** By peer: how often it was to be looked for again. */
        final int[] lookedFor;
        /** Whether its handshakes lose their flags, as with a small heap and without rounds. */
        boolean dropsHandshakeFlags;
        /** Frames of this template are accepted, and kept in {@link #held} instead of being sent. */
        int holdsTemplate;
        final List<byte[]> held = new ArrayList<>();
        long roundTripNs;
        volatile boolean closed;
        /** Runs in each turn of work; a test may let it throw. */
        volatile Runnable onWork = () -> {};

        Port(int id, int nodes) {
            this.id = id;
            loses = new boolean[nodes][STREAMS];
            appendAnswer = new int[nodes];
            appendFrames = new long[nodes];
            appendBytes = new long[nodes];
            snapshotBytes = new long[nodes];
            spoils = new int[nodes];
            controlFrames = new AtomicLongArray(nodes);
            lookedFor = new int[nodes];
            Arrays.fill(appendAnswer, ACCEPTED);
            for (int stream = 0; stream < STREAMS; stream++) {
                inbound[stream] = new ManyToOneRingBuffer(
                    new UnsafeBuffer(ByteBuffer.allocateDirect(ringBytes + RingBufferDescriptor.TRAILER_LENGTH)));
            }
        }

        @Override
        public int maxFrameLength(int stream) {
            return maxFrame;
        }

        @Override
        public int offer(int to, int stream, DirectBuffer buffer, int offset, int length) {
            if (length > maxFrame || to == id) {
                throw new IllegalArgumentException("frame of " + length + " bytes to node " + to);
            }
            if (stream == APPEND && appendAnswer[to - 1] != ACCEPTED) {
                return appendAnswer[to - 1];
            }
            if (stream == SNAPSHOT && spoils[to - 1] > 0 && length > SHORT_FRAME) {
                spoils[to - 1]--;
                ((MutableDirectBuffer) buffer).putByte(offset + length - 1,
                    (byte) ~buffer.getByte(offset + length - 1));
            }
            if (holdsTemplate != 0 && new MessageHeaderDecoder().wrap(buffer, offset).templateId() == holdsTemplate) {
                held.add(new byte[length]);
                buffer.getBytes(offset, held.getLast());
                return ACCEPTED;
            }
            if (dropsFoundingIds
                && new MessageHeaderDecoder().wrap(buffer, offset).templateId() == HelloEncoder.TEMPLATE_ID) {
                new HelloEncoder().wrap((MutableDirectBuffer) buffer, offset + MessageHeaderEncoder.ENCODED_LENGTH)
                    .founding(Membership.NO_FOUNDING);
            }
            if (dropsHandshakeFlags) {
                new EnvelopeEncoder().wrap((MutableDirectBuffer) buffer, offset + MessageHeaderEncoder.ENCODED_LENGTH)
                    .reserved(0);
            }
            final Port target = beside != null && beside.at.equals(addressOf(to)) ? beside : port(to);
            final boolean isFound = target.at.isEmpty() || target.at.equals(addressOf(to));
            if (isFound && !loses[to - 1][stream] && !target.inbound[stream].write(1, buffer, offset, length)) {
                return BACK_PRESSURED;
            }
            if (stream == APPEND) {
                appendFrames[to - 1]++;
                appendBytes[to - 1] += length;
            } else if (stream == SNAPSHOT) {
                snapshotBytes[to - 1] += length;
            } else {
                controlFrames.lazySet(to - 1, controlFrames.get(to - 1) + 1);
            }
            return ACCEPTED;
        }

        @Override
        public int poll(FrameHandler frames, int limit) {
            handler = frames;
            return inbound[CONTROL].read(onMessage, limit) + inbound[APPEND].read(onMessage, limit)
                + inbound[SNAPSHOT].read(onMessage, limit);
        }

        private void onMessage(int type, MutableDirectBuffer buffer, int offset, int length) {
            handler.onFrame(buffer, offset, length);
        }

        @Override
        public int doWork() {
            if (Thread.currentThread().isInterrupted()) { // as Aeron, which does not say so, and sockets, which close
                throw new TransportException("the thread of node " + id + " was interrupted");
            }
            onWork.run();
            cycles.incrementAndGet();
            return 0;
        }

        @Override
        public long roundTripNs(int peer) {
            return roundTripNs;
        }

        @Override
        public void lookAgain(int peer) {
            lookedFor[peer - 1]++;
        }

        @Override
        public void close() {
            closed = true;
        }
    }
}
