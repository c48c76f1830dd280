package io.balsa.cli;

import java.nio.file.Path;

import io.balsa.aeron.ClusterKey;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Makes a cluster key. */
@Command(name = "keygen", description = "Writes a new cluster key to a file that only you can read.")
public final class KeygenCommand implements Runnable {
    @Parameters(paramLabel = "FILE", descriptionKey = "keygen.file",
        description = "a new file; give a copy to every node as --cluster-key-file")
    private Path file;

    @Override
    public void run() {
        final ClusterKey key = ClusterKey.generate();
        try {
            key.write(file);
        } catch (final IllegalArgumentException e) {
            throw new UsageException(e.getMessage());
        }
        System.out.println("wrote " + file + ", fingerprint " + key.fingerprints());
    }
}
