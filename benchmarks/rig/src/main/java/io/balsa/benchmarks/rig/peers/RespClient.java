package io.balsa.benchmarks.rig.peers;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** One connection in the protocol of Redis with one request under way, for a thread that does not wait. */
final class RespClient implements AutoCloseable {
    private static final int REPLY_BYTES = 64 << 10;
    private static final String END = "\r\n";

    private final SocketChannel channel;
    private final ByteBuffer reply = ByteBuffer.allocate(REPLY_BYTES);

    private RespClient(SocketChannel channel) {
        this.channel = channel;
    }

    /** Connects, and waits for it. */
    static RespClient connect(String address) throws IOException {
        final int colon = address.lastIndexOf(':');
        final SocketChannel channel = SocketChannel.open(new InetSocketAddress(address.substring(0, colon),
            Integer.parseInt(address.substring(colon + 1))));
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        channel.configureBlocking(false);
        return new RespClient(channel);
    }

    SocketChannel channel() {
        return channel;
    }

    /** A request as it is sent. */
    static byte[] request(byte[]... words) {
        final ByteBuffer request = ByteBuffer.allocate(16 + Arrays.stream(words).mapToInt(w -> w.length + 16).sum());
        request.put(ascii("*" + words.length + END));
        for (byte[] word : words) {
            request.put(ascii("$" + word.length + END)).put(word).put(ascii(END));
        }
        return Arrays.copyOf(request.array(), request.position());
    }

    static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    void send(byte[] request) throws IOException {
        final ByteBuffer bytes = ByteBuffer.wrap(request);
        reply.clear();
        while (bytes.hasRemaining()) {
            channel.write(bytes); // one request always fits into the socket's buffer
        }
    }

    /** The whole reply, as text with its line ends, or null while some of it is missing. */
    String receive() throws IOException {
        if (channel.read(reply) < 0) {
            throw new IOException("closed by the server");
        }
        return isWhole() ? new String(reply.array(), 0, reply.position(), StandardCharsets.ISO_8859_1) : null;
    }

    private boolean isWhole() throws IOException {
        int lineEnd = 0;
        while (lineEnd < reply.position() && reply.get(lineEnd) != '\n') {
            lineEnd++;
        }
        if (lineEnd == reply.position()) {
            return false;
        }
        if (reply.get(0) != '$') {
            return true;
        }
        final int length = Integer.parseInt(new String(reply.array(), 1, lineEnd - 2, StandardCharsets.US_ASCII));
        final int whole = lineEnd + 1 + (length < 0 ? 0 : length + END.length());
        if (whole > reply.capacity()) {
            throw new IOException("a reply of " + length + " bytes");
        }
        return reply.position() >= whole;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
