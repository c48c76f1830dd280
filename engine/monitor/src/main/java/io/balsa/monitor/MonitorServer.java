package io.balsa.monitor;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.Threads;
import io.balsa.raft.spi.RaftException;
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
    private final HttpPort server;
    private final Thread acceptor;
    private final Addresses addresses;
    private final Routes routes;
    private final String url;

    private MonitorServer(HttpPort server, HttpSettings settings, String scheme) {
        this.server = server;
        final InetSocketAddress bound = server.address();
        addresses = new Addresses(settings, scheme, bound.getPort(), bound.getAddress().isLoopbackAddress());
        routes = new Routes(addresses);
        final String host = bound.getAddress().isAnyLocalAddress() ? "localhost" : settings.bind();
        url = scheme + "://" + (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":"
            + bound.getPort() + "/";
        acceptor = server.start(routes);
    }

    /**
     * Binds the port and serves plain HTTP.
     *
     * @throws RaftException when the port cannot be bound
     */
    public static MonitorServer open(HttpSettings settings) {
        return listen(settings, Optional.empty());
    }

    /**
     * Binds the port and serves HTTPS.
     *
     * @param tls makes the engine of each connection, such as {@code sslContext::createSSLEngine}; tried once here
     * @throws RaftException when the port cannot be bound
     */
    public static MonitorServer open(HttpSettings settings, Supplier<SSLEngine> tls) {
        Objects.requireNonNull(tls.get(), "the engine of tls"); // a supplier that cannot work fails the start
        return listen(settings, Optional.of(tls));
    }

    private static MonitorServer listen(HttpSettings settings, Optional<Supplier<SSLEngine>> tls) {
        try {
            final HttpPort port = new HttpPort(new InetSocketAddress(settings.bind(), settings.port()), tls);
            try {
                return new MonitorServer(port, settings, tls.isPresent() ? "https" : "http");
            } catch (RuntimeException | Error e) {
                port.close();
                throw e;
            }
        } catch (IOException e) {
            throw cannotListen(settings, e);
        }
    }

    private static RaftException cannotListen(HttpSettings settings, IOException cause) {
        return new RaftException("cannot serve HTTP on " + settings.bind() + ":" + settings.port() + " ("
            + Causes.of(cause) + "); stop what uses it, or choose another HTTP port or bind address", cause);
    }

    /**
     * Shows this monitor from now on, and returns this server. The monitor of a hosted member is shown beside those of
     * other groups, under {@code /groups/NAME/}, until it is closed or its group gets another. {@code /metrics} then
     * has all groups, for a client that each {@code access} allows.
     */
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
     * @hidden
     */
    public String url(int nodeId, String raftAddress) {
        return server.address().getAddress().isAnyLocalAddress() ? addresses.pageOf(nodeId, raftAddress).orElse(url)
            : url;
    }

    /**
     * Tells whether other hosts can reach the port.
     *
     * @hidden
     */
    public boolean isExposed() {
        return !addresses.onLoopback();
    }

    /** Closes the port and all connections. The monitor and the node go on. */
    @Override
    public void close() {
        server.close();
        Threads.join(acceptor);
    }
}
