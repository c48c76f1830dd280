package io.balsa.kv.cli;

import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

import io.balsa.admin.Group;
import io.balsa.cli.GroupOptions;
import io.balsa.cli.UsageException;
import io.balsa.kv.Credentials;
import io.balsa.kv.KvClient;
import io.balsa.kv.KvGroup;
import io.balsa.node.GroupMembers;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/** Where a command finds the cluster, and how long it may take. */
final class ClientOptions implements GroupOptions {
    private static final String CLUSTER = "--cluster";
    private static final String TIMEOUT = "--timeout";

    /** A variable of the environment that is heeded where the option is not given. */
    private static final String ENVIRONMENT = "BALSA_CLUSTER";
    private static final String ON_THIS_HOST = "127.0.0.1:7400,127.0.0.1:7401,127.0.0.1:7402";
    private static final String DEFAULT = " (default: " + ENVIRONMENT + " of the environment, or " + ON_THIS_HOST + ")";

    @Option(names = CLUSTER, split = ",", paramLabel = "HOST:PORT",
        description = "where clients reach the nodes; any of them is enough" + DEFAULT)
    private List<String> cluster;

    @Option(names = TIMEOUT, defaultValue = "5s", paramLabel = "TIME",
        description = "how long to try, such as 500ms or 5s (default: ${DEFAULT-VALUE})")
    private Duration timeout;

    @Mixin
    private final CredentialOptions access = new CredentialOptions();

    /** Loaded once: a password may come from a pipe. */
    private Credentials credentials;

    /** Gives a command that waits for a snapshot more time, and says so in its help. */
    static final class ForSnapshots implements IModelTransformer {
        @Override
        public CommandSpec transform(CommandSpec command) {
            final OptionSpec cluster = command.findOption(CLUSTER);
            command.remove(cluster)
                .addOption(cluster.toBuilder().description("where clients reach the nodes" + DEFAULT).build());
            return GroupOptions.withLongTimeout(command,
                "how long a node may take to write a snapshot, such as 30s or 10m");
        }
    }

    List<String> cluster() {
        return cluster(System.getenv(ENVIRONMENT));
    }

    /** @param preset what the environment says, null or empty: nothing */
    List<String> cluster(String preset) {
        if (cluster != null) {
            return checked(CLUSTER, cluster);
        }
        return preset == null || preset.isBlank() ? List.of(ON_THIS_HOST.split(","))
            : checked(ENVIRONMENT, Stream.of(preset.split(",")).map(String::strip).toList());
    }

    Duration timeout() {
        if (timeout.isZero()) {
            throw new UsageException(TIMEOUT + ": more than " + timeout.toMillis() + " ms");
        }
        return timeout;
    }

    Credentials credentials() {
        if (credentials == null) {
            credentials = access.load(System.getenv());
        }
        return credentials;
    }

    /** The cluster, to ask or change who belongs to it. */
    KvGroup group() {
        return KvGroup.of(cluster(), timeout(), credentials());
    }

    @Override
    public GroupMembers ask(Function<Group, GroupMembers> call) {
        return call.apply(new StoreGroup(group()));
    }

    KvClient connect() {
        return connect(CLUSTER, cluster());
    }

    /** Returns the addresses, or names the option and the address that cannot be understood. */
    List<String> checked(String option, List<String> addresses) {
        connect(option, addresses).close(); // sends nothing yet
        return addresses;
    }

    private KvClient connect(String option, List<String> addresses) {
        try {
            return KvClient.connect(addresses, timeout(), credentials());
        } catch (final IllegalArgumentException e) {
            throw new UsageException(option + ": " + e.getMessage());
        }
    }
}
