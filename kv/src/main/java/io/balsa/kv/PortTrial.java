package io.balsa.kv;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.nio.channels.NetworkChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import io.balsa.kv.resp.HostPort;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.spi.RaftException;

/**
 * Tries whether a node could listen at its addresses, and throws {@link RaftException} for a wrong one. A taken port is
 * only a warning, since settings are often checked while their node runs.
 */
final class PortTrial {
    private enum Protocol {
        TCP, UDP
    }

    private final Consumer<String> warnings;
    private final List<InetSocketAddress> triedForTcp = new ArrayList<>();

    PortTrial(Consumer<String> warnings) {
        this.warnings = warnings;
    }

    void tcp(HostPort address) {
        final InetSocketAddress local = attempt(Protocol.TCP, address);
        if (triedForTcp.stream().anyMatch(other -> overlap(local, other))) {
            throw new RaftException("TCP port " + address.port() + " is given for clients and for HTTP; give each "
                + "its own");
        }
        triedForTcp.add(local);
    }

    void udp(HostPort address) {
        attempt(Protocol.UDP, address);
    }

    private InetSocketAddress attempt(Protocol protocol, HostPort address) {
        final String fault = "cannot listen on " + protocol + " " + address;
        final InetSocketAddress local = address.resolved();
        if (local.isUnresolved()) {
            throw new RaftException(fault + ": the host is not known here; give a numeric address of this machine");
        }
        try {
            bind(protocol, new InetSocketAddress(local.getAddress(), 0));
        } catch (IOException | UnsupportedAddressTypeException e) {
            throw new RaftException(fault + " (" + Causes.of(e) + "); give an address of this machine", e);
        }
        try {
            bind(protocol, local);
        } catch (IOException e) {
            warnings.accept(fault + " now (" + Causes.of(e) + "); unless this node runs there, free the port or "
                + "choose another");
        }
        return local;
    }

    /** The TCP socket never listens, so no client connects to it. */
    private static void bind(Protocol protocol, InetSocketAddress local) throws IOException {
        try (NetworkChannel channel = protocol == Protocol.TCP ? SocketChannel.open() : DatagramChannel.open()) {
            channel.setOption(StandardSocketOptions.SO_REUSEADDR, protocol == Protocol.TCP).bind(local);
        }
    }

    private static boolean overlap(InetSocketAddress one, InetSocketAddress other) {
        return one.getPort() != 0 && one.getPort() == other.getPort()
            && (one.equals(other) || one.getAddress().isAnyLocalAddress() || other.getAddress().isAnyLocalAddress());
    }
}
