package io.balsa.aeron.internal.driver;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.balsa.aeron.internal.buffer.SocketBuffers;

/** Logs once that Linux drops datagrams because it grants a socket less buffer than was asked for. */
final class SocketOverflow {
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(5);

    private final Path tables;
    private final int granted;
    private final Executor offLoop;
    private final Consumer<String> operator;
    private long nextNs;
    private volatile boolean told;

    /**
     * Watches one socket.
     *
     * @param tables the folder with Linux's tables {@code udp} and {@code udp6}
     */
    SocketOverflow(Path tables, int granted, Executor offLoop, Consumer<String> operator, long nowNs) {
        this.tables = tables;
        this.granted = granted;
        this.offLoop = offLoop;
        this.operator = operator;
        nextNs = nowNs;
    }

    /** Finds out, now and then, whether it was this host that lost a datagram for this port. */
    void onLoss(int port, long nowNs) {
        if (granted < SocketBuffers.WANTED && !told && nowNs - nextNs >= 0) {
            nextNs = nowNs + PAUSE_NS;
            offLoop.execute(() -> check(port));
        }
    }

    private void check(int port) {
        final long drops = drops("udp", port) + drops("udp6", port);
        if (drops > 0) {
            told = true;
            operator.accept("UDP port " + port + " dropped " + drops + " datagrams because its buffer of " + granted
                + " bytes was full, which slows its senders. Run sysctl -w net.core.rmem_max=" + SocketBuffers.WANTED
                + " on this host, and restart this process");
        }
    }

    private long drops(String table, int port) {
        final String suffix = String.format(Locale.ROOT, ":%04X", port);
        try (Stream<String> lines = Files.lines(tables.resolve(table))) {
            return lines.map(line -> line.trim().split("\\s+"))
                .filter(columns -> columns.length > 2 && columns[1].endsWith(suffix))
                .mapToLong(columns -> Long.parseLong(columns[columns.length - 1])).sum();
        } catch (IOException | UncheckedIOException | NumberFormatException e) {
            return 0; // this system keeps no such table
        }
    }
}
