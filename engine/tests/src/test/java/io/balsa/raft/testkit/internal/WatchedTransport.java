package io.balsa.raft.testkit.internal;

import java.util.Map;
import java.util.Optional;

import io.balsa.raft.shared.MemoryShares;
import io.balsa.raft.shared.SharedTransport;
import io.balsa.raft.spi.Transport;
import org.agrona.DirectBuffer;

/** Passes each call on to a transport. A subclass overrides those that it watches. */
abstract class WatchedTransport implements Transport {
    private final Transport watched;

    WatchedTransport(Transport watched) {
        this.watched = watched;
    }

    @Override
    public int maxFrameLength(int stream) {
        return watched.maxFrameLength(stream);
    }

    @Override
    public int offer(int to, int stream, DirectBuffer buffer, int offset, int length) {
        return watched.offer(to, stream, buffer, offset, length);
    }

    @Override
    public int offerAt(int id, String address, DirectBuffer buffer, int offset, int length) {
        return watched.offerAt(id, address, buffer, offset, length);
    }

    @Override
    public int poll(FrameHandler handler, int limit) {
        return watched.poll(handler, limit);
    }

    @Override
    public int doWork() {
        return watched.doWork();
    }

    @Override
    public long roundTripNs(int peer) {
        return watched.roundTripNs(peer);
    }

    @Override
    public long undeliveredBytes(int peer, int stream) {
        return watched.undeliveredBytes(peer, stream);
    }

    @Override
    public void watchPeers() {
        watched.watchPeers();
    }

    @Override
    public boolean isDown(int peer) {
        return watched.isDown(peer);
    }

    @Override
    public void lookAgain(int peer) {
        watched.lookAgain(peer);
    }

    @Override
    public String addressOf(int member) {
        return watched.addressOf(member);
    }

    @Override
    public boolean locate(int peer, String address) {
        return watched.locate(peer, address);
    }

    @Override
    public boolean hasPeer(int member) {
        return watched.hasPeer(member);
    }

    @Override
    public void forget(int peer) {
        watched.forget(peer);
    }

    @Override
    public void close() {
        watched.close();
    }

    /** Passes each call on to a transport, and stands for one that the groups of a host share. */
    static class Shared extends WatchedTransport implements SharedTransport {
        Shared(Transport watched) {
            super(watched);
        }

        @Override
        public Optional<MemoryShares.Source> hostMemory() {
            return SharedTransport.hostMemoryOf(super.watched);
        }

        @Override
        public boolean beginJointMove(Map<Integer, String> stored) {
            return super.watched instanceof SharedTransport shared && shared.beginJointMove(stored);
        }
    }
}
