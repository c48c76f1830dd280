package io.balsa.mapreduce.cli;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.balsa.aeron.ClusterKey;
import io.balsa.cli.ClusterKeyOptions;
import io.balsa.mapreduce.wire.RemoteCoordination;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** How to find the service. */
final class ServiceOptions {
    @Option(names = "--coordinators", split = ",", defaultValue = "127.0.0.1:7600", paramLabel = "HOST:PORT",
        description = "where the coordinators are asked (default: ${DEFAULT-VALUE})")
    private List<String> coordinators;

    @Mixin
    private ClusterKeyOptions key;

    @Option(names = "--insecure", description = "use no key on loopback, and trust whoever answers there; for "
        + "coordinators with --insecure")
    private boolean insecure;

    boolean hasSeveralAddresses() {
        return coordinators.size() > 1;
    }

    RemoteCoordination connect(Duration timeout) {
        return connect(coordinators, timeout);
    }

    RemoteCoordination connect(List<String> addresses, Duration timeout) {
        return connect(addresses, timeout, key.load(), insecure);
    }

    /** Opens a link to the service. A given key comes before {@code insecure}, as at a coordinator. */
    static RemoteCoordination connect(List<String> addresses, Duration timeout, Optional<ClusterKey> key,
                                      boolean insecure) {
        return key.isEmpty() && insecure ? RemoteCoordination.openInsecure(addresses, timeout)
            : RemoteCoordination.open(addresses, timeout, key);
    }
}
