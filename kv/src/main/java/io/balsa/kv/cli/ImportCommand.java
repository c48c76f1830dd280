package io.balsa.kv.cli;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ScheduledExecutorService;

import io.balsa.cli.UsageException;
import io.balsa.kv.Credentials;
import io.balsa.kv.RedisImport;
import io.balsa.kv.store.User;
import io.balsa.node.ExitStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Copies the keys of a Redis server into the cluster. */
@Command(name = "import", description = {"Copies all keys of a running Redis or Valkey, with their expiries.",
    "Only reads from the source; stop its writers first. Names each key that the cluster cannot take, and then ends "
        + "with status 1. An interrupted import can be run again."})
final class ImportCommand implements Callable<Integer> {
    private static final int SHOWN_KEY_BYTES = 200;

    @Mixin
    private ClientOptions options;

    @Option(names = "--from", required = true, paramLabel = "HOST:PORT", description = "the source")
    private String from;

    @Option(names = "--from-db", defaultValue = "0", paramLabel = "N",
        description = "its database (default: ${DEFAULT-VALUE})")
    private int database;

    @Option(names = "--from-user", paramLabel = "NAME", description = "the user there (default: 'default')")
    private String user;

    @Option(names = "--from-password-file", paramLabel = "FILE", description = "holds that user's password")
    private Path passwordFile;

    @Option(names = "--from-tls", description = "speak TLS to the source; --from-tls-ca implies it")
    private boolean tls;

    @Option(names = "--from-tls-ca", paramLabel = "FILE",
        description = "the authorities to trust for the source (default: those of the JDK)")
    private Path authorities;

    @Option(names = "--replace", description = "replace keys that the cluster has already (default: keep them)")
    private boolean replace;

    @Override
    public Integer call() {
        final RedisImport source = source();
        final ScheduledExecutorService progress = ProgressLines.every(() -> Messages.info(line(source.counts())));
        try (progress) {
            final RedisImport.Counts counts = source.copyTo(options.cluster(), options.timeout(), options.credentials(),
                replace, (key, reason) -> Messages.error("key \"" + shown(key) + "\" is not copied: " + reason));
            Results.line(line(counts));
            return counts.refused() == 0 ? ExitStatus.OK : ExitStatus.NEGATIVE;
        }
    }

    private RedisImport source() {
        if (user != null && passwordFile == null) {
            throw new UsageException("--from-user needs --from-password-file");
        }
        try {
            Credentials access = tls ? Credentials.NONE.withTls() : Credentials.NONE;
            if (authorities != null) {
                access = access.withTls(authorities);
            }
            if (passwordFile != null) {
                access = access.withPassword(Objects.requireNonNullElse(user, User.DEFAULT_NAME),
                    CredentialOptions.password(passwordFile));
            }
            return new RedisImport(from, database, access);
        } catch (IllegalArgumentException e) {
            throw new UsageException("--from: " + e.getMessage());
        }
    }

    private static String line(RedisImport.Counts counts) {
        return "copied " + counts.copied() + " kept " + counts.kept() + " refused " + counts.refused();
    }

    /** Spells a key as redis-cli reads it between double quotes. */
    private static String shown(byte[] key) {
        final StringBuilder text = new StringBuilder();
        for (final byte next : Arrays.copyOf(key, Math.min(key.length, SHOWN_KEY_BYTES))) {
            final boolean plain = next >= ' ' && next <= '~' && next != '"' && next != '\\';
            text.append(plain ? Character.toString(next) : "\\x" + HexFormat.of().toHexDigits(next));
        }
        return text + (key.length > SHOWN_KEY_BYTES ? "..." : "");
    }
}
