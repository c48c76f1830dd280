package io.balsa.cli;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

import io.balsa.aeron.ClusterKey;
import picocli.CommandLine.Option;

/** Finds the key that the nodes of a cluster share. */
public final class ClusterKeyOptions {
    private static final String FILE = "--cluster-key-file";

    @Option(names = FILE, paramLabel = "FILE",
        description = "the key that encrypts and authenticates messages between nodes, the same on every node; 'balsa "
            + "keygen' makes one (default: the file that " + ClusterKey.FILE_VARIABLE + " names, the key in "
            + ClusterKey.VARIABLE + ", or no key)")
    private Path file;

    /** Reads the key from the file of the option, or else from the environment. */
    public Optional<ClusterKey> load() {
        try {
            return file == null ? ClusterKey.fromEnvironment(System.getenv()) : Optional.of(ClusterKey.read(file));
        } catch (final IllegalArgumentException e) {
            throw new UsageException(e.getMessage());
        }
    }

    /** Returns the same option for a child process, which inherits the environment. */
    public List<String> asArguments() {
        return file == null ? List.of() : List.of(FILE, file.toAbsolutePath().toString());
    }
}
