package io.balsa.kv.server;

import java.time.Duration;
import java.util.Optional;

import io.balsa.aeron.ClusterKey;
import io.balsa.kv.resp.Connector;
import io.balsa.kv.resp.TlsContext;

/**
 * Says how a node guards its port for clients.
 *
 * @param requiresCertificates whether clients must show a certificate in the TLS handshake
 * @param key                  by which nodes know each other
 * @param insecure             whether other hosts may act as users that have no password
 * @param usersIndex           the entry that the node must have applied before it goes by its users, unless a leader
 *                             confirms them sooner
 */
public record Protection(Optional<TlsContext> tls, boolean requiresCertificates, Optional<ClusterKey> key,
                         boolean insecure, long usersIndex, Costs costs) {
    /** The {@code usersIndex} of a node that only a leader can tell whether there are users. */
    public static final long ASK_LEADER = Long.MAX_VALUE;
    /** For a new store without a key or TLS. */
    public static final Protection NONE =
        new Protection(Optional.empty(), false, Optional.empty(), false, 0, Costs.DEFAULT);

    /**
     * Sets what a login costs.
     *
     * @param iterations of PBKDF2, for users that get their first password
     * @param pause      after a wrong password
     * @param loginTime  how long a connection may stay without handshake or authentication
     */
    public record Costs(int iterations, Duration pause, Duration loginTime) {
        public static final Costs DEFAULT = new Costs(600_000, Duration.ofSeconds(1), Duration.ofSeconds(10));
    }

    public Protection withUsersIndex(long index) {
        return new Protection(tls, requiresCertificates, key, insecure, index, costs);
    }

    /** Tells whether a client on another host needs a password, unless it proves the key. */
    public boolean requiresPasswords() {
        return !insecure && !requiresCertificates;
    }

    /** Returns how this node connects to the others. */
    public Connector connector() {
        return new Connector(tls, key.isPresent() ? new Connector.Login.Key(key.get()) : new Connector.Login.None());
    }
}
