package io.balsa.aeron.internal.buffer;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

import io.balsa.aeron.AeronConfig;
import io.balsa.aeron.Profile;
import io.balsa.raft.spi.Causes;
import io.balsa.raft.spi.TransportException;
import io.balsa.raft.spi.Trees;

/**
 * Where the driver's files go: in memory if there is room, else on the node's own disk with a warning. They lie in a
 * folder within a private one. Aeron deletes and makes its own folder and follows links there, so no other account may
 * reach that name.
 *
 * @param growthLimit see {@link BufferPlan#growthLimit}
 */
public record BufferDirectory(Path path, BufferPlan plan, long growthLimit, String description) {
    static final String DRIVER = "driver";
    /** Where Aeron puts what it sends, and what it receives. */
    static final List<String> LOG_FOLDERS = List.of("publications", "images");

    /**
     * Removes what a killed run of the same node left, then looks for room. The node's port must be known to be free:
     * a live process with the same cluster, node and port would lose its files.
     *
     * @throws TransportException when neither place has room
     */
    public static BufferDirectory choose(AeronConfig config, SocketBuffers sockets, boolean loopback) {
        return choose(config, sockets, loopback, BufferDirectory::freeBytes, MemoryLimit.besideHeap());
    }

    static BufferDirectory choose(AeronConfig config, SocketBuffers sockets, boolean loopback,
                                  ToLongFunction<Path> freeBytes, long memory) {
        final Path inMemory = config.directoryBase().resolve(name(config));
        final Path onDisk = config.dataDirectory().resolve("aeron");
        OwnFolders.delete(inMemory);
        Trees.deleteQuietly(onDisk);
        final int peers = config.peers().size();
        final long freeInMemory = freeBytes.applyAsLong(config.directoryBase());
        final Optional<BufferPlan> there =
            BufferPlan.choose(config.profile(), peers, freeInMemory, memory, sockets, loopback);
        if (there.isPresent()) {
            return of(config, inMemory, there.get(), freeInMemory, memory, "");
        }
        final Profile least = config.profile().orElse(Profile.SMALL);
        final BufferPlan plan = BufferPlan.of(least, peers, sockets, loopback);
        final String shortage = config.directoryBase() + " has " + BufferPlan.mebibytes(freeInMemory) + " free, "
            + BufferPlan.mebibytes(plan.total()) + " are needed";
        final long freeOnDisk = freeBytes.applyAsLong(config.dataDirectory());
        if (plan.total() > freeOnDisk) {
            throw new TransportException("no room for network buffers: " + shortage + ", and "
                + config.dataDirectory() + " has " + BufferPlan.mebibytes(freeOnDisk) + "; free space in either");
        }
        return of(config, onDisk, plan, freeOnDisk, memory,
            "; WARNING: on disk and slower, " + shortage + "; enlarge it (docker: --shm-size)");
    }

    private static BufferDirectory of(AeronConfig config, Path path, BufferPlan chosen, long free, long memory,
                                      String warning) {
        final BufferPlan plan = chosen.loopback() ? chosen : chosen.offHost(config.mtu());
        return new BufferDirectory(path, plan, plan.growthLimit(config.profile().isPresent(), free, memory),
            plan.describe() + ", in " + path + warning);
    }

    /** Returns the folder that Aeron is given. */
    public Path ofDriver() {
        return path.resolve(DRIVER);
    }

    /** Makes the private folder, which also keeps other users of this host from reading frames. */
    public void make() {
        try {
            OwnFolders.make(path);
        } catch (IOException e) {
            final String reason = e instanceof FileSystemException failure && failure.getReason() != null
                ? failure.getReason() : "it cannot be made";
            throw new TransportException("cannot use " + path + " for network buffers: " + reason + "; clear that "
                + "name and check the rights there, or name another directory", e);
        }
    }

    public void remove() {
        OwnFolders.delete(path);
    }

    private static String name(AeronConfig config) {
        final String user = System.getProperty("user.name", "").replaceAll("[^A-Za-z0-9_.-]+", "_");
        return "balsa-" + user + "-" + Long.toHexString(config.clusterId()) + "-" + config.nodeId() + "-"
            + config.bind().port();
    }

    public static long freeBytes(Path directory) {
        try {
            Files.createDirectories(directory);
            return Files.getFileStore(directory).getUsableSpace();
        } catch (IOException e) {
            throw new TransportException("cannot use " + directory + " for network buffers: " + Causes.of(e)
                + "; make it writable or name another directory", e);
        }
    }
}
