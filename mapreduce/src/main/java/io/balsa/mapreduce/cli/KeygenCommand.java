package io.balsa.mapreduce.cli;

import java.nio.file.Path;

import io.balsa.aeron.ClusterKey;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Makes the cluster key of a service. */
@Command(name = "keygen", description = "Writes a new key for a service to a file that only you can read.")
final class KeygenCommand implements Runnable {
    @Parameters(paramLabel = "FILE", description = "a new file, for --cluster-key-file of all processes of the service")
    private Path file;

    @Override
    public void run() {
        final ClusterKey key = ClusterKey.generate();
        key.write(file);
        System.out.println("wrote " + file + ", fingerprint " + key.fingerprints());
    }
}
