package io.balsa.mapreduce.cli;

import java.nio.file.Path;
import java.util.Optional;

import io.balsa.aeron.ClusterKey;
import picocli.CommandLine.Option;

/** Finds the key that the coordinators, workers and clients of a service share. */
final class KeyOptions {
    @Option(names = "--cluster-key-file", paramLabel = "FILE",
        description = "the key of the service, the same for coordinators, workers and clients; 'mr keygen' makes one "
            + "(default: from " + ClusterKey.FILE_VARIABLE + " or " + ClusterKey.VARIABLE + ", else no key)")
    private Optional<Path> file = Optional.empty();

    Optional<ClusterKey> load() {
        return file.map(ClusterKey::read).or(() -> ClusterKey.fromEnvironment(System.getenv()));
    }
}
