package io.balsa.benchmarks.rig.peers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.balsa.benchmarks.rig.load.Subject;

/**
 * Makes the nodes of every system take snapshots at the same pace, during an open loop or a run that trims the logs.
 * The request is a file, which reaches nodes in this process and in others alike.
 */
public final class SnapshotRequests {
    private static final long POLL_MS = 200;
    private static final long LEAST_SLEEP_MS = 10;

    private SnapshotRequests() {
    }

    /** Begins a snapshot of one node. */
    interface Node {
        void snapshot() throws Exception;
    }

    /** Asks each node for a snapshot every {@code ns}, until the request is withdrawn. */
    public static void make(Setting setting, long ns) throws IOException {
        Files.move(Files.writeString(setting.memory().resolve("request"), ns + "@" + System.nanoTime()), file(setting),
            StandardCopyOption.ATOMIC_MOVE);
    }

    public static void withdraw(Setting setting) throws IOException {
        Files.deleteIfExists(file(setting));
    }

    /** Fails the run where a node has given up its snapshots, since a log that grows would pass for a trimmed one. */
    public static void requireServed(Setting setting) {
        if (Files.exists(failure(setting))) {
            throw new IllegalStateException("a node takes no more snapshots, see above");
        }
    }

    /** Tells whether each node has taken the two first snapshots of the present request. */
    public static boolean haveBegun(Setting setting) throws IOException {
        requireServed(setting);
        final String request = request(setting);
        return IntStream.range(0, Subject.NODES).allMatch(id -> Files.exists(begun(setting, id, request)));
    }

    private static Path begun(Setting setting, int id, String request) {
        return setting.memory().resolve("snapshots-begun-" + id + '-' + request);
    }

    /** Returns the interval and the time of the request, which tells it from the last one; empty if there is none. */
    private static String request(Setting setting) throws IOException {
        try {
            return Files.exists(file(setting)) ? Files.readString(file(setting)) : "";
        } catch (NoSuchFileException withdrawn) {
            return "";
        }
    }

    private static Path failure(Setting setting) {
        return setting.memory().resolve("snapshots-failed");
    }

    private static Path file(Setting setting) {
        return setting.memory().resolve("snapshot-every-ns");
    }

    /** Follows the requests for node {@code id} as long as this process lives. */
    static void follow(int id, Setting setting, Node node) {
        Thread.ofPlatform().daemon().name("snapshot-requests").start(() -> {
            try {
                while (true) {
                    TimeUnit.MILLISECONDS.sleep(POLL_MS);
                    final String request = request(setting);
                    if (!request.isEmpty()) {
                        serve(id, setting, request, node);
                    }
                }
            } catch (Exception e) {
                System.err.println("rig: node " + id + " takes no more snapshots: " + e);
                failure(setting).toFile().mkdir();
            }
        });
    }

    /**
     * Takes two snapshots at once, while the load settles: they warm the code and drop the log of the closed loops,
     * which SOFAJRaft keeps until the second. Then the nodes alternate, by the clock of the board.
     */
    private static void serve(int id, Setting setting, String request, Node node) throws Exception {
        final long everyNs = Long.parseLong(request.substring(0, request.indexOf('@')));
        final Board board = new Board(setting);
        node.snapshot();
        TimeUnit.NANOSECONDS.sleep(everyNs / 20);
        node.snapshot();
        Files.createDirectories(begun(setting, id, request));
        long dueNs = dueAfter(board.clockNs(System.nanoTime()), id, everyNs);
        while (request(setting).equals(request)) {
            final long leftNs = dueNs - board.clockNs(System.nanoTime());
            if (leftNs > everyNs) { // the clock was set back
                dueNs -= everyNs;
            } else if (leftNs > 0) {
                TimeUnit.MILLISECONDS.sleep(Math.clamp(leftNs / 1_000_000 + 1, LEAST_SLEEP_MS, POLL_MS));
            } else {
                node.snapshot();
                dueNs = dueAfter(board.clockNs(System.nanoTime()), id, everyNs);
            }
        }
    }

    /** Gives each node the middle of its third of an interval, so that the last snapshot can end within it. */
    static long dueAfter(long clockNs, int id, long everyNs) {
        return clockNs + everyNs - Math.floorMod(clockNs - everyNs * (2L * id + 1) / (2L * Subject.NODES), everyNs);
    }
}
