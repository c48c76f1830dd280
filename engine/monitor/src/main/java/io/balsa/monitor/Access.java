package io.balsa.monitor;

import java.net.InetAddress;
import java.util.Optional;

import org.jspecify.annotations.NullMarked;

/** Decides who may see the metrics and the data of the page. The probes are open to all. */
@FunctionalInterface
@NullMarked
public interface Access {
    /** Lets every client in that reaches the port. */
    Access OPEN = client -> Verdict.ALLOWED;

    /**
     * Decides about one request. May block; the thread is interrupted when the request is abandoned. It runs beside the
     * state machine, so it must not read a mutable state.
     */
    Verdict check(Client client) throws InterruptedException;

    /** Names the answers to a request. */
    enum Verdict {
        /** The client may see the data. */
        ALLOWED,
        /** The client must log in, and gets status 401. */
        NEEDS_LOGIN,
        /** The client must show a certificate, and gets status 403. */
        NEEDS_CERTIFICATE,
        /** The node cannot tell now, and the client gets status 503. */
        UNKNOWN
    }

    /**
     * Describes the sender of a request.
     *
     * @param hasCertificate whether it showed a trusted certificate in the TLS handshake
     */
    record Client(InetAddress address, Optional<Login> login, boolean hasCertificate) {
    }

    /** Holds the name and the password of HTTP Basic authentication, decoded as UTF-8. */
    record Login(String user, String password) {
        @Override
        public String toString() {
            return "Login[user=" + user + "]";
        }
    }
}
