package io.balsa.aeron.internal.buffer;

import static io.aeron.logbuffer.LogBufferDescriptor.PAGE_MIN_SIZE;
import static io.aeron.logbuffer.LogBufferDescriptor.PARTITION_COUNT;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.shared.Trees;
import io.balsa.raft.spi.TransportException;

/** Creates the file of each log where its pages can be reserved: beside the driver, or else in the fallback. */
public final class LogFiles {
    private final BufferDirectory directory;
    private final Space space;
    private final Consumer<String> operator;
    private long keptFree;
    private boolean hasUsedDisk;

    /** Tells {@code operator} of the first log that goes to the fallback. */
    public LogFiles(BufferDirectory directory, Space space, Consumer<String> operator) {
        this.directory = directory;
        this.space = space;
        this.operator = operator;
    }

    /** Returns the room for a port's clients, and from now on prefers the fallback to what they leave free. */
    public ClientRoom roomForClients(long mostBytes) {
        final ClientRoom room = roomIn(directory.place(), mostBytes);
        keptFree = room.keptFree();
        return directory.fallback().map(disk -> room.orElse(roomIn(disk.place, mostBytes))).orElse(room);
    }

    private ClientRoom roomIn(Path place, long mostBytes) {
        return ClientRoom.of(place, mostBytes, () -> space.freeBytes(place));
    }

    /**
     * Creates a log's file.
     *
     * @param isWhole false to reserve only what Aeron reads of an unused log, and leave the rest to {@link #fill}
     * @throws NoRoomException when neither place has room, or the process lacks descriptors or memory
     */
    Path create(Path name, int term, boolean isWhole) {
        final long spare = space.freeBytes(directory.place()) - BufferPlan.log(term);
        final boolean prefersDisk = spare < keptFree + StartReservation.heldIn(directory.place());
        final Optional<Path> early = prefersDisk ? onDisk(name, term, isWhole) : Optional.empty();
        return early.or(() -> spare < 0 ? Optional.empty() : reserve(directory.ofDriver().resolve(name), term, isWhole))
            .or(() -> prefersDisk ? Optional.empty() : onDisk(name, term, isWhole))
            .orElseThrow(() -> new NoRoomException(BufferPlan.mebibytes(BufferPlan.log(term)) + " are needed in "
                + directory.place()
                + directory.fallback().filter(disk -> isWhole).map(disk -> " or " + disk.place).orElse("")));
    }

    /** Returns the file of a log that has yet to be filled. Such a log is always beside the driver. */
    Path find(Path name) {
        return directory.ofDriver().resolve(name);
    }

    /** Overwrites the terms of a log, and returns whether they have all their pages. Any thread. */
    boolean fill(Path file, int term) {
        try {
            space.reserve(file, 0, (long) PARTITION_COUNT * term);
            return true;
        } catch (IOException e) {
            return false; // the log is closed already, or its room is gone; its sender gives it up
        }
    }

    private Optional<Path> onDisk(Path name, int term, boolean isWhole) {
        if (!isWhole) {
            // Only a stream that grows asks for such a log. The stream works without it, and on disk its pages would
            // compete with the forces of Raft's log.
            return Optional.empty();
        }
        final Optional<Path> file = directory.fallback().filter(disk -> disk.freeBytes(space) >= BufferPlan.log(term))
            .flatMap(LogFiles::privateFolder)
            .flatMap(folder -> reserve(folder.resolve(name.getFileName()), term, true));
        if (file.isPresent() && !hasUsedDisk) {
            hasUsedDisk = true;
            operator.accept(directory.place() + " has " + BufferPlan.mebibytes(space.freeBytes(directory.place()))
                + " free, so new network buffers go to " + file.get().getParent()
                + ", which is slower; enlarge it (docker: --shm-size)");
        }
        return file;
    }

    /** Checks the folder for each log, since a cleaner may have removed it. */
    private static Optional<Path> privateFolder(Fallback disk) {
        try {
            OwnFolders.make(disk.folder());
            return Optional.of(disk.folder());
        } catch (IOException | TransportException unusable) {
            return Optional.empty();
        }
    }

    private Optional<Path> reserve(Path file, int term, boolean isWhole) {
        try {
            Files.createFile(file);
            if (isWhole) {
                space.reserve(file, 0, BufferPlan.log(term));
            } else {
                for (long i = 0; i <= PARTITION_COUNT; i++) { // the first page of each term, and the metadata
                    space.reserve(file, i * term, PAGE_MIN_SIZE);
                }
            }
            return Optional.of(file);
        } catch (IOException e) {
            if (!Files.isDirectory(file.getParent())) {
                throw new UncheckedIOException(e); // RemovedFolders learns of it
            }
            Trees.deleteQuietly(file);
            if (FileFailures.isOfProcess(e)) { // the other place would fail alike
                throw new NoRoomException(e);
            }
            return Optional.empty();
        }
    }
}
