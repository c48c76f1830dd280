package io.balsa.kv;

import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLEngine;

import io.balsa.kv.server.Protection;
import io.balsa.kv.server.RespServer;
import io.balsa.kv.store.Caller;
import io.balsa.monitor.Monitor;
import io.balsa.monitor.MonitorServer;
import io.balsa.raft.RaftNode;
import io.balsa.raft.shared.GuardedLogger;

/** Runs a node's HTTP port, if it has one, with the TLS files and the users of its RESP port. */
final class NodeHttp implements AutoCloseable {
    private final Optional<MonitorServer> server;
    private final boolean requiresCertificates;
    private final String clusterName;
    private volatile Optional<Monitor> monitor = Optional.empty();

    /** Takes the port; only the probes are answered until {@link #serve}. */
    NodeHttp(KvNode.Options options, Protection protection) {
        requiresCertificates = protection.requiresCertificates();
        clusterName = options.clusterName();
        server = options.http().map(settings -> protection.tls().isEmpty() ? MonitorServer.open(settings)
            : MonitorServer.open(settings, () -> engine(protection)));
        if (protection.tls().isEmpty() && server.filter(http -> http.isExposed()).isPresent()) {
            GuardedLogger.of(KvNode.class).log(System.Logger.Level.WARNING, "HTTP is served beyond loopback without "
                + "TLS: metrics and passwords cross the network in the clear. Give --tls-cert and --tls-key");
        }
    }

    /** Asks for a certificate without insisting, since probes have none. All other requests are checked for it. */
    private static SSLEngine engine(Protection protection) {
        final SSLEngine engine = protection.tls().orElseThrow().serverEngine(false);
        engine.setWantClientAuth(protection.requiresCertificates());
        return engine;
    }

    void serve(RaftNode<?> raft, RespServer clients, Path dir) {
        server.ifPresent(http -> {
            final Monitor started = Monitor.of(raft).directory(dir).metrics(clients.metrics())
                .clusterName(clusterName).store(clients::usage).unreadyWhen(clients::unreadiness).start();
            monitor = Optional.of(started);
            http.serve(started, clients.httpAccess());
            final CompletableFuture<Void> unused = clients.confirmedUsers().thenAccept(users -> {
                if (http.isExposed() && !requiresCertificates && users.knows(Caller.ANONYMOUS)) {
                    GuardedLogger.of(KvNode.class).log(System.Logger.Level.WARNING, "HTTP is served beyond loopback "
                        + "without a password: every host may read the metrics. Give the user default a password");
                }
            });
        });
    }

    Optional<String> url(int nodeId, String raftAddress) {
        return server.map(http -> http.url(nodeId, raftAddress));
    }

    @Override
    public void close() {
        monitor.ifPresent(Monitor::close);
        server.ifPresent(http -> http.close());
    }
}
