package io.balsa.monitor;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Objects;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Threads;
import org.jspecify.annotations.NullMarked;

/**
 * Serves a node's page, {@code /metrics}, {@code /live} and {@code /ready}. It may be opened before the node: a taken
 * port then shows early, and the probes say "live, not ready" while a long log is recovered.
 *
 * <pre>{@code
 * MonitorServer http = MonitorServer.open(HttpSettings.onPort(8400)).serve(monitor, Access.OPEN);
 * }</pre>
 */
@NullMarked
public final class MonitorServer implements AutoCloseable {
    private static final int BACKLOG = 128;

    private final HttpServer server;
    private final Exchanges exchanges = new Exchanges();
    private final Addresses addresses;
    private final Routes routes;
    private final String url;

    private MonitorServer(HttpServer server, HttpSettings settings, String scheme) {
        this.server = server;
        final InetSocketAddress bound = server.getAddress();
        addresses = new Addresses(settings, scheme, bound.getPort(), bound.getAddress().isLoopbackAddress());
        routes = new Routes(addresses);
        final String host = bound.getAddress().isAnyLocalAddress() ? "localhost" : settings.bind();
        url = scheme + "://" + (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":"
            + bound.getPort() + "/";
        server.createContext("/", routes);
        server.setExecutor(exchanges);
        server.start();
    }

    /**
     * Takes the port and speaks plain HTTP.
     *
     * @throws RaftException when the port cannot be had
     */
    public static MonitorServer open(HttpSettings settings) {
        try {
            return new MonitorServer(HttpServer.create(checked(settings), BACKLOG), settings, "http");
        } catch (IOException e) {
            throw cannotListen(settings, e);
        }
    }

    /**
     * Takes the port and speaks HTTPS.
     *
     * @param tls makes the engine of each connection, such as {@code sslContext::createSSLEngine}
     * @throws RaftException when the port cannot be had
     */
    public static MonitorServer open(HttpSettings settings, Supplier<SSLEngine> tls) {
        final HttpsConfigurator configurator = SuppliedTls.configurator(tls);
        try {
            final HttpsServer server = HttpsServer.create(checked(settings), BACKLOG);
            server.setHttpsConfigurator(configurator);
            return new MonitorServer(server, settings, "https");
        } catch (IOException e) {
            throw cannotListen(settings, e);
        }
    }

    /** Tries the address first, since the JDK's server keeps its socket open when it cannot bind. */
    private static InetSocketAddress checked(HttpSettings settings) throws IOException {
        final InetSocketAddress address = new InetSocketAddress(settings.bind(), settings.port());
        try (ServerSocket trial = new ServerSocket()) {
            trial.bind(address);
        }
        return address;
    }

    private static RaftException cannotListen(HttpSettings settings, IOException cause) {
        return new RaftException("cannot serve HTTP on " + settings.bind() + ":" + settings.port() + " ("
            + cause.getMessage() + "); stop what uses it, or choose another HTTP port or bind address", cause);
    }

    /** Shows this monitor from now on, and returns this server. */
    public MonitorServer serve(Monitor monitor, Access access) {
        routes.serve(Objects.requireNonNull(monitor, "monitor"), Objects.requireNonNull(access, "access"));
        return this;
    }

    /** Returns the address of the page, which ends with a slash. */
    public String url() {
        return url;
    }

    /**
     * Returns the address of the page to show to people. A server that listens on all addresses names the member's own
     * host: the other members answer only pages from there.
     *
     * @param raftAddress where its peers find this member
     */
    public String url(int nodeId, String raftAddress) {
        return server.getAddress().getAddress().isAnyLocalAddress() ? addresses.pageOf(nodeId, raftAddress).orElse(url)
            : url;
    }

    /** Tells whether other hosts can reach the port. */
    public boolean isExposed() {
        return !addresses.onLoopback();
    }

    /** Closes the port and all connections. The monitor and the node go on. */
    @Override
    public void close() {
        exchanges.close();
        Threads.uninterrupted(() -> server.stop(0));
    }
}
