package io.balsa.kv.resp;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLException;

import io.balsa.aeron.ClusterKey;
import io.balsa.kv.data.ErrorWords;
import io.balsa.kv.data.KvReply;
import io.balsa.raft.spi.Levels;

/**
 * Opens connections to nodes: with or without TLS, and logs in. A holder of the cluster key that has no {@code tls}
 * uses {@link KeyTls}, unless the key's first entry is {@code none}. No answer and no failure makes it give TLS up,
 * since anybody on the path could cause those. For any thread.
 */
public record Connector(Optional<TlsContext> tls, Login login) {
    /** Connects without TLS, as the default user. */
    public static final Connector PLAIN = new Connector(Optional.empty(), new Login.None());
    /** What a node with TLS answers, in the clear, to a client without. */
    public static final String TLS_ONLY = "this port speaks TLS only; connect with TLS (--tls)";
    /** Why a node refuses a proof of the cluster key that has come in the clear. Clients know it by its words. */
    public static final String KEY_NEEDS_TLS = "from level " + Levels.KEYED_LINKS + " a login with the cluster key "
        + "needs TLS, which the clients of 2.0.0 use by themselves; upgrade this client";
    /** Why a node refuses a user and its password, in the words of Redis. */
    public static final String WRONG_PASSWORD = "invalid username-password pair or user is disabled.";
    private static final int CHALLENGE_BYTES = 32;
    private static final long MAX_LOGIN_NS = TimeUnit.SECONDS.toNanos(15);

    /** Says how a client authenticates. */
    public sealed interface Login {
        /** Stays the default user. */
        record None() implements Login {
        }

        /** Sends {@code AUTH}. */
        record Password(String user, String password) implements Login {
            @Override
            public String toString() {
                return "user " + user;
            }
        }

        /**
         * Proves to hold the cluster key. Outside {@link KeyTls} it stays the default user at a node without one.
         *
         * @param usesKeyTls whether it begins with {@link KeyTls} where it has no TLS settings
         */
        record Key(ClusterKey key, boolean usesKeyTls) implements Login {
            /** Uses TLS unless the first entry of {@code key} is {@code none}, when some nodes may lack the key. */
            public Key(ClusterKey key) {
                this(key, key.sendsSealed());
            }
        }
    }

    /** Holds the source of challenges, which is slow to set up for a short-lived client that needs none. */
    private static final class Challenges {
        static final SecureRandom RANDOM = new SecureRandom();
    }

    /** Decides whether a client follows a node's NOTLEADER without a login at that node, which it may ask for more. */
    @FunctionalInterface
    public interface HintRule {
        boolean accepts(KvReply.Failure notLeader, RespConnection connection, long deadlineNs) throws IOException;
    }

    /** Tells whether each connection begins with {@link KeyTls}. */
    public boolean usesKeyTls() {
        return tls.isEmpty() && login instanceof Login.Key holder && holder.usesKeyTls();
    }

    /** Connects and logs in, with {@code deadlineNs} as both deadlines of {@link #open(HostPort, long, long)}. */
    public RespConnection open(HostPort address, long deadlineNs) throws IOException {
        return open(address, deadlineNs, deadlineNs);
    }

    /**
     * Connects, switches to direct mode and logs in. The deadlines are values of {@code System.nanoTime()}.
     *
     * @param answerByNs the deadline for connecting. The time from this call until then is also the timeout of each
     *     later round trip, except the check of a password
     * @param loginByNs the deadline for all those round trips. The check of a password, which is slow on purpose, may
     *     last until then, but at most 15 seconds beyond {@code answerByNs}
     * @throws DeniedException when a certificate, the password or the key is refused, when the node requires TLS, or
     *     when it answers a holder of the key without TLS
     */
    public RespConnection open(HostPort address, long answerByNs, long loginByNs) throws IOException {
        return open(address, address.resolved(), answerByNs, loginByNs, Optional.empty(), OptionalLong.empty());
    }

    /**
     * Connects and logs in as {@link #open(HostPort, long, long)} does, at one address of a name.
     *
     * @param resolved one of {@link HostPort#allResolved}; the certificate must name the host of {@code address}
     * @param leavesFor if present, the node is asked who leads before it gets a password, which saves a slow check at a
     *     follower. The connection may still be to a follower, as with any other login, or if it knows no leader
     * @param cluster the id that a learned address must show. The caller still checks it after the login, since not
     *     every kind of login asks for it
     * @throws OtherClusterException if the node tells another id before it gets a password, or after it refuses the key
     * @throws NotLeaderException if the node names a leader that {@code leavesFor} accepts
     */
    public RespConnection open(HostPort address, InetSocketAddress resolved, long answerByNs, long loginByNs,
                               Optional<HintRule> leavesFor, OptionalLong cluster)
        throws IOException {
        final long timeoutNs = answerByNs - System.nanoTime();
        final LongSupplier nextAnswerByNs = () -> Math.min(loginByNs, System.nanoTime() + timeoutNs);
        if (!usesKeyTls()) {
            try {
                final RespConnection connection =
                    new RespConnection(address, resolved, tls.map(context -> context::secure), answerByNs);
                boolean isLoggedIn = false;
                try {
                    requireOk(address, connection.ask(nextAnswerByNs.getAsLong(), "BALSA.DIRECT"));
                    isLoggedIn = logIn(connection, address, nextAnswerByNs,
                        Math.min(loginByNs, answerByNs + MAX_LOGIN_NS), leavesFor, cluster);
                } finally {
                    if (!isLoggedIn) {
                        connection.close();
                    }
                }
                if (isLoggedIn) {
                    return connection;
                }
            } catch (SSLException e) {
                throw explained(e);
            }
        }
        return openWithKeyTls(address, resolved, nextAnswerByNs, cluster);
    }

    /** Logs in. Returns false if the node takes the key only under TLS, as after the last round of a key. */
    private boolean logIn(RespConnection connection, HostPort address, LongSupplier answerByNs, long passwordByNs,
                          Optional<HintRule> leavesFor, OptionalLong cluster)
        throws IOException {
        switch (login) {
            case Login.None none -> {
                // the node says so at the first request if it wants more
            }
            case Login.Password(String user, String password) -> {
                requireCluster(connection, address, cluster, answerByNs.getAsLong());
                if (leavesFor.isPresent()) {
                    requireLeader(connection, leavesFor.get(), answerByNs.getAsLong());
                }
                final KvReply reply = connection.ask(passwordByNs, "AUTH", user, password);
                if (reply instanceof KvReply.Failure failure && failure.message().equals(WRONG_PASSWORD)) {
                    throw new DeniedException(WRONG_PASSWORD + " The login was as user '" + user
                        + "'; check the user (--user) and its password (--password-file)", true, null);
                }
                requireOk(address, reply);
            }
            case Login.Key holder -> {
                try {
                    prove(holder.key(), connection, address, answerByNs);
                } catch (DeniedException e) {
                    if (tls.isEmpty() && KEY_NEEDS_TLS.equals(e.getMessage())) {
                        return false;
                    }
                    requireCluster(connection, address, cluster, answerByNs.getAsLong());
                    throw e;
                }
            }
        }
        return true;
    }

    /** Connects with {@link KeyTls}, and returns the connection only after both sides have proved the key. */
    private RespConnection openWithKeyTls(HostPort address, InetSocketAddress resolved, LongSupplier answerByNs,
                                          OptionalLong cluster)
        throws IOException {
        try {
            final RespConnection connection =
                new RespConnection(address, resolved, Optional.of(KeyTls::secure), answerByNs.getAsLong());
            try {
                try {
                    proveMutually(((Login.Key) login).key(), connection, address, answerByNs);
                } catch (DeniedException e) {
                    requireCluster(connection, address, cluster, answerByNs.getAsLong());
                    throw e;
                }
                return connection;
            } catch (IOException | RuntimeException | Error e) {
                connection.close();
                throw e;
            }
        } catch (SSLException e) {
            if (e.getCause() instanceof EOFException closed) {
                throw new EOFException("the node closed the connection in the TLS handshake: " + closed.getMessage());
            }
            throw isAlert(e) ? explained(e) : new IOException("no TLS handshake under the cluster key ("
                + e.getMessage() + "); check that the node has the key, and give the --tls options if it has a "
                + "certificate", e);
        }
    }

    /**
     * Proves the key as {@link #prove} does, and checks the node's proof in return. Until then anybody may be at the
     * other end, so a missing challenge is a failure. The first round trip also switches to direct mode.
     */
    private static void proveMutually(ClusterKey key, RespConnection connection, HostPort address,
                                      LongSupplier answerByNs)
        throws IOException {
        connection.send(List.of("BALSA.DIRECT".getBytes(US_ASCII), "LEVEL".getBytes(US_ASCII)));
        final KvReply level = connection.ask(answerByNs.getAsLong(), "BALSA.KEY");
        if (connection.receive(answerByNs.getAsLong()) instanceof KvReply.Bulk(byte[] challenge) && challenge != null) {
            final byte[] random = new byte[CHALLENGE_BYTES];
            Challenges.RANDOM.nextBytes(random);
            final String own = HexFormat.of().formatHex(random);
            final KvReply reply = connection.ask(answerByNs.getAsLong(), "BALSA.KEY",
                new String(KeyProof.of(key, challenge, connection.serverKey()), US_ASCII), own);
            if (reply instanceof KvReply.Bulk(byte[] proof)
                && KeyProof.isReturn(proof, key, own.getBytes(US_ASCII), connection.serverKey())) {
                connection.provedKeyMutually(level instanceof KvReply.Int(long told) ? told : 0);
                return;
            }
            if (reply instanceof KvReply.Failure) {
                requireOk(address, reply);
            }
        }
        throw new DeniedException("it does not prove that it holds the cluster key, and got no request; check what "
            + "listens there", false, null);
    }

    /** Checks the id without a login, which another cluster would refuse as if the credentials were wrong. */
    private static void requireCluster(RespConnection connection, HostPort address, OptionalLong expected,
                                       long deadlineNs)
        throws IOException {
        if (expected.isPresent() && connection.ask(deadlineNs, "BALSA.CLUSTER") instanceof KvReply.Int(long found)
            && found != expected.getAsLong()) {
            throw new OtherClusterException(address, found, expected.getAsLong());
        }
    }

    /**
     * Throws {@code NotLeaderException} if the node names a leader that {@code leavesFor} accepts. It sends
     * {@code BALSA.USERS}, the one request for the leader that needs no login.
     */
    private static void requireLeader(RespConnection connection, HintRule leavesFor, long deadlineNs)
        throws IOException {
        if (connection.ask(deadlineNs, "BALSA.USERS") instanceof KvReply.Failure hint
            && hint.code() == KvReply.Code.NOTLEADER && leavesFor.accepts(hint, connection, deadlineNs)) {
            throw new NotLeaderException(hint.message());
        }
    }

    /**
     * Logs in with the cluster key: asks for a challenge, and sends its {@link KeyProof}. If the node gives no
     * challenge, the connection stays with the default user. {@code answerByNs} supplies each round trip's deadline.
     */
    private static void prove(ClusterKey key, RespConnection connection, HostPort address, LongSupplier answerByNs)
        throws IOException {
        if (connection.ask(answerByNs.getAsLong(), "BALSA.KEY") instanceof KvReply.Bulk(byte[] challenge)
            && challenge != null) {
            requireOk(address, connection.ask(answerByNs.getAsLong(), "BALSA.KEY",
                new String(KeyProof.of(key, challenge, connection.serverKey()), US_ASCII)));
            connection.provedKey();
        }
    }

    /**
     * Throws unless {@code reply} is OK. WRONGPASS and {@code TLS_ONLY} give a {@code DeniedException}. "Unknown
     * command" and a reply that is no error give a {@code ProtocolException}, since the server is not a Balsa node. Any
     * other error gives a plain {@code IOException}.
     */
    private static void requireOk(HostPort address, KvReply reply) throws IOException {
        if (reply instanceof KvReply.Failure(KvReply.Code code, String message)) {
            if (code == KvReply.Code.WRONGPASS || message.equals(TLS_ONLY)) {
                throw new DeniedException(message, code == KvReply.Code.WRONGPASS, null);
            }
            if (!message.startsWith(ErrorWords.UNKNOWN_COMMAND)) {
                throw new IOException(message);
            }
        }
        if (!reply.equals(KvReply.Ok.OK)) {
            throw new ProtocolException(address + " is not a Balsa node");
        }
    }

    /**
     * Returns an exception with advice for a TLS failure. It is a {@code DeniedException} if this client distrusts the
     * node's certificate or the node sent a fatal alert, and otherwise a plain {@code IOException}.
     */
    private static IOException explained(SSLException e) {
        if (e.getCause() instanceof CertificateException) {
            Throwable root = e;
            while (root.getCause() != null) {
                root = root.getCause();
            }
            return new DeniedException("its certificate is not trusted (" + root.getMessage() + "); " + switch (root) {
                case CertificateExpiredException late -> "it has expired: renew it";
                case CertificateNotYetValidException early -> "it is not valid yet: wait, or correct this host's clock";
                default -> "check the authority (--tls-ca), and that the node has a --tls-cert that names its host";
            }, false, e);
        }
        return isAlert(e)
            ? new DeniedException("it refused the TLS handshake (" + e.getMessage()
                + "); check the client certificate (--tls-cert)", false, e)
            : new IOException("no TLS handshake (" + e.getMessage() + "); does the node speak TLS?", e);
    }

    private static boolean isAlert(SSLException e) {
        return String.valueOf(e.getMessage()).contains("Received fatal alert");
    }
}
