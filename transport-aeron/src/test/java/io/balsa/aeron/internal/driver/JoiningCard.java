package io.balsa.aeron.internal.driver;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** Models a bad path, and a network card that joins all datagrams that Linux allows it to. */
public final class JoiningCard {
    private JoiningCard() {
    }

    /** Loses, repeats, reorders, truncates or replaces one datagram in ten. */
    public static List<byte[]> disturb(List<byte[]> datagrams, Random random) {
        final List<byte[]> arriving = new ArrayList<>();
        for (final byte[] datagram : datagrams) {
            switch (random.nextInt(50)) {
                case 0 -> arriving.addAll(List.of(datagram, datagram));
                case 1 -> arriving.add(random.nextInt(arriving.size() + 1), datagram);
                // No neighbour can fill up what such a length lacks.
                case 2 -> arriving.add(Arrays.copyOf(datagram, 32 * random.nextInt(datagram.length / 32) + 1));
                case 3 -> {
                    arriving.add(new byte[datagram.length]);
                    random.nextBytes(arriving.getLast());
                }
                case 4 -> {
                    // lost
                }
                default -> arriving.add(datagram);
            }
        }
        return arriving;
    }

    /** Sends each run by one write, which loopback hands to a socket with {@code UDP_GRO} in one piece. */
    public static void send(DatagramChannel socket, List<byte[]> datagrams, InetSocketAddress to) throws IOException {
        for (final List<byte[]> run : runs(datagrams)) {
            new LinuxSocket(socket).setSegmentLength(run.getFirst().length);
            socket.send(join(run), to);
            new LinuxSocket(socket).setSegmentLength(0);
        }
    }

    static List<List<byte[]>> runs(List<byte[]> datagrams) {
        final List<List<byte[]>> runs = new ArrayList<>();
        for (final byte[] datagram : datagrams) {
            if (runs.isEmpty() || !takes(runs.getLast(), datagram)) {
                runs.add(new ArrayList<>());
            }
            runs.getLast().add(datagram);
        }
        return runs;
    }

    private static boolean takes(List<byte[]> run, byte[] datagram) {
        final int length = run.getFirst().length;
        return run.size() < RunWriter.MAX_DATAGRAMS && run.getLast().length == length && datagram.length <= length;
    }

    static ByteBuffer join(List<byte[]> run) {
        final ByteBuffer joined = ByteBuffer.allocate(run.stream().mapToInt(datagram -> datagram.length).sum());
        run.forEach(joined::put);
        return joined.flip();
    }
}
