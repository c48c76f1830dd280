package io.balsa.kv;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.balsa.kv.resp.HostPort;
import io.balsa.kv.store.User;
import io.balsa.kv.store.Users;
import io.balsa.raft.shared.GuardedLogger;

/** Tells the operator at every start what a port for clients lacks that other hosts can reach. */
final class ExposedPort {
    private static final System.Logger LOG = GuardedLogger.of(KvNode.class);

    private ExposedPort() {
    }

    /** Returns the warning that follows from the options alone. */
    static Optional<String> atStart(KvNode.Options options) {
        return isExposed(options) && options.tls().isEmpty() ? Optional.of("clients are served on " + options.respHost()
            + " without TLS: their data and passwords cross the network in the clear, unless they log in with the "
            + "cluster key. Give --tls-cert and --tls-key")
            : Optional.empty();
    }

    /** Logs the warning that follows from the users, once the node knows them. */
    @SuppressWarnings("FutureReturnValueIgnored") // the logger throws nothing
    static void warnWhenKnown(KvNode.Options options, CompletableFuture<Users> users) {
        users.thenAccept(known -> with(known, options).ifPresent(line -> LOG.log(System.Logger.Level.WARNING, line)));
    }

    static Optional<String> with(Users users, KvNode.Options options) {
        final Optional<User> open = users.firstWithoutPassword();
        if (isExposed(options) && open.isPresent()
            && options.tls().filter(NodeTls::requiresClientCertificates).isEmpty()) {
            if (options.insecure()) {
                return Optional.of("clients are served on " + options.respHost() + " without authentication: every "
                    + "host that reaches the port has the rights of user '" + open.get().name() + "'. Give the clients "
                    + "passwords ('balsa user set'), and then drop --insecure");
            }
            if (users.all().stream().allMatch(user -> user.nopass() || !user.enabled())) {
                return Optional.of("the store is without passwords: clients on other hosts are refused, unless they "
                    + "hold the cluster key. Set one with 'balsa user set'");
            }
        }
        return users.isInitial() || options.clusterKey().isPresent() ? Optional.empty()
            : Optional.of("the store has users and this node has no cluster key: any host can act as a node, and "
                + "users are served by the leader alone. Give --cluster-key-file");
    }

    private static boolean isExposed(KvNode.Options options) {
        return !ClientReach.isOnLoopback(new HostPort(options.respHost(), options.respPort()));
    }
}
