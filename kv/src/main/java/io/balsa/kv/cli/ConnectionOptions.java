package io.balsa.kv.cli;

import java.util.List;

import io.balsa.cli.UsageException;
import io.balsa.kv.OptionsBuilder;
import picocli.CommandLine.Option;

/** Limits the client connections of a node. */
final class ConnectionOptions {
    private static final String MAX_CONNECTIONS = "--max-connections";

    @Option(names = MAX_CONNECTIONS, paramLabel = "N",
        description = "how many clients may be connected to a node; a further one replaces an idle one, or is refused. "
            + "Each needs up to two open files (default: 1024)")
    private Integer maxConnections;

    void check() {
        if (maxConnections != null && maxConnections < 1) {
            throw new UsageException(MAX_CONNECTIONS + " must be at least 1, not " + maxConnections);
        }
    }

    void addTo(OptionsBuilder options) {
        check();
        if (maxConnections != null) {
            options.maxConnections(maxConnections);
        }
    }

    /** Returns the same options for another process. */
    List<String> asArguments() {
        return maxConnections == null ? List.of() : List.of(MAX_CONNECTIONS, maxConnections.toString());
    }
}
