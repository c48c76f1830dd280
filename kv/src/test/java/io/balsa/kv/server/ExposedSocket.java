package io.balsa.kv.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.SocketChannel;

/** Disguises a port on loopback as one that other hosts reach, and its clients as those of another host. */
final class ExposedSocket extends ServerSocket {
    private final InetAddress node = InetAddress.getByName("192.0.2.1");
    private final InetAddress client = InetAddress.getByName("192.0.2.2");
    private final ServerSocket bound;

    ExposedSocket(ServerSocket bound) throws IOException {
        this.bound = bound;
    }

    @Override
    public Socket accept() throws IOException {
        final SocketChannel accepted = bound.accept().getChannel();
        return new Socket() {
            @Override
            public InetAddress getInetAddress() {
                return client;
            }

            @Override
            public SocketChannel getChannel() {
                return accepted;
            }
        };
    }

    @Override
    public InetAddress getInetAddress() {
        return node;
    }

    @Override
    public int getLocalPort() {
        return bound.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        bound.close();
        super.close();
    }
}
