package io.balsa.mapreduce.cli;

import java.time.Duration;
import java.util.List;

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

    boolean hasSeveralAddresses() {
        return coordinators.size() > 1;
    }

    RemoteCoordination connect(Duration timeout) {
        return connect(coordinators, timeout);
    }

    RemoteCoordination connect(List<String> addresses, Duration timeout) {
        return RemoteCoordination.open(addresses, timeout, key.load());
    }
}
