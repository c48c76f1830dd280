package io.balsa.monitor.cli;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.balsa.monitor.HttpSettings;
import picocli.CommandLine.Option;

/** Holds the command line options of a node's HTTP port, as a picocli mixin. */
public final class HttpOptions {
    @Option(names = "--http-port", paramLabel = "PORT",
        description = "serve the status page, /metrics, /live and /ready here (default: no HTTP)")
    private Integer port;

    @Option(names = "--http-bind", defaultValue = "127.0.0.1", paramLabel = "HOST",
        description = "where to listen for HTTP (default: ${DEFAULT-VALUE})")
    private String bind;

    @Option(names = "--http-hosts", split = ",", paramLabel = "NAME",
        description = "names that HTTP clients may use, beside IP addresses, localhost and the members' hosts")
    private List<String> hosts = List.of();

    @Option(names = "--http-peers", split = ",", paramLabel = "N=HOST:PORT",
        description = "where a browser reaches the HTTP port of each member (default: at its host and --http-port, "
            + "unless --http-bind is loopback)")
    private Map<Integer, String> peers = Map.of();

    /**
     * Returns the settings, or nothing without a port.
     *
     * @throws IllegalArgumentException when an option cannot be used
     */
    public Optional<HttpSettings> settings() {
        final HttpSettings settings = new HttpSettings(bind, port == null ? 0 : port, Set.copyOf(hosts), peers);
        if (port == null) {
            if (!settings.equals(HttpSettings.onPort(0))) {
                throw new IllegalArgumentException("--http-bind, --http-hosts and --http-peers need --http-port");
            }
            return Optional.empty();
        }
        return Optional.of(settings);
    }
}
