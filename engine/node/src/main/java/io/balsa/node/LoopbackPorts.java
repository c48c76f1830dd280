package io.balsa.node;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

import io.balsa.raft.spi.RaftException;

/** Finds free UDP ports for members on this host, below those that Linux gives to any socket by itself. */
final class LoopbackPorts {
    private static final String HOST = "127.0.0.1";
    private static final int LOWEST = 10_000;
    private static final int PAIRS = 4_500;
    /** Rises, so that a stopped member's ports stay its own within this JVM. */
    private static final AtomicInteger NEXT_PAIR = new AtomicInteger(ThreadLocalRandom.current().nextInt(PAIRS));

    private LoopbackPorts() {
    }

    /** Returns addresses for members 0 to {@code count - 1}, each with a free next port. */
    static Map<Integer, String> addresses(int count) {
        final Map<Integer, String> addresses = new TreeMap<>();
        for (int tried = 0; addresses.size() < count; tried++) {
            if (tried == PAIRS) {
                throw new RaftException("no free UDP ports on " + HOST + "; check that the loopback interface is up");
            }
            final int port = LOWEST + 2 * Math.floorMod(NEXT_PAIR.getAndIncrement(), PAIRS);
            if (isFree(port) && isFree(port + 1)) {
                addresses.put(addresses.size(), HOST + ":" + port);
            }
        }
        return addresses;
    }

    private static boolean isFree(int port) {
        try (DatagramSocket socket = new DatagramSocket(new InetSocketAddress(HOST, port))) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
