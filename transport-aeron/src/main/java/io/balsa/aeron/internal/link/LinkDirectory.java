package io.balsa.aeron.internal.link;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.balsa.aeron.internal.buffer.BufferDirectory;
import io.balsa.aeron.internal.buffer.BufferPlan;
import io.balsa.aeron.internal.buffer.Fallback;
import io.balsa.aeron.internal.buffer.MemoryLimit;
import io.balsa.aeron.internal.buffer.OwnFolders;
import io.balsa.aeron.internal.driver.EmbeddedAeron;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.Trees;
import io.balsa.raft.spi.TransportException;
import org.agrona.CloseHelper;

/**
 * Owns the folder of one link's media driver. A killed process leaves its folder behind, so each new link removes the
 * folders that have no owner.
 *
 * <p>Beside each folder is a file that its owner keeps locked. Only that lock tells reliably whether there is an owner:
 * a stopped process gives no sign of life, a process in another container has no process id here, and the driver's own
 * files tell nothing of a process that was killed during its start.
 */
public final class LinkDirectory implements AutoCloseable {
    private static final String PREFIX = "balsa-link-";
    private static final String LOCK = ".lock";
    private static final Pattern NAME = Pattern.compile("(" + PREFIX + "\\d{1,18}-[0-9a-f]+)(" + LOCK + ")?");
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Path folder;
    private final FileChannel lock;
    /** The fallback folder on disk, which is claimed when the first buffer goes there. */
    private Optional<LinkDirectory> onDisk = Optional.empty();

    private LinkDirectory(Path folder, FileChannel lock) {
        this.folder = folder;
        this.lock = lock;
    }

    /**
     * Reserves a new folder name in {@code base} by creating and locking its lock file; the folder itself is made
     * later. It first creates {@code base} if needed, and removes the folders there that have no owner.
     *
     * @throws TransportException when {@code base} cannot be written to
     */
    public static LinkDirectory claim(Path base) {
        try {
            Files.createDirectories(base);
            removeLeftovers(base);
            while (true) {
                final Path folder = base.resolve(ownPrefix() + HexFormat.of().toHexDigits(RANDOM.nextInt()));
                final FileChannel lock = FileChannel.open(lockOf(folder), StandardOpenOption.CREATE_NEW,
                    StandardOpenOption.WRITE);
                final LinkDirectory claimed = new LinkDirectory(folder, lock);
                try {
                    // Until it is locked, another process may take the file for a leftover: then it is locked, or gone.
                    if (lock.tryLock() != null && Files.exists(lockOf(folder))) {
                        return claimed;
                    }
                } catch (IOException | RuntimeException | Error e) {
                    claimed.close();
                    throw e;
                }
                lock.close();
            }
        } catch (IOException e) {
            throw new TransportException("cannot use " + base + " for network buffers: " + Causes.of(e)
                + "; make it writable or name another directory", e);
        }
    }

    /**
     * Starts a driver in the folder, or in a fallback folder on disk if the folder lacks room and its base has a
     * fallback. It also removes ownerless folders from that fallback. Only a client port warns about where its buffers
     * are, because other links often belong to a command-line tool, whose output is the user's.
     */
    public EmbeddedAeron launch(BufferPlan plan, LinkRole role, EmbeddedAeron.Tuning tuning) {
        final Path base = folder.toAbsolutePath().getParent();
        final LongUnaryOperator growthLimit = free -> plan.growthLimit(false, free, MemoryLimit.besideHeap());
        final Optional<Path> disk = tuning.space().fallbackOfLinks(base);
        disk.ifPresent(LinkDirectory::removeLeftovers);
        final BufferDirectory first = new BufferDirectory(folder, plan,
            growthLimit.applyAsLong(tuning.space().freeBytes(base)), Optional.empty(),
            disk.map(place -> new Fallback(place, () -> claimOnDisk(place), plan, growthLimit)));
        final Consumer<String> operator = role.isPort() ? tuning.threads()::warn : line -> {};
        final EmbeddedAeron aeron =
            EmbeddedAeron.launch(Optional.empty(), role.gates(), first, tuning, role.isClient(), operator);
        aeron.directory().warning().ifPresent(
            line -> operator.accept("the buffers of a client port are in " + aeron.directory().path() + ": " + line));
        return aeron;
    }

    /** Claims a folder in the directory {@code place}, keeps the claim in {@code onDisk}, and returns the folder. */
    private Path claimOnDisk(Path place) {
        onDisk = Optional.of(claim(place));
        return onDisk.get().folder;
    }

    /**
     * Deletes the lock file and releases the lock, for the fallback folder too. The driver must have ended, and removed
     * its folder.
     */
    @Override
    public void close() {
        Trees.deleteQuietly(lockOf(folder));
        CloseHelper.quietClose(lock);
        onDisk.ifPresent(LinkDirectory::close);
    }

    /** Removes other processes' link folders in {@code base} that have no owner. It ignores a failure to list them. */
    private static void removeLeftovers(Path base) {
        final Set<Path> folders = new TreeSet<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(base, PREFIX + "*")) {
            for (final Path each : all) {
                final Matcher name = NAME.matcher(each.getFileName().toString());
                if (name.matches() && !each.getFileName().toString().startsWith(ownPrefix())) {
                    folders.add(base.resolve(name.group(1)));
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            // a link can work beside leftovers, and may never need this place
        }
        folders.forEach(LinkDirectory::removeIfNobodys);
    }

    /**
     * Removes {@code folder} and its lock file if that file is missing, or is unlocked and belongs to this user. It
     * must not be called for a folder of this process, because closing any channel to a file releases the process's
     * lock on it.
     */
    private static synchronized void removeIfNobodys(Path folder) {
        final Path lockFile = lockOf(folder);
        if (Files.notExists(lockFile, LinkOption.NOFOLLOW_LINKS)) {
            OwnFolders.delete(folder); // an owner makes that file before the folder and removes it after
        } else if (Trees.isOwn(lockFile)) { // another account's could be a pipe, whose opening waits
            try (FileChannel lock = FileChannel.open(lockFile, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
                if (lock.tryLock() != null) {
                    OwnFolders.delete(folder);
                    Files.deleteIfExists(lockFile);
                }
            } catch (IOException e) {
                // its owner has just removed it, or it is no file
            }
        }
    }

    /**
     * Returns the prefix of this process's folder names, with its process id and start time. The id alone is not
     * unique, because processes in different containers can share it.
     */
    private static String ownPrefix() {
        final ProcessHandle self = ProcessHandle.current();
        final long began = self.info().startInstant().map(Instant::toEpochMilli).orElse(0L);
        return PREFIX + self.pid() + "-" + Long.toHexString(began);
    }

    private static Path lockOf(Path folder) {
        return folder.resolveSibling(folder.getFileName() + LOCK);
    }
}
