package io.balsa.kv.cli;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.balsa.aeron.ClusterKey;
import io.balsa.cli.UsageException;
import io.balsa.kv.Credentials;
import io.balsa.kv.NodeTls;
import picocli.CommandLine.Option;

/** Finds the files with which a node speaks TLS. */
final class NodeTlsOptions {
    @Option(names = "--tls-cert", paramLabel = "FILE",
        description = "serve clients over TLS only, with this certificate (PEM). It must name the host at which the "
            + "node is reached. The TLS files are read again when they change")
    private Path certificate;

    @Option(names = "--tls-key", paramLabel = "FILE", description = "the private key of --tls-cert (PEM)")
    private Path key;

    @Option(names = "--tls-ca", paramLabel = "FILE",
        description = "the authorities that sign the certificates of other nodes and of clients (default: the "
            + "certificates in --tls-cert)")
    private Path authorities;

    @Option(names = "--tls-auth-clients", description = "admit only clients with a certificate that --tls-ca signed")
    private boolean authenticatesClients;

    Optional<NodeTls> files() {
        if (certificate == null && key == null && authorities == null && !authenticatesClients) {
            return Optional.empty();
        }
        if (certificate == null || key == null) {
            throw new UsageException("TLS needs both --tls-cert and --tls-key");
        }
        if (authenticatesClients && authorities == null) {
            throw new UsageException("--tls-auth-clients needs --tls-ca, which signs the certificates of clients");
        }
        return Optional.of(new NodeTls(certificate.toAbsolutePath(), key.toAbsolutePath(),
            (authorities == null ? certificate : authorities).toAbsolutePath(), authenticatesClients));
    }

    /** Reads the files, and returns how a node with them connects to the others. */
    Credentials credentials(Optional<ClusterKey> clusterKey) {
        try {
            return Credentials.ofNode(files(), clusterKey);
        } catch (final IllegalArgumentException e) {
            throw new UsageException(e.getMessage());
        }
    }

    /** Returns the same options for another process. */
    List<String> asArguments() {
        final List<String> arguments = new ArrayList<>();
        files().ifPresent(tls -> arguments.addAll(List.of("--tls-cert", tls.certificate().toString(),
            "--tls-key", tls.key().toString(), "--tls-ca", tls.authorities().toString())));
        if (authenticatesClients) {
            arguments.add("--tls-auth-clients");
        }
        return arguments;
    }
}
