package io.balsa.monitor;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.shared.ThreadGuard;

/**
 * Serves HTTP connections, each on a platform thread. A new one takes the place of the one whose last request is
 * oldest, so neither idle nor stalled clients keep a probe waiting.
 *
 * <p>The JDK's server cannot be used for probes: it turns new connections away while idle ones fill it, and with TLS it
 * asks a name server about each client.
 */
final class HttpPort implements AutoCloseable {
    static final int MAX_CONNECTIONS = 64;

    private static final int BACKLOG = 128;
    private static final int IDLE_MS = 30_000;
    private static final int MAX_UNREAD_BYTES = 64 << 10;
    private static final DateTimeFormatter DATE =
        DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US).withZone(ZoneOffset.UTC);

    private final ServerSocket listening = new ServerSocket();
    private final Optional<Supplier<SSLEngine>> tls;
    private final ExecutorService threads =
        Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("balsa-http-", 1).factory());
    private final SequencedMap<Socket, Future<?>> open = new LinkedHashMap<>();
    private boolean warned;

    /** Takes the port. */
    HttpPort(InetSocketAddress address, Optional<Supplier<SSLEngine>> tls) throws IOException {
        this.tls = tls;
        try {
            listening.bind(address, BACKLOG);
        } catch (IOException e) {
            listening.close();
            throw e;
        }
    }

    InetSocketAddress address() {
        return (InetSocketAddress) listening.getLocalSocketAddress();
    }

    /** Begins to accept, and returns the thread that does. It holds the port until it has ended. */
    Thread start(Routes routes) {
        return Thread.ofPlatform().daemon().name("balsa-http")
            .start(ThreadGuard.resuming(() -> accept(routes), this::onFailure));
    }

    private void accept(Routes routes) {
        while (!listening.isClosed()) {
            try {
                admit(listening.accept(), routes);
            } catch (IOException | OutOfMemoryError e) { // closed, or short of descriptors or threads for now
                LockSupport.parkNanos(listening.isClosed() ? 0 : TimeUnit.MILLISECONDS.toNanos(10));
            }
        }
    }

    /** Closes the port, or a probe on an open connection would go on succeeding. */
    private void onFailure(Throwable thrown) {
        close();
        GuardedLogger.of(Monitor.class).log(System.Logger.Level.ERROR, "HTTP port " + listening.getLocalPort()
            + " has stopped (" + Causes.of(thrown) + "), so its probes fail; restart the process", thrown);
    }

    private synchronized void admit(Socket socket, Routes routes) {
        if (open.size() == MAX_CONNECTIONS) {
            abandon(open.pollFirstEntry());
        }
        try {
            if (!listening.isClosed()) {
                open.put(socket, threads.submit(ThreadGuard.ending(() -> serve(socket, routes), this::warnOnce)));
            }
        } finally {
            if (!open.containsKey(socket)) {
                release(socket);
            }
        }
    }

    private void serve(Socket socket, Routes routes) {
        try (socket) {
            socket.setSoTimeout(IDLE_MS);
            socket.setTcpNoDelay(true);
            if (tls.isPresent()) {
                try (TlsStreams secure = new TlsStreams(tls.get().get(), socket)) {
                    converse(socket, secure.input(), secure.output(), () -> secure.hasCertificate(), routes);
                }
            } else {
                converse(socket, new BufferedInputStream(socket.getInputStream()), socket.getOutputStream(),
                    () -> false, routes);
            }
            // Closing over unread bytes resets the connection, and the client may lose its answer.
            socket.shutdownOutput();
            socket.getInputStream().skipNBytes(MAX_UNREAD_BYTES);
        } catch (IOException e) {
            // the client has left, stayed silent, or lost its place
        } finally {
            forget(socket);
        }
    }

    private synchronized void warnOnce(Throwable thrown) {
        if (!warned) {
            GuardedLogger.of(Monitor.class).log(System.Logger.Level.WARNING,
                "an HTTP connection failed and was closed; this is logged once", thrown);
            warned = true;
        }
    }

    private void converse(Socket socket, InputStream in, OutputStream out, Supplier<Boolean> hasCertificate,
                          Routes routes)
        throws IOException {
        boolean goesOn = true;
        while (goesOn) {
            final Exchange exchange = new Exchange(Exchange.readHead(in), socket.getInetAddress(),
                hasCertificate.get());
            renew(socket);
            exchange.add("Date", DATE.format(Instant.now()));
            out.write(exchange.response(routes.answer(exchange)));
            goesOn = exchange.keepsConnection();
        }
    }

    private synchronized void renew(Socket socket) {
        if (open.containsKey(socket)) {
            open.putLast(socket, open.get(socket));
        }
    }

    private synchronized void forget(Socket socket) {
        open.keySet().remove(socket);
    }

    private static void abandon(Map.Entry<Socket, Future<?>> connection) {
        release(connection.getKey());
        connection.getValue().cancel(true);
    }

    private static void release(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // closed is what it should be
        }
    }

    /** Closes the port and all connections. */
    @Override
    public synchronized void close() {
        release(listening);
        open.entrySet().forEach(HttpPort::abandon);
        threads.shutdownNow();
    }
}
