package io.balsa.benchmarks;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;

import org.agrona.CloseHelper;

/** Sends a datagram there and back between two sockets on loopback, which one spinning thread serves. */
public final class FloorWire implements Closeable {
    private final ByteBuffer data;
    private final DatagramChannel here;
    private final DatagramChannel there;

    /** Joins the sockets, for datagrams of {@code length} bytes. */
    public FloorWire(int length) throws IOException {
        data = ByteBuffer.allocateDirect(length);
        here = bound();
        there = bound();
        here.connect(there.getLocalAddress());
        there.connect(here.getLocalAddress());
    }

    private static DatagramChannel bound() throws IOException {
        final DatagramChannel channel = DatagramChannel.open();
        channel.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        channel.configureBlocking(false);
        return channel;
    }

    /** Returns when the datagram is back. */
    public void roundTrip() throws IOException {
        carry(here, there);
        carry(there, here);
    }

    private void carry(DatagramChannel from, DatagramChannel to) throws IOException {
        from.write(data.clear());
        while (to.read(data.clear()) <= 0) {
            Thread.onSpinWait();
        }
    }

    @Override
    public void close() {
        CloseHelper.closeAll(here, there);
    }
}
