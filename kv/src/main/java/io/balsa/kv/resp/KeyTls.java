package io.balsa.kv.resp;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.util.HexFormat;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

import io.balsa.aeron.ClusterKey;

/**
 * Sets up TLS between holders of the cluster key, without an authority. A node shows a certificate that it has drawn in
 * memory, and a client accepts any. That is safe only because both then exchange a {@link KeyProof}, which covers the
 * certificate's public key. An instance holds one node's certificate. For any thread.
 */
public final class KeyTls {
    private static final int INTEGER = 0x02;
    private static final int BIT_STRING = 0x03;
    private static final int UTF8_STRING = 0x0C;
    private static final int UTC_TIME = 0x17;
    private static final int GENERALIZED_TIME = 0x18;
    private static final int SEQUENCE = 0x30;
    private static final int SET = 0x31;
    private static final byte[] ECDSA_WITH_SHA256 = HexFormat.of().parseHex("300a06082a8648ce3d040302");
    private static final byte[] COMMON_NAME = HexFormat.of().parseHex("0603550403");

    /** Null until the certificate is drawn. */
    private SSLContext server;

    /** Holds the context that all clients of a JVM share, so that they resume sessions and skip the signatures. */
    private static final class Clients {
        static final SSLContext CONTEXT = context(new KeyManager[0]);
    }

    /** Accepts the certificate of every server, and of no client. */
    private static final class AnyServer extends X509ExtendedTrustManager {
        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {
            // the node's proof of the cluster key decides
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {
            checkServerTrusted(chain, type);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {
            checkServerTrusted(chain, type);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            throw new CertificateException("this node knows no authority");
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
            checkClientTrusted(chain, type);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
            checkClientTrusted(chain, type);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }

    /** Returns a server engine for a new connection, which asks for no client certificate. */
    public SSLEngine serverEngine() {
        final SSLEngine engine = server().createSSLEngine();
        engine.setUseClientMode(false);
        engine.setSSLParameters(parameters());
        return engine;
    }

    /** Makes the handshake as a client. The peer is unknown until it has proved the key. */
    static SSLSocket secure(Socket connected, HostPort address) throws IOException {
        final SSLSocket socket = (SSLSocket) Clients.CONTEXT.getSocketFactory()
            .createSocket(connected, address.host(), address.port(), true);
        socket.setSSLParameters(parameters());
        try {
            socket.startHandshake();
        } catch (SSLException e) {
            if (connected instanceof RecordSocket records && records.hasPlainError("")) {
                throw new DeniedException("it answers without TLS, as a node without a cluster key does, or one before "
                    + "2.0.0; upgrade the node or give it the key, or if it is meant to have none, connect without "
                    + "--cluster-key-file, " + ClusterKey.FILE_VARIABLE + " and " + ClusterKey.VARIABLE, false, e);
            }
            throw e;
        }
        return socket;
    }

    /** Offers one group, since the JDK's client draws a key for each kind of group that it offers. */
    private static SSLParameters parameters() {
        final SSLParameters parameters =
            new SSLParameters(new String[] {"TLS_AES_128_GCM_SHA256"}, new String[] {"TLSv1.3"});
        parameters.setNamedGroups(new String[] {"x25519"});
        return parameters;
    }

    /** Returns the context with this node's certificate, which the first call draws. */
    synchronized SSLContext server() {
        if (server == null) {
            try {
                final KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
                generator.initialize(new ECGenParameterSpec("secp256r1"));
                final KeyPair pair = generator.generateKeyPair();
                server = context(TlsContext.presenting(pair.getPrivate(), List.of(selfSigned(pair))));
            } catch (GeneralSecurityException | IOException e) {
                throw lacking(e);
            }
        }
        return server;
    }

    /** Returns a certificate of X.509's version 1 that never expires. The JDK has no public class that makes one. */
    private static X509Certificate selfSigned(KeyPair pair) throws GeneralSecurityException {
        final byte[] name = Pem.der(SEQUENCE, Pem.der(SET, Pem.der(SEQUENCE, COMMON_NAME,
            Pem.der(UTF8_STRING, "Balsa node without --tls-cert".getBytes(US_ASCII)))));
        final byte[] validity = Pem.der(SEQUENCE, Pem.der(UTC_TIME, "700101000000Z".getBytes(US_ASCII)),
            Pem.der(GENERALIZED_TIME, "99991231235959Z".getBytes(US_ASCII)));
        final byte[] signed = Pem.der(SEQUENCE, Pem.der(INTEGER, new byte[] {1}), ECDSA_WITH_SHA256, name, validity,
            name, pair.getPublic().getEncoded());
        final Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(pair.getPrivate());
        signature.update(signed);
        return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(
            Pem.der(SEQUENCE, signed, ECDSA_WITH_SHA256, Pem.der(BIT_STRING, new byte[1], signature.sign()))));
    }

    private static SSLContext context(KeyManager[] own) {
        try {
            final SSLContext context = SSLContext.getInstance("TLSv1.3");
            context.init(own, new TrustManager[] {new AnyServer()}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw lacking(e);
        }
    }

    private static IllegalStateException lacking(Exception cause) {
        return new IllegalStateException("this Java runtime cannot make TLS 1.3 with elliptic curves ("
            + cause.getMessage() + "); add the module jdk.crypto.ec", cause);
    }
}
