package io.balsa.kv.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.balsa.harness.Child;
import io.balsa.harness.Launch;
import io.balsa.harness.Poll;
import io.balsa.kv.KvNode;
import io.balsa.kv.resp.HostPort;
import io.balsa.raft.testkit.FreePorts;

/** Runs a redis-server or a node for a test, with one connection to it. A character of a word stands for one byte. */
public final class Server implements AutoCloseable {
    private final int port;
    private final Runnable stop;
    private final Socket socket;
    private final InputStream in;

    private Server(int port, Runnable stop) throws IOException {
        this.port = port;
        this.stop = stop;
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout((int) Poll.PATIENCE.toMillis());
        in = new BufferedInputStream(socket.getInputStream());
    }

    /** Starts the redis-server on the path, or the program that {@code -Dredis.server} names. */
    public static Server redis(Path dir, String... options) throws IOException {
        final int port = FreePorts.neighbours(1);
        final Child redis = Launch.of(System.getProperty("redis.server", "redis-server"), "--bind", "127.0.0.1",
            "--port", port, "--save", "", "--hz", 100, "--dir", dir).with(List.of(options)).start();
        // A server that is told to load slowly serves before it is ready.
        final String mark = List.of(options).contains("--key-load-delay") ? "Loading RDB" : "Ready to accept";
        assertTrue(redis.output().lines().anyMatch(line -> line.contains(mark)), "redis-server has not started");
        return new Server(port, redis::close);
    }

    /** Starts a group of one, and waits until it takes all commands. */
    public static Server balsa(Path dir) throws IOException {
        final KvNode node = KvNode.start(KvNode.Options
            .of(0, Map.of(0, "127.0.0.1:" + FreePorts.neighbours(2)), 0, dir.resolve("node")).withBootstrap(true));
        final Server server = new Server(HostPort.parse(node.respAddress()).port(), node::close);
        Poll.await("the level has streams", () -> server.ask("XLEN", "any").kind() != '-');
        return server;
    }

    public String port() {
        return Integer.toString(port);
    }

    public Reply ask(String... words) throws IOException {
        return pipeline(List.of(List.of(words))).getFirst();
    }

    public List<Reply> pipeline(List<List<String>> commands) throws IOException {
        final StringBuilder request = new StringBuilder();
        for (final List<String> words : commands) {
            request.append('*').append(words.size()).append("\r\n");
            words.forEach(word -> request.append('$').append(word.length()).append("\r\n").append(word).append("\r\n"));
        }
        socket.getOutputStream().write(request.toString().getBytes(ISO_8859_1));
        final List<Reply> replies = new ArrayList<>();
        while (replies.size() < commands.size()) {
            replies.add(Reply.read(in));
        }
        return replies;
    }

    /** Fails unless both servers have this key, with the same value and about the same time to live. */
    public void assertHasTheSame(Server other, String key) throws IOException {
        final List<String> read = switch (ask("TYPE", key).text()) {
            case "string" -> List.of("GET", key);
            case "hash" -> List.of("HGETALL", key);
            case "set" -> List.of("SMEMBERS", key);
            case "zset" -> List.of("ZRANGE", key, "0", "-1", "WITHSCORES");
            case "list" -> List.of("LRANGE", key, "0", "-1");
            case "stream" -> List.of("XRANGE", key, "-", "+");
            default -> fail(key + " is absent");
        };
        for (final List<String> words : List.of(read, List.of("PTTL", key))) {
            assertTrue(Tolerated.agree(words, pipeline(List.of(words)).getFirst(),
                other.pipeline(List.of(words)).getFirst()), words::toString);
        }
    }

    @Override
    public void close() throws IOException {
        try (socket) {
            stop.run();
        }
    }
}
