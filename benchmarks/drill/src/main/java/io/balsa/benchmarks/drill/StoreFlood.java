package io.balsa.benchmarks.drill;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import org.agrona.CloseHelper;

/**
 * Floods every node of the store with deep pipelines, on keys that no history has. An error that the store should not
 * give is a finding.
 */
final class StoreFlood {
    private static final int CONNECTIONS_EACH = 4;
    private static final int CONNECT_MS = 1_000;
    private static final Duration RECONNECT_PAUSE = Duration.ofMillis(250);
    private static final String LARGE_KEY = "flood:large";
    private static final List<String> FILL = List.of("SET", LARGE_KEY, "x".repeat(300_000));
    private static final String SLOW = "for i = 1, 300000 do end return redis.call('INCR', KEYS[1])";

    private final Journal journal;
    private final FloodCount count = new FloodCount();
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private volatile boolean isOver;

    /** Describes what one connection sends again and again. One that {@code leaves} closes after the first reply. */
    private record Pipeline(String name, int depth, List<String> command, boolean leaves) {
    }

    private static final List<Pipeline> PIPELINES = List.of(
        new Pipeline("writes", 2_000, List.of("INCR", "flood:writes"), false),
        new Pipeline("scripts", 100, List.of("EVAL", SLOW, "1", "flood:scripts"), false),
        new Pipeline("large replies", 100, List.of("GET", LARGE_KEY), false),
        new Pipeline("pipelines left", 100, List.of("GET", LARGE_KEY), true),
        new Pipeline("pipelines left", 2_000, List.of("INCR", "flood:left"), true));

    StoreFlood(Journal journal) {
        this.journal = journal;
    }

    /** Returns when all callers have left, in the midst of their pipelines. */
    FloodCount run(List<Node> members, Duration length) throws InterruptedException {
        try (StoreConnection first = new StoreConnection(members.getFirst().place()::clientAddress, false, journal)) {
            first.ask(List.of(FILL));
        }
        try (ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            try {
                for (Node node : members) {
                    for (int i = 0; i < CONNECTIONS_EACH * PIPELINES.size(); i++) {
                        final Pipeline pipeline = PIPELINES.get(i % PIPELINES.size());
                        callers.execute(() -> repeat(node, pipeline));
                    }
                }
                Thread.sleep(length);
            } finally {
                isOver = true;
                CloseHelper.quietCloseAll(sockets);
                callers.shutdownNow();
            }
        }
        return count;
    }

    private void repeat(Node node, Pipeline pipeline) {
        final byte[] request = StoreConnection.encode(Collections.nCopies(pipeline.depth(), pipeline.command()));
        while (!isOver) {
            final Socket socket = new Socket();
            sockets.add(socket);
            try (socket) {
                socket.connect(StoreConnection.resolve(node.place().clientAddress()), CONNECT_MS);
                converse(socket, request, pipeline);
            } catch (IOException e) {
                if (!isOver) {
                    count.add("connections lost");
                }
            }
            sockets.remove(socket);
            try {
                Thread.sleep(RECONNECT_PAUSE);
            } catch (InterruptedException over) {
                return;
            }
        }
    }

    private void converse(Socket socket, byte[] request, Pipeline pipeline) throws IOException {
        final DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        do {
            socket.getOutputStream().write(request);
            for (int left = pipeline.leaves() ? 1 : pipeline.depth(); left > 0; left--) {
                final String line = StoreConnection.line(in);
                if (line.startsWith("$") && !line.equals("$-1")) {
                    in.skipNBytes(Long.parseLong(line.substring(1)) + "\r\n".length());
                }
                count.add(line.startsWith("-") ? StoreConnection.code(line) : pipeline.name());
                if (line.startsWith("-") && !line.startsWith("-UNKNOWN") && !StoreConnection.isRefusal(List.of(line))) {
                    journal.finding("store: " + pipeline.command() + " of a flood was answered " + line);
                    return;
                }
            }
        } while (!pipeline.leaves() && !isOver);
    }
}
