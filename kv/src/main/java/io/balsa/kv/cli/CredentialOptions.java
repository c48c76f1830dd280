package io.balsa.kv.cli;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

import io.balsa.aeron.ClusterKey;
import io.balsa.cli.PathReader;
import io.balsa.cli.UsageException;
import io.balsa.kv.Credentials;
import io.balsa.kv.store.User;
import io.balsa.raft.shared.SmallFiles;
import picocli.CommandLine.Option;

/** Finds how a command secures its connections and authenticates. No option takes a secret itself. */
final class CredentialOptions {
    private static final String PASSWORD = "BALSA_PASSWORD";
    private static final String KEY_TLS = "BALSA_CLUSTER_KEY_TLS";
    private static final Pattern BLANK_END = Pattern.compile("^\\h|\\h$");

    @Option(names = "--tls", description = "speak TLS; the other --tls options imply it")
    private boolean tls;

    @Option(names = "--tls-ca", paramLabel = "FILE",
        description = "the authorities to trust (default: BALSA_TLS_CA, or those of the JDK)")
    private Path authorities;

    @Option(names = "--tls-cert", paramLabel = "FILE", description = "a client certificate (default: BALSA_TLS_CERT)")
    private Path certificate;

    @Option(names = "--tls-key", paramLabel = "FILE", description = "its private key (default: BALSA_TLS_KEY)")
    private Path key;

    @Option(names = "--user", paramLabel = "NAME", description = "the user (default: BALSA_USER, or 'default')")
    private String user;

    @Option(names = "--password-file", paramLabel = "FILE",
        description = "holds the user's password (default: the password in " + PASSWORD + ")")
    private Path passwordFile;

    @Option(names = "--cluster-key-file", paramLabel = "FILE",
        description = "authenticate with the cluster key, which gives all rights (default without a password: "
            + ClusterKey.FILE_VARIABLE + " or " + ClusterKey.VARIABLE + ")")
    private Path clusterKeyFile;

    @Option(names = "--cluster-key-tls", description = "with the cluster key, use TLS even while its first entry is "
        + "'none' (default: " + KEY_TLS + "=true)")
    private boolean keyTls;

    Credentials load(Map<String, String> environment) {
        try {
            return withLogin(secured(environment), environment);
        } catch (final IllegalArgumentException e) {
            throw new UsageException(e.getMessage());
        }
    }

    private Credentials secured(Map<String, String> environment) {
        final Optional<Path> own = path(certificate, environment.get("BALSA_TLS_CERT"));
        final Optional<Path> ownKey = path(key, environment.get("BALSA_TLS_KEY"));
        if (own.isPresent() != ownKey.isPresent()) {
            throw new UsageException("--tls-cert and --tls-key belong together");
        }
        final Credentials trusting = path(authorities, environment.get("BALSA_TLS_CA"))
            .map(Credentials.NONE::withTls).orElseGet(() -> tls ? Credentials.NONE.withTls() : Credentials.NONE);
        return own.isPresent() ? trusting.withCertificate(own.get(), ownKey.get()) : trusting;
    }

    private Credentials withLogin(Credentials credentials, Map<String, String> environment) {
        if (clusterKeyFile != null) {
            if (user != null || passwordFile != null) {
                throw new UsageException("--cluster-key-file and " + (user == null ? "--password-file" : "--user")
                    + " belong to different logins; give either the key, or a user and its password");
            }
            return withKey(credentials, ClusterKey.read(clusterKeyFile), environment);
        }
        final Optional<String> name = either(user, environment.get("BALSA_USER"));
        final Optional<String> password =
            either(passwordFile == null ? null : password(passwordFile), environment.get(PASSWORD));
        final Optional<ClusterKey> found =
            name.isEmpty() && password.isEmpty() ? ClusterKey.fromEnvironment(environment) : Optional.empty();
        if (found.isPresent()) {
            return withKey(credentials, found.get(), environment);
        }
        if (keyTls) {
            throw new UsageException("--cluster-key-tls needs a login with the cluster key; give --cluster-key-file");
        }
        if (password.isPresent()) {
            return credentials.withPassword(name.orElse(User.DEFAULT_NAME), password.get());
        }
        if (name.isPresent()) {
            throw new UsageException("user " + name.get() + " needs a password; give --password-file or " + PASSWORD);
        }
        return credentials;
    }

    private Credentials withKey(Credentials credentials, ClusterKey clusterKey, Map<String, String> environment) {
        final String variable = either(null, environment.get(KEY_TLS)).orElse("false");
        if (!variable.equals("true") && !variable.equals("false")) {
            throw new UsageException(KEY_TLS + " must be true or false");
        }
        return keyTls || variable.equals("true") ? credentials.withClusterKeyTls(clusterKey)
            : credentials.withClusterKey(clusterKey);
    }

    /** Returns the one line of a file, and warns of blanks at its ends. */
    static String password(Path file) {
        return password(file, Messages::error);
    }

    /** Keeps such blanks, since a user may have been given the password with them. */
    static String password(Path file, Consumer<String> warnings) {
        if (!Files.exists(file)) { // the name is left out: it may be the password itself
            throw new UsageException("the password file does not exist; give the name of a file, not the password");
        }
        try {
            final List<String> lines = SmallFiles.readSecret(file).lines().filter(line -> !line.isEmpty()).toList();
            if (lines.size() != 1) {
                throw new UsageException(file + " must hold a password as one line of UTF-8 text");
            }
            SmallFiles.requireDecoded(lines.getFirst(), file.toString());
            if (BLANK_END.matcher(lines.getFirst()).find()) {
                warnings.accept("the password in " + file + " begins or ends with a blank, which counts as part of "
                    + "it; remove the blank unless it is meant");
            }
            return lines.getFirst();
        } catch (final IllegalArgumentException e) {
            throw new UsageException(e.getMessage());
        }
    }

    private static Optional<Path> path(Path option, String variable) {
        return Optional.ofNullable(option).or(() -> either(null, variable).map(PathReader::read));
    }

    private static Optional<String> either(String option, String variable) {
        return Optional.ofNullable(option).or(() -> Optional.ofNullable(variable).filter(text -> !text.isEmpty()));
    }
}
