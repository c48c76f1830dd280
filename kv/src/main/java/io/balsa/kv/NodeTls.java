package io.balsa.kv;

import java.nio.file.Path;
import java.util.Optional;

import io.balsa.kv.resp.TlsContext;
import org.jspecify.annotations.NullMarked;

/**
 * Names the PEM files with which a node speaks TLS on its port for clients. They are read again when they change.
 *
 * @param certificate                the node's, followed by its issuers. It names the host that the node advertises
 * @param key                        the private key, without a passphrase, closed to other users
 * @param authorities                that sign the certificates of other nodes and of clients
 * @param requiresClientCertificates whether every client must show a certificate; nodes show their own
 */
@NullMarked
public record NodeTls(Path certificate, Path key, Path authorities, boolean requiresClientCertificates) {
    TlsContext load() {
        return new TlsContext(Optional.of(new TlsContext.Identity(certificate, key)), Optional.of(authorities));
    }
}
