package io.balsa.aeron.internal.buffer;

import java.io.IOException;
import java.nio.file.AccessMode;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

import io.balsa.aeron.AeronConfig;
import io.balsa.aeron.Profile;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.Trees;
import io.balsa.raft.spi.TransportException;

/**
 * Where the driver's files go: in memory if there is room, else in the {@link Fallback} on disk. They lie in a
 * folder within a private one. Aeron deletes and makes its own folder and follows links there, so no other account may
 * reach that name.
 *
 * @param growthLimit see {@link BufferPlan#growthLimit}
 * @param shortage    why the first place was given up; empty if this is the first
 */
public record BufferDirectory(Path path, BufferPlan plan, long growthLimit, Optional<String> shortage,
                              Optional<Fallback> fallback) {
    static final String DRIVER = "driver";
    static final String PUBLICATIONS = "publications";
    static final String IMAGES = "images";
    /** Where Aeron puts what it sends, and what it receives. */
    static final List<String> LOG_FOLDERS = List.of(PUBLICATIONS, IMAGES);

    /**
     * Removes what a killed run of the same node left, then looks for room. The node's port must be known to be free:
     * a live process with the same cluster, node and port would lose its files.
     *
     * @throws TransportException when neither place has room
     */
    public static BufferDirectory choose(AeronConfig config, SocketBuffers sockets, boolean loopback, Space space) {
        return choose(config, sockets, loopback, space, MemoryLimit.besideHeap());
    }

    static BufferDirectory choose(AeronConfig config, SocketBuffers sockets, boolean loopback,
                                  Space space, long memory) {
        final Path inMemory = config.directoryBase().resolve(name(config));
        final Path onDisk = config.dataDirectory().resolve("aeron");
        OwnFolders.delete(inMemory);
        Trees.deleteQuietly(onDisk);
        if (!config.directoryBase().equals(AeronConfig.defaultDirectoryBase())) {
            requireWritable(config.directoryBase());
        }
        final int peers = config.peers().size();
        final boolean isAsked = config.profile().isPresent();
        final UnaryOperator<BufferPlan> forPath = plan -> loopback ? plan : plan.offHost(config.mtu());
        final BufferPlan least =
            forPath.apply(BufferPlan.of(config.profile().orElse(Profile.SMALL), peers, sockets, loopback));
        final Fallback fallback = new Fallback(config.dataDirectory(), () -> onDisk, least,
            freeOnDisk -> least.growthLimit(isAsked, freeOnDisk, memory));
        final long free = space.freeBytes(config.directoryBase());
        final BufferPlan plan =
            BufferPlan.choose(config.profile(), peers, free, memory, sockets, loopback).map(forPath).orElse(least);
        final BufferDirectory first = new BufferDirectory(inMemory, plan, plan.growthLimit(isAsked, free, memory),
            Optional.empty(), Optional.of(fallback));
        return plan.total() <= free ? first : first.next(space);
    }

    /**
     * Returns the directory for a driver that has found no room in this one.
     *
     * @throws TransportException when no place is left
     */
    public BufferDirectory next(Space space) {
        final String here = lack(place(), space.freeBytes(place()), plan);
        if (fallback.isEmpty()) {
            throw noRoom(shortage.map(first -> first + ", and ").orElse("") + here, plan);
        }
        final Fallback disk = fallback.get();
        final long free = disk.freeBytes(space);
        if (free < disk.plan.total()) {
            throw noRoom(here + ", and " + lack(disk.place, free, disk.plan), disk.plan);
        }
        return new BufferDirectory(disk.folder(), disk.plan, disk.growthLimit.applyAsLong(free), Optional.of(here),
            Optional.empty());
    }

    /** Returns whether a failure here is final, and has another cause than a lack of free space. */
    public boolean isLastPlaceAndHasRoom(Space space) {
        return fallback.isEmpty() && space.freeBytes(place()) >= plan.total();
    }

    private static String lack(Path place, long free, BufferPlan plan) {
        if (!Files.isWritable(place)) {
            return place + " is not writable";
        }
        return place + " has " + BufferPlan.mebibytes(free) + " free"
            + (free < plan.total() ? "" : " but refused them (a quota, or another program)");
    }

    private static TransportException noRoom(String places, BufferPlan plan) {
        return new TransportException("no room for network buffers: " + BufferPlan.mebibytes(plan.total())
            + " are needed, " + places + "; free space there, or enlarge it (docker: --shm-size)");
    }

    /** Returns one line for an operator: sizes, place, and a warning if that is the fallback. */
    public String description() {
        return plan.describe() + ", in " + path + warning().map(line -> "; WARNING: " + line).orElse("");
    }

    public Optional<String> warning() {
        return shortage.map(first -> "on disk and slower, " + first + ", " + BufferPlan.mebibytes(plan.total())
            + " are needed; enlarge it (docker: --shm-size)");
    }

    /** Returns the directory that holds the private folder. */
    Path place() {
        return path.toAbsolutePath().getParent();
    }

    /** Returns the folder that Aeron is given. */
    public Path ofDriver() {
        return path.resolve(DRIVER);
    }

    /** Makes the private folder, which also keeps other users of this host from reading frames. */
    void make() {
        try {
            OwnFolders.make(path);
        } catch (IOException e) {
            final String reason = e instanceof FileSystemException failure && failure.getReason() != null
                ? failure.getReason() : "it cannot be made";
            throw new TransportException("cannot use " + path + " for network buffers: " + reason + "; clear that "
                + "name and check the rights there, or name another directory", e);
        }
    }

    public void makeLogFolders() throws IOException {
        for (final String folder : LOG_FOLDERS) {
            Files.createDirectories(ofDriver().resolve(folder));
        }
    }

    public void remove() {
        OwnFolders.delete(path);
        fallback.ifPresent(Fallback::remove);
    }

    private static String name(AeronConfig config) {
        final String user = System.getProperty("user.name", "").replaceAll("[^A-Za-z0-9_.-]+", "_");
        return "balsa-" + user + "-" + Long.toHexString(config.clusterId()) + "-" + config.nodeId() + "-"
            + config.bind().port();
    }

    private static void requireWritable(Path directory) {
        try {
            Files.createDirectories(directory);
            directory.getFileSystem().provider().checkAccess(directory, AccessMode.WRITE);
        } catch (IOException e) {
            throw new TransportException("cannot use " + directory + " for network buffers: " + Causes.of(e)
                + "; make it writable or name another directory", e);
        }
    }
}
