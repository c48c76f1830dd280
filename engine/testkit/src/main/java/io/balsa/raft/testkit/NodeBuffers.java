package io.balsa.raft.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

import io.balsa.raft.shared.Trees;
import org.jspecify.annotations.NullMarked;

/**
 * Frees the network buffers of nodes that a test has killed. A killed node's buffers stay in {@code /dev/shm} until its
 * next start, which never comes after the test. Those that found no room there are in the node's own directory, and go
 * with it.
 */
@NullMarked
public final class NodeBuffers {
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");

    private NodeBuffers() {
    }

    /**
     * Removes the buffers of this user's nodes that were bound to these ports, on any address, from the transport's
     * default place. The ports must be the test's own, as those of {@link FreePorts} are, and their nodes must have
     * ended.
     */
    public static void remove(int firstPort, int count) {
        final Path base = Files.isWritable(SHARED_MEMORY) ? SHARED_MEMORY
            : Path.of(System.getProperty("java.io.tmpdir"));
        final String user = System.getProperty("user.name", "").replaceAll("[^A-Za-z0-9_.-]+", "_");
        for (int port = firstPort; port < firstPort + count; port++) {
            try (DirectoryStream<Path> left = Files.newDirectoryStream(base, "balsa-" + user + "-*-*-" + port)) {
                for (final Path buffers : left) {
                    if (Trees.isOwn(buffers)) { // any account may take such a name
                        Trees.deleteQuietly(buffers);
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException("cannot look for network buffers in " + base, e);
            }
        }
    }
}
