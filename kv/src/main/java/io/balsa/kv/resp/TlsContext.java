package io.balsa.kv.resp;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.shared.SmallFiles;

/**
 * Sets up TLS from PEM files, which are read for each new connection. While changed files cannot be used, or hold
 * a certificate that is not valid while the former one is, the former ones stay in force.
 * For any thread that may wait for a disk.
 */
public final class TlsContext {
    private static final System.Logger LOG = GuardedLogger.of(TlsContext.class);
    private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};
    private static final char[] NO_PASSPHRASE = {};

    /** Names the PEM files of this process's own certificate, followed by its issuers, and of its private key. */
    public record Identity(Path certificate, Path key) {
    }

    /** Holds the contents of the three files; a file that is not configured has the empty string. */
    private record Texts(String certificate, String key, String authorities) {
    }

    private final Optional<Identity> identity;
    private final Optional<Path> authorities;
    private final InstantSource clock;
    /** The contents that were read last, even if they could not be used. */
    private volatile Texts seen;
    private volatile SSLContext context;
    private volatile Optional<CertificateDates> dates;
    /** Whether {@code seen} was refused for its certificate's dates, and must be tried again as time passes. */
    private volatile boolean isDeferred;
    /** The failure of the last {@code reload}, or the empty string if it had none. */
    private volatile String loggedFailure = "";
    private Optional<String> loggedDates = Optional.empty();

    /**
     * Reads the files.
     *
     * @param identity the certificate and key to present; if absent, none is presented
     * @param authorities the certificates to trust; if absent, those of the JDK
     * @throws IllegalArgumentException when a file cannot be used. An expired certificate is accepted
     */
    public TlsContext(Optional<Identity> identity, Optional<Path> authorities) {
        this(identity, authorities, InstantSource.system());
    }

    TlsContext(Optional<Identity> identity, Optional<Path> authorities, InstantSource clock) {
        this.clock = clock;
        this.identity = identity;
        this.authorities = authorities;
        seen = read();
        context = build(seen);
        dates = datesOf(seen);
    }

    /** Returns the dates of the own certificate that is in force, or empty without an identity. Does not block. */
    public Optional<CertificateDates> dates() {
        return dates;
    }

    /**
     * Reloads changed files, and warns if the own certificate is not valid or its chain expires soon. A warning that
     * equals the previous one is not logged again.
     */
    public synchronized void checkDates() {
        reload();
        final Optional<String> warning = dates.flatMap(own -> own.warning(clock.instant()));
        if (!warning.equals(loggedDates)) {
            loggedDates = warning;
            warning.ifPresent(line -> LOG.log(System.Logger.Level.WARNING, line));
        }
    }

    /**
     * Returns a server engine for a new connection, which demands a client certificate if {@code requiresCertificate}.
     */
    public SSLEngine serverEngine(boolean requiresCertificate) {
        final SSLEngine engine = current().createSSLEngine();
        engine.setUseClientMode(false);
        engine.setEnabledProtocols(PROTOCOLS);
        engine.setNeedClientAuth(requiresCertificate);
        return engine;
    }

    /** Makes the handshake as a client. The node's certificate must name the host of {@code address}. */
    public SSLSocket secure(Socket connected, HostPort address) throws IOException {
        final SSLSocket socket =
            (SSLSocket) current().getSocketFactory().createSocket(connected, address.host(), address.port(), true);
        final SSLParameters parameters = socket.getSSLParameters();
        parameters.setProtocols(PROTOCOLS);
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        try {
            socket.startHandshake();
        } catch (SocketTimeoutException e) {
            throw new SocketTimeoutException("no TLS handshake in time; does the node speak TLS?");
        }
        return socket;
    }

    /** Returns the context for a new connection, after reloading the files if they may have changed. */
    private SSLContext current() {
        if (mayHaveChanged()) {
            reload();
        }
        return context;
    }

    /**
     * Returns true if {@code isDeferred} is set, if the last {@code reload} failed, or if the files are unreadable or
     * differ from {@code seen}.
     */
    private boolean mayHaveChanged() {
        try {
            return isDeferred || !loggedFailure.isEmpty() || !read().equals(seen);
        } catch (IllegalArgumentException e) {
            return true;
        }
    }

    /**
     * Reads the files, and puts them in force if they have changed or were deferred. A failure keeps the former
     * context, and is logged unless the previous call had the same one.
     */
    private synchronized void reload() {
        try {
            final Texts texts = read();
            if (isDeferred || !texts.equals(seen)) {
                try {
                    takeUp(texts);
                } finally {
                    seen = texts; // last: a thread that finds it unchanged takes the context at once
                }
                LOG.log(System.Logger.Level.INFO, "the TLS files have changed; new connections use them");
            }
            loggedFailure = "";
        } catch (IllegalArgumentException e) {
            if (!loggedFailure.equals(e.getMessage())) {
                loggedFailure = e.getMessage();
                LOG.log(System.Logger.Level.WARNING, "the changed TLS files cannot be used, so the former ones stay "
                    + "in force: " + loggedFailure);
            }
        }
    }

    /**
     * Replaces {@code context} and {@code dates}, or throws {@code IllegalArgumentException} if {@code texts} cannot be
     * used. It also throws, and sets {@code isDeferred}, if the new certificate is outside its period of validity while
     * the present one is within its own.
     */
    private void takeUp(Texts texts) {
        isDeferred = false;
        final Instant now = clock.instant();
        final Optional<CertificateDates> next = datesOf(texts);
        final Optional<String> fault = next.flatMap(own -> own.fault(now));
        if (fault.isPresent() && dates.flatMap(own -> own.fault(now)).isEmpty()) {
            isDeferred = true;
            throw new IllegalArgumentException(fault.get());
        }
        context = build(texts);
        dates = next;
    }

    /** Returns the dates of the own certificate in {@code texts}, or empty without an identity. */
    private Optional<CertificateDates> datesOf(Texts texts) {
        return identity.map(Identity::certificate)
            .map(file -> CertificateDates.of(file, Pem.certificates(file, texts.certificate)));
    }

    /** Reads the configured files. Throws if one is unreadable, or if every user may read the key. */
    private Texts read() {
        return new Texts(identity.map(Identity::certificate).map(SmallFiles::read).orElse(""),
            identity.map(Identity::key).map(SmallFiles::readSecret).orElse(""),
            authorities.map(SmallFiles::read).orElse(""));
    }

    /** Returns a new context from {@code texts}, or throws {@code IllegalArgumentException} if they cannot be used. */
    private SSLContext build(Texts texts) {
        try {
            final SSLContext built = SSLContext.getInstance("TLS");
            built.init(identity.isPresent() ? own(identity.get(), texts) : null,
                authorities.isPresent() ? trusted(authorities.get(), texts) : null, null);
            return built;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException("TLS cannot be set up (" + e.getMessage() + "); check the files", e);
        }
    }

    /** Returns key managers that present the certificate chain and key in {@code texts}. */
    private static KeyManager[] own(Identity files, Texts texts) throws GeneralSecurityException, IOException {
        final List<X509Certificate> chain = Pem.certificates(files.certificate, texts.certificate);
        return presenting(Pem.key(files.key, texts.key, chain.getFirst()), chain);
    }

    static KeyManager[] presenting(PrivateKey key, List<X509Certificate> chain)
        throws GeneralSecurityException, IOException {
        final KeyStore store = emptyStore();
        store.setKeyEntry("own", key, NO_PASSPHRASE, chain.toArray(X509Certificate[]::new));
        final KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, NO_PASSPHRASE);
        return factory.getKeyManagers();
    }

    /** Returns trust managers that accept only the authorities in {@code texts}. {@code file} is for messages. */
    private static TrustManager[] trusted(Path file, Texts texts) throws GeneralSecurityException, IOException {
        final KeyStore store = emptyStore();
        for (final X509Certificate authority : Pem.certificates(file, texts.authorities)) {
            store.setCertificateEntry("authority-" + store.size(), authority);
        }
        final TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers();
    }

    /** Returns an empty JKS key store. It stays in memory, so PKCS12's slow encryption of the key would be wasted. */
    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        final KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        return store;
    }
}
