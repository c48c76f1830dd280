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
 * @param startsBehind         whether the state machine may lack committed changes of users when the server starts
 */
public record Protection(Optional<TlsContext> tls, boolean requiresCertificates, Optional<ClusterKey> key,
                         boolean startsBehind, Costs costs) {
    /** For a new store that is open to all. */
    public static final Protection NONE =
        new Protection(Optional.empty(), false, Optional.empty(), false, Costs.DEFAULT);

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

    /** Returns how this node connects to the others. */
    public Connector connector() {
        return new Connector(tls, key.isPresent() ? new Connector.Login.Key(key.get()) : new Connector.Login.None());
    }
}
