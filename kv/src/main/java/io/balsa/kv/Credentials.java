package io.balsa.kv;

import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;

import io.balsa.aeron.ClusterKey;
import io.balsa.kv.resp.Connector;
import io.balsa.kv.resp.TlsContext;
import org.jspecify.annotations.NullMarked;

/**
 * Says whether a client speaks TLS, and how it authenticates. Immutable, and best shared by all clients of a program.
 * {@snippet :
 * Credentials credentials = Credentials.NONE.withTls(Path.of("ca.pem")).withPassword("shop", password);
 * }
 * Files are in PEM, and are read again when they change. A method throws {@link IllegalArgumentException} when it
 * cannot use one.
 */
@NullMarked
public final class Credentials {
    /** Plain TCP, as the default user. */
    public static final Credentials NONE = new Credentials(Optional.empty(), Optional.empty(), Connector.PLAIN);

    private final Optional<TlsContext.Identity> identity;
    private final Optional<Path> authorities;
    private final Connector connector;

    private Credentials(Optional<TlsContext.Identity> identity, Optional<Path> authorities, Connector connector) {
        this.identity = identity;
        this.authorities = authorities;
        this.connector = connector;
    }

    /** Returns the credentials with which a node of these settings connects to the others. */
    public static Credentials ofNode(Optional<NodeTls> tls, Optional<ClusterKey> key) {
        final Credentials secured = tls.map(files -> NONE.secured(
            Optional.of(new TlsContext.Identity(files.certificate(), files.key())), Optional.of(files.authorities())))
            .orElse(NONE);
        return key.map(secured::withClusterKey).orElse(secured);
    }

    /** Speaks TLS, and trusts the authorities of the JDK. */
    public Credentials withTls() {
        return secured(identity, Optional.empty());
    }

    /** Speaks TLS, and trusts the authorities in this file alone. */
    public Credentials withTls(Path trusted) {
        return secured(identity, Optional.of(trusted));
    }

    /** Speaks TLS, and shows this certificate to a node that asks for one. */
    public Credentials withCertificate(Path certificate, Path key) {
        return secured(Optional.of(new TlsContext.Identity(certificate, key)), authorities);
    }

    /** Authenticates as a user. Without TLS the password crosses the network in the clear. */
    public Credentials withPassword(String user, String password) {
        return loggingIn(new Connector.Login.Password(Objects.requireNonNull(user), Objects.requireNonNull(password)));
    }

    /**
     * Authenticates with the cluster key in the place of a password. The key gives all rights, and is never sent. It
     * also encrypts the connection, without any TLS settings, so a node without a key cannot be reached. Only a key
     * whose first entry is {@code none} logs in without TLS.
     */
    public Credentials withClusterKey(ClusterKey key) {
        return loggingIn(new Connector.Login.Key(Objects.requireNonNull(key)));
    }

    /** Authenticates as {@link #withClusterKey} does, and uses TLS even if the key's first entry is {@code none}. */
    public Credentials withClusterKeyTls(ClusterKey key) {
        return loggingIn(new Connector.Login.Key(Objects.requireNonNull(key), true));
    }

    private Credentials secured(Optional<TlsContext.Identity> own, Optional<Path> trusted) {
        return new Credentials(own, trusted,
            new Connector(Optional.of(new TlsContext(own, trusted)), connector.login()));
    }

    private Credentials loggingIn(Connector.Login login) {
        return new Credentials(identity, authorities, new Connector(connector.tls(), login));
    }

    Connector connector() {
        return connector;
    }
}
