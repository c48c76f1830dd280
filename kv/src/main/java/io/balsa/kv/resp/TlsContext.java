package io.balsa.kv.resp;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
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

import io.balsa.raft.spi.GuardedLogger;

/**
 * Sets up TLS from PEM files, which are read for each new connection. While changed files cannot be used, or hold
 * a certificate that is not valid while the former one is, the former ones stay in force.
 * For any thread that may wait for a disk.
 */
public final class TlsContext {
    private static final System.Logger LOG = GuardedLogger.of(TlsContext.class);
    private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};
    private static final char[] NO_PASSPHRASE = {};

    /** Names the files of an own certificate, followed by its issuers, and of its private key. */
    public record Identity(Path certificate, Path key) {
    }

    private record Texts(String certificate, String key, String authorities) {
    }

    private final Optional<Identity> identity;
    private final Optional<Path> authorities;
    private final InstantSource clock;
    private volatile Texts seen;
    private volatile SSLContext context;
    private volatile Optional<CertificateDates> dates;
    /** Whether the files that were seen last are passed over for their dates, which time may change. */
    private volatile boolean isDeferred;
    private String loggedFailure = "";
    private Optional<String> loggedDates = Optional.empty();

    /**
     * Reads the files.
     *
     * @param authorities the certificates to trust; if absent, those of the JDK
     * @throws IllegalArgumentException when a file cannot be used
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

    /** Returns the dates of the own certificate that is in force. Does not wait. */
    public Optional<CertificateDates> dates() {
        return dates;
    }

    /** Takes up changed files, and logs once that the own certificate is not valid or ends soon. */
    public synchronized void checkDates() {
        reload();
        final Optional<String> warning = dates.flatMap(own -> own.warning(clock.instant()));
        if (!warning.equals(loggedDates)) {
            loggedDates = warning;
            warning.ifPresent(line -> LOG.log(System.Logger.Level.WARNING, line));
        }
    }

    /** Returns the server's end of a new connection. */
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

    private SSLContext current() {
        if (mayHaveChanged()) {
            reload();
        }
        return context;
    }

    private boolean mayHaveChanged() {
        try {
            return isDeferred || !read().equals(seen);
        } catch (IllegalArgumentException e) {
            return true;
        }
    }

    /** Uses a monitor: the first in line for a lock may be a virtual thread that finds no carrier on JDK 21. */
    private synchronized void reload() {
        try {
            final Texts texts = read();
            if (isDeferred || !texts.equals(seen)) {
                try {
                    takeUp(texts);
                } finally {
                    seen = texts; // last: a thread that finds it unchanged takes the context at once
                }
                loggedFailure = "";
                LOG.log(System.Logger.Level.INFO, "the TLS files have changed; new connections use them");
            }
        } catch (IllegalArgumentException e) {
            if (!loggedFailure.equals(e.getMessage())) {
                loggedFailure = e.getMessage();
                LOG.log(System.Logger.Level.WARNING, "the changed TLS files cannot be used, so the former ones stay "
                    + "in force: " + loggedFailure);
            }
        }
    }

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

    private Optional<CertificateDates> datesOf(Texts texts) {
        return identity.map(Identity::certificate)
            .map(file -> CertificateDates.of(file, Pem.certificates(file, texts.certificate)));
    }

    private Texts read() {
        return new Texts(identity.map(Identity::certificate).map(SmallFiles::read).orElse(""),
            identity.map(Identity::key).map(SmallFiles::readSecret).orElse(""),
            authorities.map(SmallFiles::read).orElse(""));
    }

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

    private static KeyManager[] own(Identity files, Texts texts) throws GeneralSecurityException, IOException {
        final List<X509Certificate> chain = Pem.certificates(files.certificate, texts.certificate);
        final KeyStore store = emptyStore();
        store.setKeyEntry("own", Pem.key(files.key, texts.key, chain.getFirst()), NO_PASSPHRASE,
            chain.toArray(X509Certificate[]::new));
        final KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, NO_PASSPHRASE);
        return factory.getKeyManagers();
    }

    private static TrustManager[] trusted(Path file, Texts texts) throws GeneralSecurityException, IOException {
        final KeyStore store = emptyStore();
        for (final X509Certificate authority : Pem.certificates(file, texts.authorities)) {
            store.setCertificateEntry("authority-" + store.size(), authority);
        }
        final TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers();
    }

    /** It never leaves memory; PKCS12 would spend time on encrypting the key. */
    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        final KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        return store;
    }
}
