package io.balsa.kv.resp;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLException;

import io.balsa.aeron.ClusterKey;
import io.balsa.kv.data.ErrorWords;
import io.balsa.kv.data.KvReply;

/** Opens connections to nodes: with or without TLS, and logs in. For any thread. */
public record Connector(Optional<TlsContext> tls, Login login) {
    /** Connects without TLS, as the default user. */
    public static final Connector PLAIN = new Connector(Optional.empty(), new Login.None());
    /** What a node with TLS answers, in the clear, to a client without. */
    public static final String TLS_ONLY = "this port speaks TLS only; connect with TLS (--tls)";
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

        /** Proves to hold the cluster key; stays the default user at a node that has no key. */
        record Key(ClusterKey key) implements Login {
        }
    }

    /** Decides whether a client follows a node's NOTLEADER without a login at that node, which it may ask for more. */
    @FunctionalInterface
    public interface HintRule {
        boolean accepts(KvReply.Failure notLeader, RespConnection connection, long deadlineNs) throws IOException;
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
     * @throws DeniedException when a certificate, the password or the key is refused, or the node requires TLS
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
        try {
            final RespConnection connection = new RespConnection(address, resolved, tls, answerByNs);
            try {
                requireOk(address, connection.ask(nextAnswerByNs.getAsLong(), "BALSA.DIRECT"));
                if (login instanceof Login.Password) {
                    requireCluster(connection, address, cluster, nextAnswerByNs.getAsLong());
                    if (leavesFor.isPresent()) {
                        requireLeader(connection, leavesFor.get(), nextAnswerByNs.getAsLong());
                    }
                }
                switch (login) {
                    case Login.None none -> {
                        // the node says so at the first request if it wants more
                    }
                    case Login.Password(String user, String password) ->
                        requireOk(address, connection.ask(Math.min(loginByNs, answerByNs + MAX_LOGIN_NS),
                            "AUTH", user, password));
                    case Login.Key(ClusterKey key) -> {
                        try {
                            prove(key, connection, address, nextAnswerByNs);
                        } catch (DeniedException e) {
                            requireCluster(connection, address, cluster, nextAnswerByNs.getAsLong());
                            throw e;
                        }
                    }
                }
                return connection;
            } catch (IOException | RuntimeException | Error e) {
                connection.close();
                throw e;
            }
        } catch (SSLException e) {
            throw explained(e);
        }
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
                default -> "check the authority (--tls-ca) and the names in the certificate";
            }, false, e);
        }
        return String.valueOf(e.getMessage()).contains("Received fatal alert")
            ? new DeniedException("it refused the TLS handshake (" + e.getMessage()
                + "); check the client certificate (--tls-cert)", false, e)
            : new IOException("no TLS handshake (" + e.getMessage() + "); does the node speak TLS?", e);
    }
}
