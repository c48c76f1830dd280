package io.balsa.aeron.internal.driver;

import java.nio.channels.DatagramChannel;

import io.balsa.aeron.internal.seal.Gate;

/** Lets the seal's tests send as a listening socket of the transport answers a handshake. */
public final class QuietWire {
    private QuietWire() {
    }

    public static Gate.Wire of(DatagramChannel socket) {
        return (datagram, to) -> DriverSockets.sendQuietly(socket, datagram, to);
    }
}
