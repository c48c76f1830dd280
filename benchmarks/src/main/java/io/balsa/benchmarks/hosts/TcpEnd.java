package io.balsa.benchmarks.hosts;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** Runs one end of a {@link TcpStream}. The sender writes zeros and then a one, which the receiver answers. */
final class TcpEnd {
    static final String CONNECT = "connect";

    private static final InetSocketAddress RECEIVER = new InetSocketAddress(Hosts.address(TcpStream.RECEIVER), 5001);
    private static final int TIMEOUT_MS = 30_000;

    private final byte[] block = new byte[64 << 10];
    private Socket connection = new Socket();

    private TcpEnd() {
    }

    /** Takes the id of its host as the argument. */
    public static void main(String[] args) throws IOException {
        final TcpEnd end = new TcpEnd();
        if (Integer.parseInt(args[0]) == TcpStream.RECEIVER) {
            final ServerSocket server = new ServerSocket();
            server.bind(RECEIVER);
            Thread.ofPlatform().daemon().start(() -> end.receive(server));
        }
        System.out.println(Responder.READY);
        final BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String request = requests.readLine(); request != null; request = requests.readLine()) {
            final String[] limits = request.split(" ", -1);
            System.out.println(request.equals(CONNECT) ? end.connect()
                : end.send(Long.parseLong(limits[0]), Long.parseLong(limits[1])));
        }
    }

    private String connect() throws IOException {
        connection.close();
        connection = new Socket();
        connection.setTcpNoDelay(true);
        connection.setSoTimeout(TIMEOUT_MS);
        connection.connect(RECEIVER, TIMEOUT_MS);
        return Responder.READY;
    }

    private String send(long mostBytes, long mostNs) throws IOException {
        final long startNs = System.nanoTime();
        long bytes = 1;
        while (bytes < mostBytes && System.nanoTime() - startNs < mostNs) {
            final int length = (int) Math.min(block.length, mostBytes - bytes);
            connection.getOutputStream().write(block, 0, length);
            bytes += length;
        }
        connection.getOutputStream().write(1);
        if (connection.getInputStream().read() < 0) {
            throw new IOException("the receiver has closed the connection");
        }
        final long ns = System.nanoTime() - startNs;
        return bytes + " " + ns;
    }

    private void receive(ServerSocket server) {
        while (true) {
            try (Socket sender = server.accept()) {
                sender.setTcpNoDelay(true);
                final InputStream in = sender.getInputStream();
                for (int length = in.read(block); length > 0; length = in.read(block)) {
                    if (block[length - 1] != 0) {
                        sender.getOutputStream().write(1);
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
