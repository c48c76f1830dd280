package io.balsa.node;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;

import io.balsa.raft.spi.RaftException;

/**
 * Finds free UDP ports on loopback, below Linux's range of ephemeral ports.
 *
 * <p>A member's ports are unbound until it starts, and while it is stopped. So a JVM claims a block of ports by binding
 * the block's guard port, which serves as a lock between JVMs, and hands out each pair of ports in the block once.
 */
final class LoopbackPorts {
    private static final String HOST = "127.0.0.1";
    private static final int LOWEST = 10_000;
    private static final int BLOCK = 50;
    private static final int BLOCKS = 180;
    private static final int LOWEST_GUARD = LOWEST + BLOCKS * BLOCK;
    /** A block is given up once this many later ones were claimed. */
    private static final int HELD_BLOCKS = 8;

    private static final Deque<DatagramSocket> GUARDS = new ArrayDeque<>();
    private static int block = ThreadLocalRandom.current().nextInt(BLOCKS);
    /** How many ports of {@code block} were handed out or skipped; {@code BLOCK} if another block must be claimed. */
    private static int used = BLOCK;

    private LoopbackPorts() {
    }

    /**
     * Returns {@code host:port} for members 0 to {@code count - 1}. Each port and the one after it were free when
     * checked, and stay unbound.
     */
    static synchronized Map<Integer, String> addresses(int count) {
        final Map<Integer, String> addresses = new TreeMap<>();
        int blocksTried = 0;
        while (addresses.size() < count) {
            if (used < BLOCK) {
                final int port = LOWEST + block * BLOCK + used;
                used += 2;
                if (isFree(port) && isFree(port + 1)) {
                    addresses.put(addresses.size(), HOST + ":" + port);
                }
            } else if (blocksTried++ < BLOCKS) {
                block = (block + 1) % BLOCKS;
                used = claim(block) ? 0 : BLOCK;
            } else {
                throw new RaftException("no free UDP ports on " + HOST + "; check that the loopback interface is up");
            }
        }
        return addresses;
    }

    /** Returns whether the block was claimed. That fails if a JVM, even this one, holds it. */
    private static boolean claim(int wanted) {
        try {
            GUARDS.addLast(new DatagramSocket(new InetSocketAddress(HOST, LOWEST_GUARD + wanted)));
        } catch (IOException taken) {
            return false;
        }
        if (GUARDS.size() > HELD_BLOCKS) {
            GUARDS.removeFirst().close();
        }
        return true;
    }

    private static boolean isFree(int port) {
        try (DatagramSocket socket = new DatagramSocket(new InetSocketAddress(HOST, port))) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
