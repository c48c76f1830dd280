package io.balsa.raft.testkit;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Hands out loopback ports for the nodes of a test, so that tests which run side by side get different ones.
 *
 * <p>A port is free from the call until its node opens it, and again while that node restarts. So each JVM claims
 * blocks of ports, by binding one guard port for each, and hands out every port of a block once. The ports lie below
 * the system's ephemeral range.
 */
public final class FreePorts {
    private static final int LOWEST = 20_000;
    private static final int BLOCK = 100;
    private static final int BLOCKS = 80;
    private static final int LOWEST_GUARD = LOWEST - BLOCKS;
    /** A block is given up once this many later ones were claimed; its tests have ended by then. */
    private static final int HELD_BLOCKS = 5;

    private static final Deque<DatagramSocket> GUARDS = new ArrayDeque<>();
    /** The ports that are claimed, were free then, and have not been handed out. */
    private static final BitSet SPARE = new BitSet();
    private static int nextBlock = ThreadLocalRandom.current().nextInt(BLOCKS);

    private FreePorts() {
    }

    /** Returns the first of {@code count} neighbouring ports that are free for UDP and TCP. */
    public static synchronized int neighbours(int count) {
        for (int tried = 0; tried < 2 * BLOCKS; tried++) {
            for (int first = SPARE.nextSetBit(0); first >= 0; first = SPARE.nextSetBit(first + 1)) {
                if (SPARE.nextClearBit(first) - first >= count) {
                    SPARE.clear(first, first + count);
                    return first;
                }
            }
            claim(nextBlock, count);
            nextBlock = (nextBlock + 1) % BLOCKS;
        }
        throw new IllegalStateException("no " + count + " neighbouring free ports from " + LOWEST + " to "
            + (LOWEST + BLOCKS * BLOCK - 1) + " on loopback; run fewer tests at once");
    }

    /** Claims the block unless a JVM holds it, and gives up the oldest. */
    private static void claim(int block, int wanted) {
        try {
            GUARDS.addLast(new DatagramSocket(loopback(LOWEST_GUARD + block)));
        } catch (IOException taken) {
            return;
        }
        final int first = LOWEST + block * BLOCK;
        // Older spare ports stay only where they can begin the wanted run.
        SPARE.clear(0, Math.max(0, first - wanted));
        SPARE.clear(first, LOWEST + BLOCKS * BLOCK);
        for (int port = first; port < first + BLOCK; port++) {
            SPARE.set(port, isFree(port));
        }
        while (GUARDS.size() > HELD_BLOCKS + wanted / BLOCK) {
            GUARDS.removeFirst().close();
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket tcp = new ServerSocket(); DatagramSocket udp = new DatagramSocket(loopback(port))) {
            tcp.bind(loopback(port));
            return udp.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }
}
